import { abortable } from '../../../base/async';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { memberAt, roleOf } from '../../../domain/health/monitoring/ensembleSample';
import { formatHost, hostsOf, type HostPort } from '../../../zk/api/connectString';
import type { Session } from '../../../zk/sessions';
import type { Services } from '../services';
import { describeRole } from '../text/roleText';

export type ServerChoices = Pick<Services, 'ui' | 'samplers'>;

/**
 * Prompts for one of the connection's servers, unless it has only one. Each shows its current role.
 * @throws `UserError` if the connection has no servers
 */
export async function chooseServer(
  { ui, samplers }: ServerChoices,
  session: Session,
  title: string,
): Promise<HostPort> {
  const hosts = hostsOf(session.options.connectString);
  const [first, second] = hosts;
  if (!first) throw new UserError(l10n.t('This connection has no servers.'));
  if (!second) return first;

  const message = l10n.t('Waiting for {0}', session.options.connectString);
  const reading = await ui.progress({ title, message }, async (signal) => {
    const sampler = (await samplers.get()).of(session.id);
    return sampler && abortable(sampler.sampleNow(), signal);
  });
  const items = hosts.map((host) => {
    const address = formatHost(host);
    const member = memberAt(reading?.sample, address);
    const role = member ? describeRole(roleOf(member)) : '';
    return member?.id !== undefined
      ? { label: l10n.t('Server {0}', member.id), description: `${address} · ${role}`, value: host }
      : { label: address, description: role, value: host };
  });
  return ui.pick({ title, placeholder: l10n.t('Which server?'), items });
}
