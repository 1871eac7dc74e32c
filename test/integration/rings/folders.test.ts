/** Any folder is a ring, with the same owners in the page, `zkw` and the assistant. */

import { createHash } from 'node:crypto';
import { beforeAll, expect, it } from 'vitest';
import { searchRings } from '../../../src/domain/rings/discovery/findRings';
import type { ZPath } from '../../../src/domain/znodes/path';
import { placeKeys } from '../../../src/services/assistant/placeKeys';
import { createTree } from '../../../src/services/rings/ringSource';
import { findSuitableZnode, type TreeSession } from '../../../src/ui/rings/chooseRing';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import { type Kazoo, startKazoo } from '../../tools/oracles/kazoo.mjs';
import { openPage, until } from '../../unit/ui/rings/liveRing';
import { emptyServer } from '../emptyServer';
import { zkwInProcess } from '../zkwProcess';

const KEYS = Array.from({ length: 300 }, (_, i) => `test_key_${i}`);
const OPTIONS = { hash: 'md5_hex', points: 100, pattern: '{server}#{i}' };

let connectString: string;
let kazoo: Kazoo;
let client: ReturnType<typeof createNodeClient>;

beforeAll(async () => {
  ({ connectString } = await emptyServer());
  kazoo = await startKazoo(connectString);
  client = createNodeClient({ connectString });
  await client.connect();
  return () => Promise.all([client.close(), kazoo.kill()]);
});

/** A homemade client, which compares whole digests. */
function homemadeOwners(servers: readonly string[]): (string | undefined)[] {
  const md5 = (text: string): string => createHash('md5').update(text).digest('hex');
  const points = servers
    .flatMap((server) =>
      Array.from({ length: 100 }, (_, i) => ({ server, at: md5(`${server}#${i}`) })),
    )
    .sort((a, b) => (a.at < b.at ? -1 : 1));
  return KEYS.map(md5).map((hash) => (points.find(({ at }) => at >= hash) ?? points[0])?.server);
}

async function register(
  path: string,
  names: readonly string[],
  values: readonly string[] = [],
): Promise<void> {
  await kazoo.create(path);
  for (const [i, name] of names.entries()) {
    await kazoo.create(`${path}/${name}`, values[i] ?? '', { ephemeral: true });
  }
}

async function open(path: string) {
  const { controller, latest } = await openPage(path, client, { options: OPTIONS });
  return {
    controller,
    latest,
    shows: (names: readonly string[]) =>
      until(() => expect(controller.members.map(({ address }) => address)).toEqual(names)),
    owners: () =>
      KEYS.map((key) => {
        controller.receive({ type: 'traceKey', key });
        return latest.keys?.typed?.answer;
      }),
  };
}

async function place(path: string, ...flags: string[]) {
  const set = Object.entries(OPTIONS).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const { stdout, stderr } = await zkwInProcess([
    'ring',
    'place',
    '--znode',
    connectString + path,
    ...set,
    ...flags,
    ...KEYS,
  ]);
  return {
    stderr,
    owners: stdout
      .trim()
      .split('\n')
      .map((line) => line.split('\t')[1]),
  };
}

it.each([
  ['/plain', 'server#', ''],
  ['/addresses', '10.0.0.#', ''],
  ['/hosts', 'web#.example.com', ''],
  ['/workers', 'worker-000000000#', 'host.example.com'],
  ['/chinese', '缓存 #', ''],
])('takes the names in %s as servers', async (path, pattern, value) => {
  const names = ['1', '2', '3'].map((number) => pattern.replace('#', number));
  await register(
    path,
    names,
    names.map(() => value),
  );
  const expected = homemadeOwners(names);
  expect((await open(path)).owners()).toEqual(expected);
  expect((await place(path)).owners).toEqual(expected);
  const servers = names.map((address) => ({ address }));
  expect(placeKeys({ preset: 'ring', options: OPTIONS, servers, keys: KEYS })).toMatchObject({
    owners: expected.map((answer) => ({ answer })),
  });
});

