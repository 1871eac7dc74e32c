/** A user previews a change, and then really makes it. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { EMPTY_WHAT_IF, type WhatIf } from '../../../../src/domain/rings/placement/whatIf';
import { readRingFile, writeRingFile } from '../../../../src/domain/rings/ringFile';
import type { RingMembers, RingSettings } from '../../../../src/domain/rings/settings';
import type { ZPath } from '../../../../src/domain/znodes/path';
import { RingController } from '../../../../src/ui/rings/controller';
import { FileMemberWatcher } from '../../../../src/ui/rings/fileMemberWatcher';
import type { RingFolder } from '../../../../src/ui/rings/folder';
import { INITIAL_MEMBERSHIP_STATE, toListedMembers } from '../../../../src/ui/rings/memberWatcher';
import { open as openRegistry, until } from './liveRing';

const POOL = { file: 'nginx.conf', pool: 'web' };
const FIX = { removed: [], added: ['new1:80=1', 'new2:80=1', 'new3:80=1'] };

const list = (length: number) =>
  Array.from({ length }, (_, i) => ({ address: `10.0.0.${i + 1}:80` }));
const upstream = (count: number): string =>
  `upstream web {\n${list(count)
    .map(({ address }) => `  server ${address};\n`)
    .join('')}}\n`;
const countServers = ({ result }: RingController) =>
  (result?.after ?? result?.before)?.servers.length;
const settled = (): Promise<void> => new Promise(setImmediate);

/** A folder whose one file had four servers in the last commit. */
function createFolder(text: string) {
  let changed = (): void => {};
  const folder = {
    read: () => Promise.resolve(Buffer.from(text)),
    readCommitted: () => Promise.resolve(upstream(4)),
    watch(_: string, listener: () => void) {
      changed = listener;
      return { dispose: () => {} };
    },
  } as unknown as RingFolder;

  async function open(members: RingMembers, more: Partial<RingSettings> = {}) {
    const controller = new RingController(
      { members, options: {}, whatIf: EMPTY_WHAT_IF, ...more },
      {
        connections: { find: () => undefined },
        watchMembers(source, onChange) {
          if ('file' in source) return new FileMemberWatcher(source, folder, onChange);

          const listed = toListedMembers('servers' in source ? source.servers : []);
          onChange({ ...INITIAL_MEMBERSHIP_STATE, members: listed });
          return { dispose: () => {} };
        },
        keys: {
          readFile: vi.fn(),
          readLocalFile: vi.fn(),
          childrenOf: vi.fn(),
          watchFile: vi.fn(),
        },
        runAction: () => {},
        notify: () => {},
        post: () => {},
        now: () => 0,
      },
    );
    onTestFinished(() => controller.dispose());
    await settled();
    return controller;
  }

  async function preview(members: RingMembers, whatIf: WhatIf) {
    const controller = await open(members);
    controller.receive({ type: 'whatIf', whatIf });
    return controller;
  }

  function write(next: string): Promise<void> {
    text = next;
    changed();
    return settled();
  }

  return { open, preview, write };
}

describe.each([1, 3])('when %i of three previewed servers join, four become seven', (joined) => {
  const expectSeven = (controller: RingController): void => {
    expect(countServers(controller)).toBe(7);
    expect(controller.settings.whatIf.added).toHaveLength(3 - joined);
  };

  const json = (count: number): string => JSON.stringify(list(count));
  it.each([
    ['a proxy’s file', POOL, upstream],
    ['a comparison with the last commit', { ...POOL, since: 'commit' as const }, upstream],
    ['a JSON list', { file: 'servers.json' }, json],
  ])('in %s', async (_, members, toText) => {
    const { preview, write } = createFolder(toText(4));
    const controller = await preview(members, FIX);
    await write(toText(4 + joined));
    expectSeven(controller);
  });

  it('in a typed list', async () => {
    const controller = await createFolder('').preview({ servers: list(4) }, FIX);
    controller.applyUserSettings({
      ...controller.settings,
      members: { servers: list(4 + joined) },
    });
    expectSeven(controller);
  });

  it('in a registry', async () => {
    const znodes = Object.fromEntries(list(4).map((it) => [`/s/${it.address}`, it]));
    const { controller, put } = await openRegistry('/s', znodes);
    controller.receive({ type: 'whatIf', whatIf: FIX });
    for (const it of list(4 + joined).slice(4)) await put(`/s/${it.address}`, it);
    await until(() => expect(controller.members).toHaveLength(4 + joined));
    expectSeven(controller);
  });
});

