import { isProblems } from '../../../common/problem';
import type { Server } from '../../../rings/placement/types';
import { parseAddress } from '../../../znodes/connection/address';
import { poolUse } from '../../inputs/inputFields';
import { poolState } from '../../pool/sizing';
import type { PlanFacts } from '../../report/plan';
import { block } from '../common/blocks';
import { because } from '../common/facts';
import type { ConfigFile, PreservedPart } from '../common/file';
import { reason } from '../common/text';
import { HAPROXY_KEYS, NGINX_KEYS, poolConfig, poolProgramOf } from './pool';
import { planLine } from './zooCfg';

/** Default ports by pool workload, for servers without a known address. */
const PORTS = { cache: 11_211, metadata: 8_020, queue: 9_092, database: 9_042 } as const;

/** The proxy timeout as a multiple of the p99.9 response time. */
const TIMEOUT_FACTOR = 3;
const MIN_TIMEOUT_MS = 100;

/**
 * Generates the proxy config for the plan's server pool. Returns no files if the plan has no pool
 * or its preset is not for a supported proxy.
 */
export function poolFiles(
  facts: PlanFacts,
  { planFile, name }: { readonly planFile: string; readonly name: string },
): ConfigFile[] {
  const { pool } = facts.computed;
  const { pool: input } = facts.input;
  const use = poolUse(facts.input);
  if (pool === undefined || use === undefined) return [];
  if (poolProgramOf(input.preset) === undefined) return [];
  const busiest = poolState(pool.load, pool.size.survivors);
  const busy = Math.ceil(busiest.hottest * busiest.quantile(0.99));
  const p999 = busiest.quantile(0.999);
  const timeoutMs = Math.max(MIN_TIMEOUT_MS, input.responseGoalMs, TIMEOUT_FACTOR * 1000 * p999);
  const ejects = use === 'cache';
  const config = poolConfig({
    name,
    servers: listPoolServers(facts, name, PORTS[use]),
    preset: input.preset,
    options: input.presetOptions,
    maxConnections: pool.type.slots + busy,
    requestTimeoutMs: timeoutMs,
    ejects,
  });
  if (isProblems(config)) return [];
  const lines = [
    reason(planLine(facts, planFile)),
    reason(`${pool.size.servers} servers: ${because(facts, 'pool.servers')}`),
    reason(
      `Connection limit, if supported: ${pool.type.slots} slots plus ${busy} requests waiting on the busiest server (99th percentile).`,
    ),
    reason(
      `Timeout, if supported: ${TIMEOUT_FACTOR} times the p99.9 response time, but no less than the goal or ${MIN_TIMEOUT_MS} ms.`,
    ),
    reason(
      ejects
        ? 'A failed server is ejected, and its keys move to the others. It may return with stale items.'
        : 'A failed server is not ejected, since others may lack its data. The plan assumes that the store fails over to a copy.',
    ),
    ...hints(facts, config.text),
    ...config.text.replace(/\n$/, '').split('\n'),
    ...capLines(facts),
  ];
  return [
    {
      path: `pool/${config.fileName}`,
      text: block('hash', 'pool', lines),
      merge: { kind: 'blocks', comment: 'hash', appends: false, keeps: KEYS },
    },
  ];
}

/**
 * Returns comments that explain where to enter values the plan lacks, so that they survive
 * regeneration.
 */
function hints(facts: PlanFacts, text: string): string[] {
  const isComplete = knownAddresses(facts).length >= (facts.computed.pool?.size.servers ?? 0);
  return [
    ...(isComplete
      ? []
      : [
          reason(
            'Servers without a known address have placeholder names. Put their addresses in the plan’s pool.serverAddresses: edits here are overwritten.',
          ),
        ]),
    ...(KEYS.some(({ below }) => text.includes(below))
      ? [reason('Your changes to the hash key expression below are kept.')]
      : []),
  ];
}

/** The hash key expressions in HAProxy and nginx configs, which the user may edit. */
const KEYS: readonly PreservedPart[] = [
  { below: HAPROXY_KEYS, part: /^\s*balance (.+)$/ },
  { below: NGINX_KEYS, part: /^\s*hash (\S.*?)(?: consistent)?;$/ },
];

const knownAddresses = ({ input }: PlanFacts): string[] =>
  input.pool.serverAddresses
    .map((address) => parseAddress(address))
    .filter((address) => address !== undefined);

/** Lists the pool's servers, with placeholder names for unknown addresses. */
function listPoolServers(facts: PlanFacts, name: string, port: number): Server[] {
  const known = knownAddresses(facts);
  const count = Math.max(known.length, facts.computed.pool?.size.servers ?? 0);
  return Array.from({ length: count }, (_, at) => ({
    address: known[at] ?? `${name}-${at + 1}:${port}`,
  }));
}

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
