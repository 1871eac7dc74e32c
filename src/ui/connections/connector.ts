import { raceTimeout } from '../../base/async';
import { type Disposable, DisposableOwner } from '../../base/disposable';
import type { Event } from '../../base/event';
import * as l10n from '../../base/l10n';
import { isProblems } from '../../domain/common/problem';
import { sshHostOf } from '../../domain/znodes/connection/addressMap';
import {
  hasSameClientOptions,
  type ConnectionProfile,
} from '../../domain/znodes/connection/connection';
import { needsApproval } from '../../domain/znodes/connection/workspaceRules';
import { escapeDeceptive } from '../../domain/znodes/visibleText';
import type { ConnectionState, ZkClient } from '../../zk/api/client';
import type { ClientOptions } from '../../zk/api/clientOptions';
import type { ConnectFailure } from '../../zk/api/connectFailure';
import { parseConnectString, canonicalAddress } from '../../zk/api/connectString';
import { findStoppedLogin } from '../../zk/api/stoppedLogin';
import {
  checkFiles,
  resolveTlsPaths,
  type CertificateFiles,
} from '../../zk/transport/certificateFiles';
import { inBackground, expireUserActivation } from '../shared/host/commandContext';
import { Commands } from '../shared/host/contributions';
import type { Secret } from '../shared/host/secrets';
import { Canceled, type Prompter } from '../shared/prompts/prompter';
import type { Services } from '../shared/services';
import { clientOptions, describeIdentity, type Timing } from './clientOptions';
import type { ConnectionStore } from './connectionStore';
import { askForSecret } from './credentials';
import { firstOutcome, TEST_LIMIT_MS, type FirstOutcome } from './testConnection';
import { describeOutcome, remedies, type Remedy } from './wizard/remedies';

/** The subset of `Sessions` that this feature uses. */
export interface OpenSessions {
  readonly onDidChange: Event<string>;
  get(id: string): OpenSession | undefined;
  open(id: string, options: ClientOptions, identity: string | undefined): Promise<void>;
  close(id: string): Promise<void>;
}

interface OpenSession {
  readonly client: Pick<ZkClient, 'state' | 'onDidChangeState'>;
  readonly identity?: string | undefined;
}

export interface ConnectorContext extends Pick<Services, 'ui' | 'log' | 'secrets' | 'clients'> {
  readonly connections: Pick<ConnectionStore, 'find' | 'onDidChange' | 'approve'>;
  readonly sessions: OpenSessions;
  readonly files: CertificateFiles;
  /** Logs in to an SSH host, with prompts. Returns why it failed, if it did. */
  readonly logInToSsh: (host: string) => Promise<ConnectFailure | undefined>;
  readonly timing: () => Timing;
  /** Shows a progress bar in the ZooKeeper view while the task runs. */
  readonly showProgress: (task: Promise<unknown>) => void;
}

/** Opens and closes connections on the user's request. It never connects automatically. */
export class Connector extends DisposableOwner {
  /** The profile that each open session was opened with. */
  private readonly opened = new Map<string, ConnectionProfile>();

  constructor(private readonly context: ConnectorContext) {
    super();
    this.store.add(context.connections.onDidChange(() => this.closeChanged()));
  }

