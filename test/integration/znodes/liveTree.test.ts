// After any browsing, outside changes and outages, the tree shows what kazoo reads, and the server
// lists a watch for each visible row and for nothing else. `ZKW_SEED` repeats a long run.

import fc from 'fast-check';
import { afterAll, beforeAll, type ExpectStatic, it, vi } from 'vitest';
import { Emitter } from '../../../src/base/event';
import { silentLogger } from '../../../src/base/logger';
import { ROOT } from '../../../src/domain/znodes/path';
import { LiveFindings } from '../../../src/ui/shared/znodes/liveFindings';
import { ExpandedItems } from '../../../src/ui/znodes/tree/expandedItems';
import { isBranch, pathOf } from '../../../src/ui/znodes/tree/nodes';
import { ConnectionsProvider } from '../../../src/ui/znodes/tree/provider';
import type { TreeSources } from '../../../src/ui/znodes/tree/sources';
import type { SessionKey } from '../../../src/zk/engine/handshake';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import { Sessions } from '../../../src/zk/sessions';
import { OpCode } from '../../../src/zk/wire/protocol';
import { type DrawnRow, hasArrow, TreeWindow } from '../../fakes/treeWindow';
import { type Kazoo, startKazoo } from '../../tools/oracles/kazoo.mjs';
import { effort, randomSeed } from '../../tools/vitest/long';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { RawClient } from '../rawClient';

vi.mock('vscode', async () => ({
  TreeItemCollapsibleState: (await import('../../fakes/treeWindow')).ITEM_STATES,
  TreeItem: class {
    constructor(
      readonly label: string,
      readonly collapsibleState: number,
    ) {}
  },
  ThemeIcon: Object,
  ThemeColor: Object,
  Uri: { from: (parts: object) => parts },
  env: { language: 'en' },
}));

const ID = 'dev';
/** One less than the number of names, so that a new znode can push a row off its page. */
const PAGE_SIZE = 2;
const FIRST_ZNODES = ['/b', '/b/a', '/b/a/a', '/b/b', '/b/b/c', '/c', '/c/b', '/c/b/a', '/c/c'];

const anyName = fc.constantFrom('a', 'b', 'c');
const anyChange = fc.record({
  kind: fc.constantFrom('write', 'write', 'delete', 'recreate'),
  path: fc.array(anyName, { minLength: 1, maxLength: 3 }).map((names) => `/${names.join('/')}`),
});
const anyClick = fc.record({ kind: fc.constantFrom('expand', 'collapse'), row: fc.nat(9) });
const anyStep = fc.oneof(
  { arbitrary: anyClick, weight: 3 },
  { arbitrary: anyChange, weight: 3 },
  fc.record({ kind: fc.constant('filter'), text: fc.constantFrom('', 'b', 'c') }),
  fc.record({ kind: fc.constant('check') }),
  {
    arbitrary: fc.record({
      kind: fc.constantFrom('disconnect', 'expire', 'pause'),
      meanwhile: fc.array(fc.oneof(anyChange, anyChange, anyClick), { maxLength: 3 }),
    }),
    weight: 2,
  },
);
type Step = typeof anyStep extends fc.Arbitrary<infer Value> ? Value : never;

let server: ZkServer;
let kazoo: Kazoo;
beforeAll(async () => {
  // The provider imports this on demand, and compiling it must not use up a story's time.
  await import('../../../src/ui/znodes/tree/sessionRows');
  server = await emptyServer();
  kazoo = await startKazoo(server.connectString, { timeoutSeconds: 40 });
});
afterAll(() => kazoo.close());

/** Connects the real provider, cache and client to `chroot`, through a link that can be cut. */
async function openScene(chroot: string) {
  for (const path of ['', ...FIRST_ZNODES]) await kazoo.create(chroot + path, 'v0');

  const proxy = await startProxy(server);
  const connectString = proxy.connectString + chroot;
  const profile = { id: ID, name: ID, connectString };
  const sessions = new Sessions(createNodeClient, silentLogger, () => false);
  const onDidChange = new Emitter<void>().event;
  const sources = {
    sessions,
    connections: { profiles: [profile], find: () => profile, onDidChange },
    bookmarks: { has: () => false, onDidChange },
    feeds: { get: () => Promise.resolve({ of: () => undefined }) },
    findings: new LiveFindings(),
    log: silentLogger,
    pageSize: () => PAGE_SIZE,
    valueAccess: () => 'values',
  } as unknown as TreeSources;
  const expanded = new ExpandedItems({ get: () => undefined, update: () => Promise.resolve() });
  const provider = new ConnectionsProvider(sources, expanded);
  await sessions.open(ID, { connectString }, undefined);
  const session = sessions.get(ID);
  if (!session) throw new Error('The session is not open.');

  const window = new TreeWindow(provider);
  await window.refresh();
  const close = async (): Promise<void> => {
    provider.dispose();
    await sessions.close(ID);
    proxy.stop();
  };

  return { chroot, proxy, provider, session, window, close, filter: '', writes: 0 };
}

