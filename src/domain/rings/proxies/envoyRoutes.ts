/** Reads what Envoy's routes and filters do with the requests for each cluster. */

import * as l10n from '../../../base/l10n';
import type { PoolWarning } from './pool';
import { flagAt, listAt, protoAt, textAt } from './protobuf';
import { asAssumption, listWarnings } from './reasons';
import { walkMappings, type YamlNode } from './yamlTree';

export interface EnvoyRoutes {
  /**
   * By cluster name, the hash key of each route or proxy filter that uses it: a value of the presets'
   * `hash_policy` option, `none`, `several` or `other`.
   */
  readonly keySources: ReadonlyMap<string, ReadonlySet<string>>;
  /** The clusters that get connections instead of requests. */
  readonly tcpClusters: ReadonlySet<string>;
  /** Whether anything in the file retries, and so may avoid a dead host. */
  readonly hasRetries: boolean;
  /** Whether a filter can send a session to its host, whatever the policy says. */
  readonly hasSessions: boolean;
  /** Whether Envoy knows its own cluster, which turns on zone-aware routing. */
  readonly hasLocalCluster: boolean;
}

export function readRoutes(documents: readonly YamlNode[]): EnvoyRoutes {
  const mappings = documents.flatMap((document) => [...walkMappings(document)]);
  const nodes = mappings.map(([node]) => node);
  const has = (field: string): boolean => nodes.some((node) => protoAt(node, field));
  const tcpProxies = nodes.filter((node) => textAt(node, '@type')?.endsWith('.TcpProxy'));
  return {
    keySources: readKeySources(mappings),
    tcpClusters: new Set(tcpProxies.flatMap(listClusters).map((cluster) => cluster?.text ?? '')),
    hasRetries: has('retry_policy') || has('max_connect_attempts'),
    hasSessions: has('session_state'),
    hasLocalCluster: has('local_cluster_name'),
  };
}

/** Lists the names of the clusters of a route or a TCP proxy. */
const listClusters = (node: YamlNode): (YamlNode | undefined)[] => [
  protoAt(node, 'cluster'),
  ...listAt(node, 'weighted_clusters', 'clusters').map((item) => protoAt(item, 'name')),
];

function readKeySources(
  mappings: readonly (readonly [YamlNode, string])[],
): EnvoyRoutes['keySources'] {
  const sources = new Map<string, Set<string>>();
  const add = (cluster: YamlNode | undefined, source: string): void => {
    const name = cluster?.text;
    if (name !== undefined) sources.set(name, (sources.get(name) ?? new Set<string>()).add(source));
  };

  for (const [node, field] of mappings) {
    const redis = protoAt(node, 'prefix_routes');
    if (redis ?? protoAt(node, 'settings', 'op_timeout')) {
      const hasTags = flagAt(node, 'settings', 'enable_hashtagging');
      const routes = [protoAt(redis, 'catch_all_route'), ...listAt(redis, 'routes')];
      const source = hasTags ? 'redis_proxy enable_hashtagging' : 'redis_proxy';
      for (const route of routes) add(protoAt(route, 'cluster'), source);
      // API v2 has two more places for the cluster.
      add(protoAt(redis, 'catch_all_cluster') ?? protoAt(node, 'cluster'), source);
    } else if (field === 'route' || protoAt(node, 'stat_prefix')) {
      const source = readHashPolicy(node);
      for (const cluster of listClusters(node)) add(cluster, source);
    }
  }

  return sources;
}

/** A policy is copied to every cluster of its route, so its name must be short. */
const MAX_KEY_NAME = 200;

function readHashPolicy(node: YamlNode): string {
  const [first, second] = [...listAt(node, 'hash_policy'), ...listAt(node, 'hash_policies')];
  if (first === undefined) return 'none';
  if (second !== undefined && !flagAt(first, 'terminal')) return 'several';
  if (protoAt(first, 'source_ip')) return 'source_ip';

  const connection = protoAt(first, 'connection_properties');
  if (connection) return flagAt(connection, 'source_ip') ? 'source_ip' : 'none';

  const header = protoAt(first, 'header');
  if (protoAt(header, 'regex_rewrite')) return 'other';

  const headerName = protoAt(header, 'header_name')?.text?.toLowerCase();
  if (headerName === ':path') return headerName;

  const kind = ['header', 'cookie', 'query_parameter'].find((field) => protoAt(first, field));
  const name = headerName ?? protoAt(first, kind ?? '', 'name')?.text;
  return name?.trim() && name.length <= MAX_KEY_NAME ? `${kind} ${name}` : 'other';
}

/** Returns a cluster's `hash_policy` option, if all routes agree, and the warnings about its keys. */
export function describeKeys(
  cluster: YamlNode,
  { keySources }: EnvoyRoutes,
): { readonly policy: string | undefined; readonly warnings: PoolWarning[] } {
  // A policy in the cluster overrides those of the routes.
  const own = [...walkMappings(cluster)].find(([node]) => protoAt(node, 'hash_policy'));
  const all = own
    ? [readHashPolicy(own[0])]
    : [...(keySources.get(protoAt(cluster, 'name')?.text ?? '') ?? [])];
  const [first, second] = all.filter((source) => source !== 'none');
  return {
    policy: second === undefined && first !== 'several' && first !== 'other' ? first : undefined,
    warnings: listWarnings(
      all.includes('none') &&
        (first === undefined
          ? asAssumption(
              l10n.t(
                'Its route has no hash_policy, so Envoy picks its host at random. Add one to get this ring.',
              ),
              l10n.t('you add a hash_policy'),
            )
          : l10n.t('A route to it has no hash_policy, so Envoy picks its host at random.')),
      all.includes('several') &&
        asAssumption(
          l10n.t(
            'Envoy combines the hashes of several hash_policy entries, so a single key may land elsewhere.',
          ),
          l10n.t('only one hash_policy applies'),
        ),
    ),
  };
}
