import { raceTimeout } from '../../../base/async';
import { isProblems } from '../../../domain/common/problem';
import { isInNetwork } from '../../../domain/znodes/connection/address';
import {
  ensembleOfHost,
  gatewayOf,
  parseKubernetesGateway,
  withGateway,
} from '../../../domain/znodes/connection/addressMap';
import { isLoopbackHost } from '../../../domain/znodes/connection/loopback';
import { type HostPort, parseConnectString, applyAddressMap } from '../../../zk/api/connectString';
import type { ConnectionRoute } from '../../../zk/sessions';
import { resolve } from '../../../zk/transport/dial';

/** The private ranges of RFC 1918, RFC 6598 and RFC 4193. */
const PRIVATE_RANGES = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  'fc00::/7',
];
const LOOKUP_MS = 2_000;

/** How to reach an ensemble's servers, and which hosts may be contacted. */
export interface EnsembleRoute extends Pick<
  ConnectionRoute,
  'tls' | 'addressMap' | 'allowSharedPort'
> {
  /** See `TrustedHosts`. */
  readonly isAllowed: TrustedHosts['has'];
}

/**
 * Limits which hosts we contact. Servers report each other's addresses, so a malicious server could
 * make us probe any host on the local network (SSRF). We contact only hosts that the user named and
 * hosts in the same private range as the servers in the connect string. This excludes loopback and
 * link-local addresses, which expose local and cloud metadata services, unless the user connects to
 * them. Through kubectl, the other pods of a named pod's ensemble are trusted too.
 */
export class TrustedHosts {
  private readonly named: Set<string>;
  /** The resolved IP addresses of the servers in the connect string. */
  private addresses: readonly string[] = [];

  constructor(private readonly route: ConnectionRoute) {
    const mappedHosts = parseHosts(
      Object.keys(withGateway(route.addressMap, undefined) ?? {}).join(),
    );
    const all = [...parseHosts(route.connectString), ...mappedHosts];
    this.named = new Set(all.map(({ host }) => host));
  }

  /** Resolves the hosts in the connect string. */
  async locate(): Promise<void> {
    const { connectString, addressMap } = this.route;
    const found = await Promise.all(
      parseHosts(connectString).map((server) =>
        raceTimeout(LOOKUP_MS, resolve(applyAddressMap(server, addressMap).host)).catch(
          () => undefined,
        ),
      ),
    );
    this.addresses = found.flatMap((addresses) => addresses ?? []);
  }

  /** Trusts a host at the user's request. */
  add(host: string): void {
    this.named.add(host);
  }

  /** Whether a host may be contacted at the given resolved address. */
  readonly has = (host: string, address: string): boolean =>
    this.named.has(host) ||
    this.isSiblingPod(host) ||
    this.addresses.some((trusted) => trusted === address || shareRange(trusted, address));

  private isSiblingPod(host: string): boolean {
    const ensemble = ensembleOfHost(host);
    return (
      ensemble !== undefined &&
      parseKubernetesGateway(gatewayOf(this.route.addressMap) ?? '') !== undefined &&
      [...this.named].some((named) => ensembleOfHost(named) === ensemble)
    );
  }
}

function parseHosts(connectString: string): readonly HostPort[] {
  const parsed = parseConnectString(connectString);
  return isProblems(parsed) ? [] : parsed.hosts;
}

const shareRange = (...addresses: readonly string[]): boolean =>
  addresses.every(isLoopbackHost) ||
  PRIVATE_RANGES.some((range) => addresses.every((address) => isInNetwork(address, range)));
