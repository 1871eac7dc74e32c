import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { formatHost, hostsOf, type HostPort } from '../../../zk/api/connectString';
import type { Session } from '../../../zk/sessions';
import type { Prompter } from './prompter';

/** Prompts for one of the connection's servers, unless it has only one. */
export async function chooseServer(
  session: Session,
  ui: Prompter,
  title: string,
): Promise<HostPort> {
  const hosts = hostsOf(session.options.connectString);
  const [first, second] = hosts;
  if (!first) throw new UserError(l10n.t('This connection has no servers.'));
  if (!second) return first;
  return ui.pick({
    title,
    placeholder: l10n.t('Which server?'),
    items: hosts.map((host) => ({ label: formatHost(host), value: host })),
  });
}