describe.each([
  ['a restored window', JSON.stringify],
  ['a reopened ring file', writeRingFile],
])('a fix in %s', (_, store: (settings: RingSettings) => string | undefined) => {
  const storeFix = async (whatIf: WhatIf) =>
    readRingFile(store((await createFolder(upstream(4)).preview(POOL, whatIf)).settings) ?? '');
  const weights = { '10.0.0.2:80': 3 };

  it.each([
    ['stays while the pool is the same', upstream(4), 7],
    ['ends once a server has joined', upstream(5), 5],
    ['ends once all have joined', upstream(7), 7],
    ['stays ended if a server then leaves', upstream(6), 6],
    ['ends if one has joined and another has left', upstream(4).replace('.1:', '.9:'), 4],
  ])('%s', async (_, text, expected) => {
    const stored = await storeFix({ ...FIX, weights });
    const { open } = createFolder(text);
    const reopened = await open(POOL, stored.settings);
    expect(countServers(reopened)).toBe(expected);
    expect(reopened.settings.whatIf.weights).toEqual(weights);

    // The ring file can also get its what-if while it is open, as on a Git checkout.
    const controller = await open(POOL);
    controller.applyFile(stored);
    expect(countServers(controller)).toBe(expected);
  });

  it('leaves a server that the user has typed', async () => {
    const { settings } = await storeFix({ removed: [], added: ['10.0.0.9:80', 'new1:80=1'] });
    const controller = await createFolder(upstream(3)).open(POOL, settings);
    expect(controller.settings.whatIf.added).toEqual(['10.0.0.9:80']);
  });
});

it('restores a fix that was previewed while one of its servers joined', async () => {
  const { preview, write, open } = createFolder(upstream(4));
  const controller = await preview(POOL, FIX);
  await write(upstream(5));
  expect(countServers(await open(POOL, structuredClone(controller.settings)))).toBe(7);
});

it('fills a stored what-if that has only a size up to that size', async () => {
  const whatIf = { ...FIX, size: 7 };
  expect(countServers(await createFolder(upstream(5)).open(POOL, { whatIf }))).toBe(7);
});

it('previews the edit of a proxy’s file, and says what the same change moves by hand', async () => {
  const servers = list(6).map(({ address }, i) => `  server s${i + 1} ${address}\n`);
  const text = `backend web\n  balance uri\n  hash-type consistent\n${servers.join('')}`;
  const members = { file: 'haproxy.cfg', pool: 'web' };
  const { result } = await createFolder(text).preview(members, { removed: ['s1'], added: [] });
  expect(result?.afterView?.moved).toBeCloseTo(0.18, 2);
  expect(result?.afterView?.byHandWarning).toContain('by hand, 98% of the hash space moves');
});

it('keeps the new servers while a registered one leaves and returns', async () => {
  const znodes = Object.fromEntries(list(4).map((it) => [`/s/${it.address}`, it]));
  const { controller, client, put } = await openRegistry('/s', znodes);
  controller.receive({ type: 'whatIf', whatIf: FIX });
  await client.delete('/s/10.0.0.1:80' as ZPath);
  await until(() => expect(countServers(controller)).toBe(6));
  await put('/s/10.0.0.1:80', { address: '10.0.0.1:80' });
  await until(() => expect(countServers(controller)).toBe(7));
});

it('adds all servers of a stored what-if that has no size', async () => {
  expect(countServers(await createFolder(upstream(7)).open(POOL, { whatIf: FIX }))).toBe(10);
});

it('gives a joining server the place with its own address first', async () => {
  const { preview, write } = createFolder(upstream(4));
  const controller = await preview(POOL, { removed: [], added: ['10.0.0.5:80', 'new1:80'] });
  await write(upstream(5));
  expect(controller.settings.whatIf.added).toEqual(['new1:80']);
});

it.each<[Partial<WhatIf>, string, string]>([
  [{ weights: { '10.0.0.2:80': 3 } }, '2:80;', '2:80 weight=3;'],
  [{ drained: ['10.0.0.2:80'] }, '2:80;', '2:80 down;'],
  [{ drained: ['10.0.0.2:80'] }, 'server 10.0.0.2:80;', ''],
  [{ failed: ['10.0.0.2:80'] }, 'server 10.0.0.2:80;', ''],
  [{ added: ['new1:80'], weights: { 'new1:80': 2 } }, '}', 'server 10.0.0.9:80; }'],
  [{ preset: 'nginx-hash', options: { key: '$uri' } }, '{', '{ hash $uri;'],
])('drops %j only once the file has "%s" as "%s"', async (changes, old, edited) => {
  const { preview, write } = createFolder(upstream(4));
  const controller = await preview(POOL, { ...EMPTY_WHAT_IF, ...changes });
  await write(upstream(4).replace('1:80;', '1:80 weight=2;'));
  expect(controller.settings.whatIf).toMatchObject(changes);
  await write(upstream(4).replace(old, edited));
  expect(controller.settings.whatIf).toEqual(EMPTY_WHAT_IF);
});
