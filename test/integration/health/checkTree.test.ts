import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { checkTree, type TreeCheckOptions } from '../../../src/services/health/check/checkTree';
import { runCheck } from '../../../src/services/health/check/runCheck';
import type { ZkClient } from '../../../src/zk/api/client';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { longIt } from '../../tools/vitest/longIt';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, path } from '../engineSupport';

const NO_DATA = new Uint8Array();
/** `/t`, its three children, and the children of `/t/a-wide` and `/t/owned`. */
const ZNODES = 1 + 3 + 900 + 220;

let server: Awaited<ReturnType<typeof emptyServer>>;
let client: ZkClient;

const optionsFor = (more: Partial<TreeCheckOptions> = {}): TreeCheckOptions => ({
  client,
  path: path('/t'),
  now: Date.now(),
  rateLimiter: new RateLimiter({ perSecond: undefined }),
  ...more,
});

beforeAll(async () => {
  server = await emptyServer();
  ({ client } = await connected(server.connectString));
  for (const parent of ['/t', '/t/a-wide', '/t/owned']) await client.create(path(parent), NO_DATA);
  await client.create(path('/t/z-value'), new Uint8Array(900_000));
  const createMany = (prefix: string, length: number, mode: 'persistent' | 'ephemeral') =>
    Promise.all(
      Array.from({ length }, (_, index) => client.create(path(prefix + index), NO_DATA, { mode })),
    );
  await createMany(`/t/a-wide/${'n'.repeat(1_000)}`, 900, 'persistent');
  await createMany(`/t/owned/${'e'.repeat(2_500)}`, 220, 'ephemeral');
});
afterAll(closeAll);

describe('the tree check', () => {
  test('reads every znode once, and finds large lists, values and sessions', async () => {
    const { findings, notChecked, tree } = await runCheck({ tree: optionsFor() });
    expect(findings.map(({ severity, rule, paths }) => [severity, rule, paths[0]])).toEqual([
      ['warning', 'large-child-list', '/t/a-wide'],
      ['warning', 'large-value', '/t/z-value'],
      ['info', 'large-session', expect.stringMatching(/^\/t\/owned\/e/)],
      ['info', 'large-child-list', '/t/owned'],
    ]);
    expect(notChecked).toEqual([]);
    expect(tree).toMatchObject({ znodes: ZNODES, isComplete: true });
    expect(tree?.survey.sessions).toMatchObject([{ znodes: 220 }]);
  });

  test('survives a lost connection, in the search for applications and in the scan', async () => {
    const proxy = await startProxy(server);
    onTestFinished(() => proxy.stop());
    const { client: flaky } = await connected(proxy.connectString);
    // The opcodes of `getChildren2` and `multiRead`.
    const cutAt = new Set<unknown>([12, 22]);
    proxy.onRequest = ({ type }) => {
      if (cutAt.delete(type)) proxy.cutAll();
    };

    const { notChecked, znodes } = await checkTree(optionsFor({ client: flaky }));
    expect([notChecked, znodes, cutAt.size]).toEqual([[], ZNODES, 0]);
  });

  test('does not spend its budget on one wide parent, and says what it skipped', async () => {
    const result = await checkTree(optionsFor({ budget: { maxZnodes: 500 } }));
    expect(result).toMatchObject({ znodes: 500, isComplete: false, passed: [] });
    expect(result.findings.map(({ paths }) => paths[0])).toContain('/t/z-value');
    expect(result.notChecked[0]?.reason).toBe(
      'The scan reached its budget after 500 znodes, and skipped parts of /t/a-wide, /t/owned.',
    );
  });

  longIt('stops at its deadline, or when canceled, while the server is frozen', async () => {
    server.freeze();
    try {
      const result = await checkTree(optionsFor({ budget: { maxMs: 100 } }));
      expect(result).toMatchObject({ znodes: 0, isComplete: false, passed: [] });
      const abort = new AbortController();
      const canceled = checkTree(optionsFor(), abort.signal);
      abort.abort();
      await expect(canceled).rejects.toMatchObject({ name: 'AbortError' });
    } finally {
      server.resume();
    }
  });

  test('passes no rule for a path that is missing or that it may not read', async () => {
    const acl = [{ scheme: 'ip', id: '192.0.2.1', permissions: 31 }];
    await client.create(path('/closed'), NO_DATA, { acl });
    const closed = await checkTree(optionsFor({ path: path('/closed') }));
    expect(closed.notChecked[0]?.reason).toBe('This connection may not read /closed.');
    const missing = await checkTree(optionsFor({ path: path('/missing') }));
    expect(missing.notChecked[0]?.reason).toMatch(/^The scan failed after 0 znodes: /);
    expect([...closed.passed, ...missing.passed]).toEqual([]);
  });
});
