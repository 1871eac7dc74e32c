import * as l10n from '../../base/l10n';
import type { ConnectionProfile } from '../../domain/znodes/connection/connection';
import type { Sessions } from '../../zk/sessions';
import { resolveTlsPaths } from '../../zk/transport/certificateFiles';
import type { Login, Secret } from '../shared/host/secrets';
import { Canceled } from '../shared/prompts/prompter';
import { clientOptions, describeIdentity } from './clientOptions';
import type { ConnectionStore } from './connectionStore';
import type { Connector, ConnectorContext } from './connector';
import { confirmSendingCredentials, enterSecret } from './credentials';

export interface SignInContext extends ConnectorContext {
  readonly connections: ConnectorContext['connections'] & Pick<ConnectionStore, 'save'>;
  readonly sessions: ConnectorContext['sessions'] & Pick<Sessions, 'signIn'>;
  readonly connector: Pick<Connector, 'connect' | 'disconnect' | 'accept'>;
}

/**
 * Prompts for a username and password and adds them to the open session. With digest auth, the
 * session then has both identities, and denied reads are retried.
 */
export async function signIn(profile: ConnectionProfile, context: SignInContext): Promise<void> {
  const { sessions, secrets, connections, connector, files, ui } = context;
  const { id, origin } = profile;
  if (!sessions.get(id)) return connector.connect(profile);
  if (profile.auth === 'kerberos') {
    // Reconnect, because the current ticket may belong to a different user.
    await connector.disconnect(id);
    return connector.connect(profile);
  }
  const isNew = profile.auth === 'none';
  const signed: ConnectionProfile = isNew ? { ...profile, auth: 'digest' } : profile;
  const link = resolveTlsPaths(signed, files);
  const saved = await secrets.load(isNew ? resolveTlsPaths(profile, files) : link);
  const user = saved?.logins.at(-1)?.user;
  const identity = sessions.get(id)?.identity;
  const title = identity
    ? l10n.t('Sign In to {0} (signed in as {1})', profile.name, identity)
    : l10n.t('Sign In to {0}', profile.name);
  const { login } = await enterSecret(link, title, { needsLogin: true, user }, context);
  if (!login) return;
  if (!saved?.plainAccepted && !(await confirmSendingCredentials(link, ui))) throw new Canceled();
  const secret = { ...saved, logins: mergeLogins(login, signed, saved), plainAccepted: true };

  // We can't save an auth method to a workspace preset, so its credentials last until it
  // disconnects.
  const isKept = !isNew || origin === 'user';
  if (isKept) await secrets.save(link, secret);
  // A session that failed authentication is dead and cannot accept new credentials.
  const isDead = isKept && sessions.get(id)?.client.state.kind === 'authFailed';
  if (signed.auth === 'sasl' || isDead) {
    await connector.disconnect(id);
    if (isNew) await connections.save(signed);
    return connector.connect(signed);
  }
  const { credentials = [] } = clientOptions(link, { logins: [login] }, {});
  sessions.signIn(id, credentials, describeIdentity(link, secret));
  if (!isNew || !isKept) return;
  connector.accept(signed);
  await connections.save(signed);
}

/** Digest logins accumulate, but SASL allows only one. */
function mergeLogins(
  login: Login,
  { auth }: ConnectionProfile,
  saved: Secret | undefined,
): Login[] {
  const others = auth === 'digest' ? (saved?.logins ?? []) : [];
  return [...others.filter(({ user }) => user !== login.user), login];
}
