import { isWildcardAddress } from '../../common/serverLine';
import { splitAddress } from '../../znodes/connection/address';
import { isLocalhost, isOwnHost } from '../../znodes/connection/loopback';
import type { MemberSample } from './ensembleSample';
import type { MemberList } from './selfReport';

/** A server, at the address by which we reach it. */
export type RoutedServer = Pick<MemberSample, 'address' | 'id' | 'isShared' | 'selfReport'>;

/** The part of a sample that says where the servers are. */
export interface ServerRoutes {
  readonly members: readonly RoutedServer[];
  readonly list?: MemberList | undefined;
}

/** Finds a member's entry. A container often lists itself as 0.0.0.0, but its peers name it. */
export function findListedMember(id: number | undefined, { members, list }: ServerRoutes) {
  const reported = members.map(({ selfReport }) =>
    selfReport?.kind === 'opened' ? selfReport.list : undefined,
  );
  return [list, ...reported]
    .flatMap((memberList) => memberList?.members ?? [])
    .find((entry) => entry.id === id && entry.host !== undefined && !isWildcardAddress(entry.host));
}

/** Whether an address may be a forwarded port: it is local, or its host fronts other servers too. */
export function mayBeRelayed({ address }: RoutedServer, { members }: ServerRoutes): boolean {
  const { host } = splitAddress(address);
  return (
    isOwnHost(host) ||
    members.some((other) => other.address !== address && splitAddress(other.address).host === host)
  );
}

/**
 * Returns the host that a server runs on, in the user's spelling if our address names it too.
 * @returns undefined if no member list names it
 */
export function findOwnHost(
  { address, id }: RoutedServer,
  routes: ServerRoutes,
): string | undefined {
  const listed = findListedMember(id, routes)?.host;
  if (listed === undefined) return undefined;

  const { host } = splitAddress(address);
  // Members that list each other as localhost share one machine, which only our address names.
  return isLocalhost(listed) || host.startsWith(`${listed}.`) ? host : listed;
}

/**
 * Returns the host that a server runs on and its client port there, for commands that run on it.
 * @param conf the server's reply to `conf`, if it allows that
 * @returns undefined if our address may be a forwarded port, and the servers don't tell their own
 */
export function findOwnAddress(
  server: RoutedServer,
  routes: ServerRoutes,
  conf: ReadonlyMap<string, string> | undefined,
  isTls: boolean,
): { readonly host: string; readonly port: number } | undefined {
  const route = splitAddress(server.address);
  // With port unification, TLS shares the plaintext port. The `tcp_` keys are ClickHouse Keeper's.
  const ports =
    isTls && conf?.get('secureClientPort') !== '-1'
      ? [conf?.get('secureClientPort'), conf?.get('tcp_port_secure')]
      : [
          findListedMember(server.id, routes)?.ownPort,
          conf?.get('clientPort'),
          conf?.get('tcp_port'),
        ];
  const port = ports.map(Number).find((candidate) => candidate > 0);
  const host = findOwnHost(server, routes);
  if (host !== undefined && port !== undefined) return { host, port };

  const isDirect =
    port === undefined ? host === route.host || !mayBeRelayed(server, routes) : port === route.port;
  return isDirect ? { host: host ?? route.host, port: route.port } : undefined;
}