it('says that it hashes the values, and hashes the names on request', async () => {
  const names = ['cache-1', 'cache-2'];
  const addresses = ['10.0.0.1:11211', '10.0.0.2:11211'];
  await register('/named', names, addresses);
  const page = await open('/named');
  expect(page.latest.snapshot?.state?.reason).toContain(
    'the hash of a text such as “10.0.0.1:11211#0”',
  );
  expect((await place('/named')).owners).toEqual(homemadeOwners(addresses));

  page.controller.receive({ type: 'setFormat', kind: 'names' });
  await page.shows(names);
  expect(page.latest.snapshot?.state?.reason).toContain('the hash of a text such as “cache-1#0”');
  expect(page.latest.snapshot?.state?.caveats).toEqual([expect.stringContaining('a few keys')]);
  expect(page.owners()).toEqual(homemadeOwners(names));
  expect((await place('/named', '--layout', 'names')).owners).toEqual(homemadeOwners(names));
});

it('still says that it takes children for servers after an algorithm is chosen', async () => {
  const services = ['billing', 'orders'];
  for (const name of services) await kazoo.create(`/all/${name}`, '', { makepath: true });

  const page = await open('/all');
  page.controller.receive({ type: 'preset', id: 'round-robin' });
  expect(page.latest.snapshot?.state?.caveats).toEqual(['Each child counts as a server.']);

  const ring = ['--znode', `${connectString}/all`, '--preset', 'round-robin'];
  const { stderr } = await zkwInProcess(['ring', 'shares', ...ring]);
  expect(stderr).toContain('Each child counts as a server.');
});

it('takes the format from the first children of an empty folder', async () => {
  await register('/empty', []);
  const page = await open('/empty');
  expect(page.latest.snapshot?.message).toBe('No servers are currently registered here.');
  await kazoo.create('/empty/server1');
  await page.shows(['server1']);
  await kazoo.delete('/empty/server1');
  await page.shows([]);
  await kazoo.create('/empty/member', '10.0.0.1:80');
  await page.shows(['10.0.0.1:80']);
});

it('keeps its format when the children match another, and says so', async () => {
  await register('/mixed', ['a', 'b']);
  const page = await open('/mixed');
  await kazoo.create('/mixed/c:80');
  await page.shows(['a', 'b', 'c:80']);
  expect(page.latest.snapshot?.state?.caveats.join()).toContain(
    'another format: Addresses as names',
  );
  expect((await place('/mixed')).stderr).toContain('Skipped 2 children');
});

it('does not take a lock for a server once the last address has left', async () => {
  await register('/locked', ['a:80', 'lock']);
  const page = await open('/locked');
  await kazoo.delete('/locked/a:80');
  await page.shows([]);
});

it('refuses too many children, until there are fewer', async () => {
  await register('/queue', []);
  await Promise.all(
    Array.from({ length: 2001 }, (_, i) =>
      client.create(`/queue/item-${i}` as ZPath, new Uint8Array()),
    ),
  );
  const error = '/queue has 2,001 children, but a ring can show at most 2,000 servers.';
  expect((await place('/queue')).stderr).toContain(error);
  const { controller, latest } = await openPage('/queue', client, { options: { points: 1 } });
  expect(latest.snapshot?.message).toContain(error);
  await kazoo.delete('/queue/item-0');
  await until(() => expect(controller.members).toHaveLength(2000));
});

it('offers plain names if the folder or a server is selected, but not in a search', async () => {
  await register('/selected', ['server1']);
  const session = { client, options: { connectString } } as unknown as TreeSession;
  for (const path of ['/selected', '/selected/server1'] as ZPath[]) {
    const found = await findSuitableZnode({ sessions: { get: () => session } }, [
      { connectionId: 'zk', path },
    ]);
    expect(found?.path).toBe('/selected');
  }

  expect(await searchRings('/selected' as ZPath, createTree(session))).toEqual([]);
});