  /**
   * Prompts for a missing approval and credentials, opens the session and waits for the first
   * outcome. A failure is reported once; the session keeps retrying, and its row shows the status.
   * @param login replaces the saved method and credentials for this session
   * @throws `Canceled` if the user doesn't approve the connection or provide its credentials
   */
  async connect(
    profile: ConnectionProfile,
    login?: { readonly auth: ConnectionProfile['auth']; readonly secret: Secret },
  ): Promise<void> {
    const { connections, sessions, files, ui, log } = this.context;
    const open = sessions.get(profile.id);
    if (open) {
      if (!findStoppedLogin(open.client.state) || !(await this.logIn(profile))) return;

      const resumed = waitForResume(open.client);
      expireUserActivation();
      this.context.showProgress(resumed);
      return resumed;
    }

    const parsed = parseConnectString(profile.connectString);
    if (isProblems(parsed)) {
      const problem = parsed[0].message;
      const message = l10n.t('The connect string of {0} is not valid. {1}', profile.name, problem);
      return ui.notify({ severity: 'error', message, actions: [this.editAction(profile)] });
    }

    if (needsApproval(profile)) {
      if (!(await askForApproval(profile, ui))) throw new Canceled();
      await connections.approve(profile);
      const approved = connections.find(profile.id);
      return approved && this.connect(approved);
    }

    const resolved = resolveTlsPaths({ ...profile, auth: login?.auth ?? profile.auth }, files);
    const check = await checkFiles(resolved, files);
    if (check.kind === 'unreadable') {
      const { file } = check;
      const message = l10n.t('{0} needs the file {1}, which cannot be read.', profile.name, file);
      return ui.notify({ severity: 'error', message, actions: [this.editAction(profile)] });
    }

    const locked = check.kind === 'locked' ? check : undefined;
    const secret = login?.secret ?? (await askForSecret(resolved, locked, this.context));
    if (!(await this.logIn(profile))) return;
    await this.context.clients.load();
    if (sessions.get(profile.id)) return;

    // The settings may have changed while the prompts were open.
    const now = connections.find(profile.id);
    if (!now) return;
    if (!canKeepSession(profile, now)) return this.connect(now);

    const options = clientOptions(resolved, secret, this.context.timing());
    const identity = describeIdentity(resolved, secret);
    // Sockets and timers keep their async context, so their requests would make this command late.
    const connecting = inBackground(() => sessions.open(profile.id, options, identity));
    expireUserActivation();
    this.opened.set(profile.id, profile);
    const session = sessions.get(profile.id);
    if (!session) return;

    const { client } = session;
    const hostCount = parsed.hosts.length;
    const limitMs = TEST_LIMIT_MS;
    const first = firstOutcome({ client, connecting, hostCount, limitMs });
    this.context.showProgress(first);
    const outcome = await first;
    log.info(`${profile.id}: ${outcome.kind}`);
    if (sessions.get(profile.id) === session) this.reportOutcome(profile, outcome, client);

    let wasStopped = false;
    client.onDidChangeState((state) => {
      const failure = findStoppedLogin(state);
      if (failure && !wasStopped) this.reportLogin(profile, failure);
      wasStopped = failure !== undefined || (wasStopped && state.kind !== 'connected');
    });
  }

  async disconnect(id: string): Promise<void> {
    this.opened.delete(id);
    await this.context.sessions.close(id);
  }

  /** Associates the open session with an updated profile, so that saving it doesn't disconnect. */
  accept(profile: ConnectionProfile): void {
    if (this.opened.has(profile.id)) this.opened.set(profile.id, profile);
  }

  /** Logs in to the connection's SSH host, if it has one. Reports a failure, and returns false. */
  private async logIn(profile: ConnectionProfile): Promise<boolean> {
    const host = sshHostOf(profile.addressMap);
    const failure = host && (await this.context.logInToSsh(host));
    if (failure) this.reportLogin(profile, failure);
    return !failure;
  }

  private reportLogin(profile: ConnectionProfile, failure: ConnectFailure): void {
    const { reason, advice } = describeOutcome({ kind: 'refused', failure });
    const edit = this.editAction(profile);
    this.context.ui.notify({
      severity: 'warning',
      message: l10n.t('{0}: {1} {2}', profile.name, reason, advice),
      actions: [{ ...edit, label: l10n.t('Connect'), command: Commands.connectionConnect }, edit],
    });
  }

