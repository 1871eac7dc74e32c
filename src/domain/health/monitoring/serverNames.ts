import * as l10n from '../../../base/l10n';
import { commaList } from '../../common/joinText';
import { displayName } from '../../znodes/displayName';
import type { Member } from './ensembleSample';

/**
 * Returns what follows "server" in a sentence: its ID, or its address if it has none. A standalone
 * server has none, although ZooKeeper reports it as 0.
 */
export const labelOf = ({ id, address }: Pick<Member, 'id' | 'address'>): string =>
  id ? `${id}` : displayName(address);

/** Names servers within a sentence: `server 3`, `servers 1, 2`, or by address if they have no ID. */
export function nameServers(members: readonly Member[]): string {
  const ids = members.flatMap(({ id }) => (id !== undefined && id > 0 ? [id] : []));
  if (ids.length < members.length) return listAddresses(members);
  return ids.length === 1
    ? l10n.t('server {0}', ids.join())
    : l10n.t('servers {0}', commaList(ids));
}

/** Lists the servers' addresses, escaped for display. */
export const listAddresses = (members: readonly Member[]): string =>
  commaList(members.map(({ address }) => displayName(address)));

export const memberAddresses = (members: readonly Member[]): string[] =>
  members.map(({ address }) => address);
