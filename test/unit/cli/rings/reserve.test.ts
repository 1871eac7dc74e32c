/** A verdict doesn't count without the backups or lower priorities that would get requests. */

import { expect, it } from 'vitest';
import { isProblems } from '../../../../src/domain/common/problem';
import { createPlacement } from '../../../../src/domain/rings/placement/createPlacement';
import { applyWhatIf, EMPTY_WHAT_IF } from '../../../../src/domain/rings/placement/whatIf';
import { readPools } from '../../../../src/domain/rings/proxies/readPools';
import { toPoolFacts } from '../../../../src/domain/rings/ringFacts';
import { decideRingState, withChangeCaveats } from '../../../../src/domain/rings/ringState';
import { zkwInProcess } from '../../../integration/zkwProcess';
import { ask, times, writeFile } from './askHeadroom';

const endpoints = (count: number, network: number, healthy = count) =>
  times(count, (i) => ({
    endpoint: { address: { socket_address: { address: `10.0.${network}.${i}`, port_value: 80 } } },
    health_status: i < healthy ? 'HEALTHY' : 'UNHEALTHY',
  }));

function envoy(first: readonly object[], lower: number): string {
  const localities = [{ lb_endpoints: first }, { priority: 1, lb_endpoints: endpoints(lower, 1) }];
  const cluster = {
    name: 'web',
    health_checks: [{ tcp_health_check: {} }],
    load_assignment: { endpoints: localities },
  };
  return JSON.stringify({ static_resources: { clusters: [cluster] } });
}

const onOneHost = (backup: string, method: string): string =>
  `upstream web { server 10.0.0.1:80; server 10.0.0.1:81; server ${backup} backup; ${method} }`;
const HASH = 'hash $request_uri consistent;';

it.each([
  // The survivor keeps 70%, so it is at 84%, and not at 120%.
  ['two hosts and a lower priority', 'unknown', envoy(endpoints(2, 0), 2), 1_200],
  ['two hosts alone', 'overloaded', envoy(endpoints(2, 0), 0), 1_200],
  ['a load that one host could take', 'enough', envoy(endpoints(2, 0), 2), 600],
  ['a load that is too much for both priorities', 'overloaded', envoy(endpoints(2, 0), 2), 3_300],
  ['four hosts, which keep all requests', 'overloaded', envoy(endpoints(4, 0), 2), 3_300],
  ['hosts that already pass requests on', 'unknown', envoy(endpoints(4, 0, 2), 4), 3_000],
])('judges Envoy with %s as %s', async (_, verdict, pool, requests) => {
  expect((await ask(pool, requests)).verdict).toBe(verdict);
});

it.each([HASH, ''])('counts on a backup of “%s” only if it is on another host', async (method) => {
  const elsewhere = onOneHost('10.0.0.2:80', method);
  expect((await ask(elsewhere, 600)).lines).toContain(
    'If host 10.0.0.1 fails, backup servers get requests, and the load is unknown.',
  );
  expect((await ask(elsewhere, 600, undefined, '--survive', 'host')).verdict).toBe('enough');

  const beside = onOneHost('10.0.0.1:82', method);
  expect((await ask(beside, 600)).lines).toContain('If host 10.0.0.1 fails, no server is left.');
  expect((await ask(beside, 600, undefined, '--survive', 'host')).verdict).toBe('noFailover');
});

it('doesn’t call a backup down when it is the only server that is up', async () => {
  const pool = onOneHost('10.0.0.2:80', HASH).replace(/(10\.0\.0\.1:\d+)/g, '$1 down');
  const { stderr } = await zkwInProcess(['ring', 'shares', '--pool', writeFile('a.conf', pool)]);
  expect(stderr).toContain('or are backups outside the ring');
});

it.each([
  [{ failed: ['10.0.0.0:80'] }, 'exact'],
  [{ failed: ['10.0.0.0:80', '10.0.0.1:80'] }, 'hypothetical'],
  [{ removed: ['10.0.0.0:80', '10.0.0.1:80'] }, 'exact'],
])('shows four of Envoy’s hosts after %j as %s', (change, kind) => {
  const [pool] = readPools(envoy(endpoints(4, 0), 1), 'envoy.json');
  if (!pool || 'reason' in pool) throw new Error('no ring');

  const facts = toPoolFacts(pool);
  const servers = applyWhatIf(pool.servers, { ...EMPTY_WHAT_IF, ...change });
  const after = createPlacement(pool.preset, servers, pool.options);
  if (isProblems(after)) throw new Error('no placement');
  expect(withChangeCaveats(decideRingState(facts), after, facts).kind).toBe(kind);
});