type Scene = Awaited<ReturnType<typeof openScene>>;

/** Takes over the tree's session and closes it, so that the server reports it as expired. */
async function endSession({ session }: Scene): Promise<void> {
  const engine = session.client as unknown as { session: { identity: { key: SessionKey } } };
  // A real expiry takes a whole timeout. The client would blame an earlier one on its last request.
  Object.assign(engine.session.identity, { mayHaveExpired: () => true });
  const other = await RawClient.open(server.port);
  await other.handshake(engine.session.identity.key);
  other.send((w) => {
    w.int(1);
    w.int(OpCode.closeSession);
  });
  await other.next();
  other.close();
}

async function perform(scene: Scene, step: Step, expect: ExpectStatic): Promise<void> {
  const { chroot, provider, proxy, session, window } = scene;
  switch (step.kind) {
    case 'expand':
    case 'collapse':
      return window.toggle((rows) => {
        const fitting = rows.filter(({ isExpanded }) => isExpanded === (step.kind === 'collapse'));
        return fitting[step.row % fitting.length];
      });
    case 'filter': {
      const root = provider.nodeFor(ID, ROOT);
      const branch = root && provider.branch(root);
      if (branch) branch.filter = step.text;
      scene.filter = step.text;
      return provider.refresh(root);
    }
    case 'delete':
      return kazoo.delete(chroot + step.path, { recursive: true });
    case 'recreate':
    case 'write':
      if (step.kind === 'recreate') await kazoo.delete(chroot + step.path, { recursive: true });
      await kazoo.call('ensure_path', [chroot + step.path]);
      await kazoo.set(chroot + step.path, `v${++scene.writes}`);
      return;
    case 'pause':
      session.cache.live.pause();
      for (const inner of step.meanwhile) await perform(scene, inner, expect);
      return session.cache.resume();
    case 'disconnect':
    case 'expire':
      proxy.stop();
      if (step.kind === 'expire') await endSession(scene);
      for (const inner of step.meanwhile) await perform(scene, inner, expect);
      return proxy.accept();
    case 'check':
      return check(scene, expect);
  }
}

/** Lists the paths that the server watches in this scene. The listing includes persistent watches. */
async function listWatches({ chroot }: Scene): Promise<string[]> {
  const listing = await fourLetterWord(server.host, server.port, 'wchc', 30_000);
  const paths = listing.split(/\s+/).filter((path) => `${path}/`.startsWith(`${chroot}/`));
  return paths.map((path) => path.slice(chroot.length) || '/').sort();
}

const pathOfRow = ({ node }: DrawnRow): string | undefined =>
  isBranch(node) ? pathOf(node) : undefined;

/** Reads with kazoo what the rows below `parent` should say, such as `/b (2) · v0`. */
async function readRows(scene: Scene, parent: string): Promise<string[]> {
  const row = scene.window.rows.find((drawn) => pathOfRow(drawn) === (parent || '/'));
  if (!row?.isExpanded) return [];

  const filter = parent === '' ? scene.filter : '';
  const all = await kazoo.children(scene.chroot + parent);
  const names = all.filter((name) => name.includes(filter));
  if (parent === '' && names.length === 0) {
    return [all.length === 0 ? 'no znodes yet' : `no name matches the filter “${filter}”`];
  }

  const lines: string[] = [];
  for (const name of names.slice(0, PAGE_SIZE)) {
    const path = `${parent}/${name}`;
    const { data, stat } = await kazoo.get(scene.chroot + path);
    const phrases = [stat.numChildren > 0 && `(${stat.numChildren})`, data.toString()];
    lines.push(`${path} ${phrases.filter(Boolean).join(' · ')}`, ...(await readRows(scene, path)));
  }

  if (names.length > PAGE_SIZE) lines.push(`Show more (${PAGE_SIZE} of ${names.length})`);
  return lines;
}

