import { isProblems } from '../../../common/problem';
import type { Server } from '../../../rings/placement/types';
import { parseAddress } from '../../../znodes/connection/address';
import { poolUse } from '../../inputs/inputFields';
import { countPrimaries, poolState } from '../../pool/sizing';
import type { PlanFacts } from '../../report/plan';
import { because } from '../common/facts';
import type { ConfigFile } from '../common/file';
import { generatedFile } from '../common/generated';
import { reason } from '../common/text';
import { poolConfig, poolProgramOf } from './pool';
import { planLine } from './zooCfg';

/** Default ports by pool workload, for servers without a known address. */
const PORTS = { cache: 11_211, metadata: 8_020, queue: 9_092, database: 9_042 } as const;
const REDIS_PORT = 6379;

/** The proxy timeout as a multiple of the p99.9 response time. */
const TIMEOUT_FACTOR = 3;
const MIN_TIMEOUT_MS = 100;

/**
 * Generates the proxy config for the plan's server pool. Returns no files if the plan has no pool servers
 * or its preset is not for a supported proxy.
 */
export function poolFiles(
  facts: PlanFacts,
  { planFile, name }: { readonly planFile: string; readonly name: string },
): ConfigFile[] {
  const pool = facts.computed.order?.chosen;
  const { pool: input } = facts.input;
  const use = poolUse(facts.input);
  if (pool === undefined || use === undefined) return [];
  if (poolProgramOf(input.preset) === undefined) return [];
  const busiest = poolState(pool.load, pool.size.survivors);
  const busy = Math.ceil(busiest.hottest * busiest.quantile(0.99));
  const p999 = busiest.quantile(0.999);
  const timeoutMs = Math.max(MIN_TIMEOUT_MS, input.responseGoalMs, TIMEOUT_FACTOR * 1000 * p999);
  const primaries = countPrimaries(pool);
  const hasReplicas = primaries < pool.size.servers;
  const ejects = use === 'cache' && !hasReplicas;
  const isRedis = knownAddresses(facts).some((address) => address.endsWith(`:${REDIS_PORT}`));
  const config = poolConfig({
    name,
    servers: listPoolServers(facts, name, isRedis ? REDIS_PORT : PORTS[use], primaries),
    preset: input.preset,
    options: input.presetOptions,
    maxConnections: pool.type.cores + busy,
    requestTimeoutMs: timeoutMs,
    ejects,
  });
  if (isProblems(config)) return [];
  const lines = [
    reason(planLine(facts, planFile)),
    reason(`${pool.size.servers} servers: ${because(facts, 'pool.servers')}`),
    reason(
      `Connection limit, if supported: ${pool.type.cores} cores plus ${busy} requests waiting on the busiest server (99th percentile).`,
    ),
    reason(
      `Timeout, if supported: ${TIMEOUT_FACTOR} times the p99.9 response time, but no less than the goal or ${MIN_TIMEOUT_MS} ms.`,
    ),
    reason(
      ejects
        ? 'A failed server is ejected, and its keys move to the others. It may return with stale items.'
        : 'A failed server is not ejected, since others may lack its data. The plan assumes that the store fails over to a copy.',
    ),
    ...(hasReplicas
      ? [
          reason(
            'Every server here is a shard, so list only the primaries. They are sized to serve all reads.',
          ),
        ]
      : []),
    ...(knownAddresses(facts).length < primaries
      ? [reason('Servers without a known address have placeholder names.')]
      : []),
    ...config.text.replace(/\n$/, '').split('\n'),
    ...(config.program === 'twemproxy' ? protocolLines(isRedis) : []),
    ...capLines(facts),
  ];
  const key = KEY_OPTIONS[config.program] ?? 'the hash';
  const place = `the plan: pool.serverAddresses has the servers, and pool.presetOptions ${key}`;
  return [generatedFile(`pool/${config.fileName}`, place, lines)];
}

const KEY_OPTIONS: Readonly<Record<string, string>> = {
  HAProxy: 'the hash key, as in {"balance": "hdr(host)"}',
  nginx: 'the hash key, as in {"key": "$arg_id"}',
};

const knownAddresses = ({ input }: PlanFacts): string[] =>
  input.pool.serverAddresses
    .map((address) => parseAddress(address))
    .filter((address) => address !== undefined);

/** Lists the pool's servers, with placeholder names for unknown addresses. */
function listPoolServers(facts: PlanFacts, name: string, port: number, planned: number): Server[] {
  const known = knownAddresses(facts);
  const count = Math.max(known.length, planned);
  return Array.from({ length: count }, (_, at) => ({
    address: known[at] ?? `${name}-${at + 1}:${port}`,
  }));
}

/** A plan doesn't name the cache's program, so its port decides which protocol twemproxy speaks. */
const protocolLines = (isRedis: boolean): string[] => [
  `  ${reason(`Redis if a server in pool.serverAddresses has port ${REDIS_PORT}, and otherwise memcached.`)}`,
  `  redis: ${isRedis}`,
];

/** HAProxy rejects smaller factors, except 0, which disables the cap. */
const MIN_BALANCE_FACTOR = 101;

/** Configures consistent hashing with bounded loads. Of these proxies, only HAProxy supports it. */
function capLines({ input: { pool } }: PlanFacts): string[] {
  if (pool.loadCapFactor <= 1 || pool.preset !== 'haproxy-consistent') return [];
  return [
    `    ${reason('no server gets more than this percentage of the mean load')}`,
    `    hash-balance-factor ${Math.max(MIN_BALANCE_FACTOR, Math.round(pool.loadCapFactor * 100))}`,
  ];
}
