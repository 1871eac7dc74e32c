/** Reads the endpoints of an Envoy cluster as servers. */

import * as l10n from '../../../base/l10n';
import { toAddress } from '../../znodes/connection/address';
import type { Budget } from './budget';
import type { ListedServer, NoRing } from './pool';
import { enumAt, listAt, protoAt, stringAt, textAt } from './protobuf';
import { findPlaceholder, invalidConfig, unsupported } from './reasons';
import type { YamlNode } from './yamlTree';

const HEALTH_STATES = ['UNKNOWN', 'HEALTHY', 'UNHEALTHY', 'DRAINING', 'TIMEOUT', 'DEGRADED'];

/** Lists the endpoints of a locality, or the `hosts` of an API v2 cluster. */
export const listEndpoints = (locality: YamlNode): readonly YamlNode[] =>
  listAt(locality, protoAt(locality, 'lb_endpoints') ? 'lb_endpoints' : 'hosts');

export const readHealth = (lbEndpoint: YamlNode): string =>
  enumAt(lbEndpoint, 'health_status', HEALTH_STATES) ?? 'UNKNOWN';

/** @param usesNames whether a host's name is hashed instead of its address */
export function readServers(
  localities: readonly YamlNode[],
  usesNames: boolean,
  budget: Budget,
): ListedServer[] | NoRing {
  const servers: ListedServer[] = [];
  for (const locality of localities) {
    const zone = protoAt(locality, 'locality', 'zone')?.text;
    const list = listEndpoints(locality);
    budget.addServers(list.length);
    budget.addRepeatedText(list.length * (zone?.length ?? 0));
    for (const lbEndpoint of list) {
      const server = readServer(lbEndpoint, zone, usesNames, budget);
      if ('reason' in server) return server;
      servers.push(server);
    }
  }

  return servers;
}

function readServer(
  lbEndpoint: YamlNode,
  zone: string | undefined,
  usesNames: boolean,
  budget: Budget,
): ListedServer | NoRing {
  // Any number of clusters can share their endpoints through EDS.
  const read = (node: YamlNode | undefined, ...path: string[]): string | undefined => {
    const text = textAt(node, ...path);
    budget.addRepeatedText(text?.length ?? 0);
    return text;
  };

  const place = protoAt(lbEndpoint, 'endpoint', 'address') ?? lbEndpoint;
  const socket = protoAt(place, 'socket_address');
  const host = read(socket, 'address');
  const port = read(socket, 'port_value');
  const address = read(place, 'pipe', 'path') ?? toAddress(host, port);
  if (address === undefined) {
    if (protoAt(place, 'envoy_internal_address')) return unsupported('envoy_internal_address');
    return (
      findPlaceholder([host, port]) ??
      invalidConfig(
        l10n.t('The endpoint on line {0} has no valid address and port.', lbEndpoint.line),
      )
    );
  }

  // Envoy ignores a key that is empty or no string. See `HashingLoadBalancer::hashKey`.
  const metadata = protoAt(lbEndpoint, 'metadata', 'filter_metadata', 'envoy.lb');
  const key = stringAt(metadata, 'hash_key') ?? '';
  budget.addRepeatedText(key.length);
  const hostname = usesNames ? (read(lbEndpoint, 'endpoint', 'hostname') ?? host) : undefined;
  const name = key === '' ? hostname : key;
  const weight = read(lbEndpoint, 'load_balancing_weight');
  if (weight !== undefined && !/^0*[1-9]\d*$/.test(weight)) {
    return (
      findPlaceholder([weight]) ??
      invalidConfig(l10n.t('The endpoint on line {0} has no valid weight.', lbEndpoint.line))
    );
  }

  const health = readHealth(lbEndpoint);
  return {
    address,
    ...(name !== undefined && { name }),
    ...(weight !== undefined && { weight: Number(weight) }),
    ...(zone !== undefined && { zone }),
    ...(!['UNKNOWN', 'HEALTHY'].includes(health) && { down: true }),
    ...(health === 'DRAINING' && { state: 'draining' }),
  };
}