function describeRow(row: DrawnRow): string {
  const { label, description } = row.item;
  return row.node.kind === 'znode' ? `${row.node.path} ${String(description)}` : (label as string);
}

const PATIENCE = { timeout: 30_000, interval: 100 };

/** Waits for a row, and expands it unless it is open. */
async function expand({ window }: Scene, path: string): Promise<void> {
  await vi.waitUntil(
    () => window.rows.some((row) => pathOfRow(row) === path && hasArrow(row)),
    PATIENCE,
  );
  await window.toggle((rows) => rows.find((row) => pathOfRow(row) === path && !row.isExpanded));
}

/** Waits until the rows and the watches are right. */
async function check(scene: Scene, expect: ExpectStatic): Promise<void> {
  const { session, window } = scene;
  const compare = async (select: (line: string) => string): Promise<void> => {
    expect(session.client.state.kind).toBe('connected');
    const expected = await readRows(scene, '');
    expect(window.rows.slice(1).map(describeRow).map(select), 'rows').toEqual(expected.map(select));
    const needed = window.rows[0]?.isExpanded ? window.rows.flatMap((r) => pathOfRow(r) ?? []) : [];
    expect(await listWatches(scene), 'watches').toEqual(needed.sort());
  };

  // The view polls the child counts. That would repair stale values too, so they are checked first.
  await vi.waitFor(() => compare((line) => line.replace(/\(\d\)( · )?/, '')), PATIENCE);
  await vi.waitFor(() => {
    session.cache.recheck(Infinity, 0);
    return compare((line) => line);
  }, PATIENCE);
}

const seed = randomSeed();
const generated = fc.sample(fc.array(anyStep, { minLength: 6, maxLength: effort(8, 20) }), {
  seed,
  numRuns: effort(3, 100),
});
/** Stories that are too rare to leave to chance. */
const chosen: Step[][] = [
  [
    {
      kind: 'expire',
      meanwhile: [
        { kind: 'write', path: '/a' },
        { kind: 'write', path: '/b' },
      ],
    },
  ],
  [
    {
      kind: 'disconnect',
      meanwhile: [
        { kind: 'expand', row: 0 },
        { kind: 'expand', row: 0 },
        { kind: 'collapse', row: 1 },
      ],
    },
  ],
  // Live updates resume before the server has removed the collapsed row's persistent watch.
  [{ kind: 'pause', meanwhile: [{ kind: 'collapse', row: 1 }] }],
];
const stories = [...chosen, ...generated];

// The tree spaces out its refreshes, so a story mostly waits. Each has its own chroot.
it.concurrent.for(stories.map((steps, index) => ({ steps, index: index + 1 })))(
  'shows the server’s state and watches only its rows after story $index',
  async ({ steps, index }, { expect, onTestFinished }) => {
    const scene = await openScene(`/story${index}`);
    onTestFinished(scene.close);
    try {
      for (const path of ['/', '/b', '/c', '/c/b']) await expand(scene, path);
      await check(scene, expect);
      for (const step of steps) await perform(scene, step, expect);
      await check(scene, expect);
      await expand(scene, '/');
      await check(scene, expect);
      // Redrawing a parent rereads its children's values, so expanded rows are left alone.
      for (const row of scene.window.rows) {
        if (row.node.kind === 'znode' && !row.isExpanded) {
          await perform(scene, { kind: 'write', path: row.node.path }, expect);
        }
      }

      await check(scene, expect);
    } catch (error) {
      if (error instanceof Error) error.message += `\nSeed ${seed}: ${JSON.stringify(steps)}`;
      throw error;
    }
  },
);

it('draws a lock where the server denies even the stat, as newer releases do', async ({
  expect,
  onTestFinished,
}) => {
  const { chroot, window, close } = await openScene('/live-tree-denied');
  onTestFinished(close);
  await kazoo.create(`${chroot}/a`, 'v0');
  await kazoo.setAcl(`${chroot}/a`, [{ scheme: 'world', id: 'anyone', perms: 'a' }]);
  const icon = await kazoo.exists(`${chroot}/a`).then(
    () => 'symbol-file',
    () => 'lock',
  );
  await window.toggle(([connection]) => connection);
  await expect
    .poll(() => window.rows.slice(1, 3).map(({ item }) => item.iconPath?.valueOf()))
    .toEqual([icon, 'symbol-folder']);
});
