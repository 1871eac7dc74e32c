import * as l10n from '../../../base/l10n';
import { sentences } from '../../../domain/common/joinText';
import { type AddressMap, gatewayOf } from '../../../domain/znodes/connection/addressMap';
import {
  describeSharedPortRisk,
  explainManyLogins,
  logsInForEachConnection,
} from '../../../zk/api/sharedPort';
import type { Session } from '../../../zk/sessions';
import { Commands } from './contributions';
import { FixableError } from './fixableError';

/** Returns the change to a connection that allows a shared port, for *Edit Connection…*. */
export const createSharedPortRemedy = (addressMap: AddressMap | undefined) => ({
  label: l10n.t('Open Shared Port'),
  change: { sharedPortGateway: gatewayOf(addressMap) },
});

/**
 * Call this before polling a connection's servers, or opening many sessions on them.
 * @throws FixableError that offers to open a shared port, if that would take too many SSH logins
 */
export function offerSharedPortIfNeeded({ id, options }: Pick<Session, 'id' | 'options'>): void {
  if (!logsInForEachConnection(options)) return;

  const remedy = createSharedPortRemedy(options.addressMap);
  throw new FixableError(sentences(explainManyLogins(), describeSharedPortRisk()), {
    label: remedy.label,
    command: Commands.connectionEdit,
    argument: { connectionId: id, remedy },
  });
}