  private reportOutcome(
    profile: ConnectionProfile,
    outcome: FirstOutcome,
    client: OpenSession['client'],
  ): void {
    const { ui } = this.context;
    if (outcome.kind === 'connected' || outcome.kind === 'closed') return;

    const text = describeOutcome(outcome);
    const message = l10n.t('{0}: {1} {2}', profile.name, text.reason, text.advice);
    const action = (label: string, command: string, more: { remedy?: Remedy } = {}) => ({
      label,
      command,
      argument: { connectionId: profile.id, ...more },
    });
    const remedyActions = remedies(outcome, { addressMap: undefined, ...profile }).map((remedy) =>
      action(remedy.label, Commands.connectionEdit, { remedy }),
    );
    const isRefused = outcome.kind === 'authFailed' && outcome.cause === undefined;
    const signIn = isRefused ? [action(l10n.t('Sign In…'), Commands.connectionSignIn)] : [];
    const disconnect = action(l10n.t('Disconnect'), Commands.connectionDisconnect);
    const actions = [...signIn, ...remedyActions, disconnect];
    const until = client.state.kind === 'connecting' ? waitWhileConnecting(client) : undefined;
    ui.notify({ severity: 'error', message, actions, until });
  }

  private editAction({ id }: ConnectionProfile) {
    const label = l10n.t('Edit…');
    return { label, command: Commands.connectionEdit, argument: { connectionId: id } };
  }

  /**
   * Closes sessions whose profile changed or was removed, so the tree never shows another
   * ensemble's data.
   */
  private closeChanged(): void {
    const { connections, log } = this.context;
    for (const [id, before] of this.opened) {
      const now = connections.find(id);
      if (now && canKeepSession(before, now)) continue;
      log.info(`${id}: settings changed`);
      this.disconnect(id).catch((error: unknown) => log.error(`${id}: close`, error));
    }
  }
}

/** Whether a session that was opened with one version of a profile also fits its present version. */
const canKeepSession = (before: ConnectionProfile, now: ConnectionProfile): boolean =>
  hasSameClientOptions(now, before) &&
  Boolean(now.allowSharedPort) === Boolean(before.allowSharedPort) &&
  !needsApproval(now);

/** Resolves once a client stops retrying, because it has connected, given up or been closed. */
function waitWhileConnecting(client: OpenSession['client']): Promise<void> {
  return new Promise((resolve) => {
    const subscription = client.onDidChangeState(({ kind }) => {
      if (kind === 'connecting') return;
      subscription.dispose();
      resolve();
    });
  });
}

/** Waits until a client has noticed a new SSH login, which it does on its next attempt. */
async function waitForResume(client: OpenSession['client']): Promise<void> {
  let subscription: Disposable | undefined;
  const resumed = new Promise<void>((resolve) => {
    const onState = ({ kind }: ConnectionState): void => {
      if (kind === 'connected' || kind === 'authFailed' || kind === 'closed') resolve();
    };

    subscription = client.onDidChangeState(onState);
    onState(client.state);
  });
  await raceTimeout(TEST_LIMIT_MS, resumed);
  subscription?.dispose();
}

/** Shows where a workspace's connection leads and what of the user's it uses, and asks to go ahead. */
function askForApproval(
  preset: ConnectionProfile,
  ui: Pick<Prompter, 'confirm'>,
): Promise<boolean> {
  const { id, name, auth, serverPrincipal, tls, readOnly } = preset;
  const method = auth === 'kerberos' ? `Kerberos ${serverPrincipal ?? ''}`.trim() : auth;
  const certificate = tls?.pfxFile ?? tls?.certFile;
  const facts = [
    // Unlike the connect string, this includes the address map and the gateway.
    l10n.t('Servers: {0}', canonicalAddress(preset) ?? preset.connectString),
    auth !== 'none' && l10n.t('Authentication: {0}', method),
    certificate !== undefined && l10n.t('Your certificate: {0}', certificate),
    tls?.caFile !== undefined && l10n.t('Trusted CAs: {0}', tls.caFile),
    tls?.verifyServerName === false && l10n.t('The server’s name is not verified.'),
    !tls && l10n.t('No TLS.'),
    readOnly ? l10n.t('Read-only.') : l10n.t('Changes are allowed.'),
  ];
  return ui.confirm({
    message: l10n.t('Use the workspace’s connection {0}?', name),
    detail: [
      ...facts.filter((fact) => fact !== false).map((fact) => escapeDeceptive(fact)),
      '',
      l10n.t('zkw will also use it for the name {0}. You are asked again if it changes.', id),
    ].join('\n'),
    action: l10n.t('Connect'),
  });
}
