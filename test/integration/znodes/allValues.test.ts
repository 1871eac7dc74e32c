// The text of Show All Values equals what kazoo reads, whatever changes while it is open, and closing
// it leaves no watch on the server. `ZKW_SEED` repeats a long run.

import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { Random } from '../../../src/base/random';
import type { ValueDisclosure } from '../../../src/services/znodes/subtree/listedValue';
import { LiveValues } from '../../../src/services/znodes/subtree/liveValues';
import { formatValues } from '../../../src/ui/znodes/documents/allValues/valueLines';
import { ZnodeCache } from '../../../src/zk/cache/znodeCache';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { effort, randomSeed } from '../../tools/vitest/long';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { countRoundTrips, startDistantLink } from '../../tools/zookeeper/roundTrips';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, path, until } from '../engineSupport';

const SEED = randomSeed();
const PATIENCE = { timeout: 30_000 };
const PARENTS = { makepath: true };

let server: ZkServer;
let kazoo: Kazoo;
beforeAll(async () => {
  server = await emptyServer();
  kazoo = await startKazoo(server.connectString, { auth: [['digest', 'ann:pw']] });
});
afterAll(() => Promise.all([closeAll(), kazoo.close()]));

interface Options {
  readonly connectString?: string;
  readonly disclosure?: ValueDisclosure;
  readonly limit?: number;
  readonly skip?: number;
  readonly login?: string;
}

async function show(top: string, options: Options = {}) {
  const { connectString = server.connectString, limit, skip = 0, login } = options;
  let { disclosure = 'ordinary' } = options;
  const credentials = login ? [{ scheme: 'digest', auth: Buffer.from(login) }] : [];
  const { client } = await connected(connectString, { credentials });
  const getData = vi.spyOn(client, 'getData');
  const cache = new ZnodeCache(client, silentLogger);
  const subtree = { top: path(top), skip };
  const reading = { chroot: '', rules: [], disclosure };
  const values = new LiveValues({ client, cache }, subtree, reading, limit);
  onTestFinished(async () => {
    values.dispose();
    cache.dispose();
    await client.close();
  });
  const format = () =>
    formatValues({
      subtree,
      connectionName: 'Prod',
      connection: 'live',
      listing: values.listing,
      disclosure,
    });
  const texts = (): string[] => format().lines.map(({ text }) => text);
  await until('the values are read', () => values.listing.kind !== 'reading');
  return {
    cache,
    getData,
    values,
    format,
    notes: () => texts().filter((text) => text.startsWith('#')),
    body: () => texts().slice(texts().indexOf('') + 1),
    disclose: (next: ValueDisclosure) => values.setDisclosure((disclosure = next)),
  };
}

async function listWatches(top: string): Promise<string[]> {
  const listing = await fourLetterWord(server.host, server.port, 'wchc', 30_000);
  return listing.split(/\s+/).filter((watched) => `${watched}/`.startsWith(`${top}/`));
}

async function readWithKazoo(top: string): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const waiting = (await kazoo.exists(top)) ? [top] : [];
  for (const at of waiting) {
    found.set(at, String((await kazoo.get(at)).data));
    waiting.push(...(await kazoo.children(at)).map((name) => `${at}/${name}`));
  }

  return found;
}

/** Reads the lines as the manual explains them. */
function parseLines(lines: readonly string[]): Map<string, string> {
  const unescape = (text: string): string =>
    text.replace(/\\u\{(\w+)\}/g, (_, hex: string) => String.fromCodePoint(parseInt(hex, 16)));
  // The indented lines below a name are its value.
  const joined = lines
    .join('\n')
    .replace(/ «CRLF line breaks»((?:\n {4}.*)+)/g, (_, block: string) =>
      block.replace(/(?<=[^])(?=\n {4}|↵)/g, '\\u{d}'),
    )
    .replace(/(?<=^\/.*:)\n {4}/gm, ' ')
    .replace(/\n {4}/g, '↵');
  const rows = joined.split(/[\n\r\u0085\u2028\u2029]/);
  const entries = rows.flatMap((row) => {
    const [, name, value = ''] = /^(\/.*?):(?: (.*))?$/.exec(row) ?? [];
    return name ? [[unescape(name), unescape(value.replaceAll('↵', '\n'))] as const] : [];
  });
  expect(entries).toHaveLength(rows.filter((row) => row !== '' && !row.startsWith('#')).length);
  return new Map(entries);
}

it(`equals the server after any changes, and releases its watches (ZKW_SEED=${SEED})`, async () => {
  const random = new Random(SEED);
  const pick = (list: readonly string[]): string => random.pick(list) ?? '';
  const names = ['a', 'b', 'c: d', 'e:', '# f ', '名\u2028', '%41\u202e'];
  const pieces = ['', 'x', ' ', ': ', '\n/seeded/a: fake', '\r\n# fake', '↵', '«hidden»', '\u2028'];
  const anyValue = (): string => pick(pieces) + pick(pieces) + pick(pieces);
  const anyPath = (): string =>
    ['/seeded', ...Array.from({ length: 1 + random.below(3) }, () => pick(names))].join('/');
  const change = async (): Promise<void> => {
    const existing = [...(await readWithKazoo('/seeded')).keys()];
    const kind = existing.length === 0 ? 'create' : pick(['create', 'create', 'set', 'drop']);
    const at = kind === 'create' ? anyPath() : pick(existing);
    if (kind === 'drop') await kazoo.delete(at, { recursive: true });
    if (kind === 'drop' && random.below(2) === 0) return;
    if (await kazoo.exists(at)) await kazoo.set(at, anyValue());
    else await kazoo.create(at, anyValue(), PARENTS);
  };

  const proxy = await startProxy(server);
  onTestFinished(() => proxy.stop());
  const connectString = `127.0.0.1:${proxy.port}`;
  const { body, values, cache } = await show('/seeded', { connectString, disclosure: 'all' });
  for (let round = 0; round < effort(5, 60); round++) {
    if (round % 4 === 3) proxy.cutAll();
    for (let count = 0; count < 12; count++) await change();

    const expected = await readWithKazoo('/seeded');
    await expect.poll(() => parseLines(body()), PATIENCE).toEqual(expected);
  }

  expect(await listWatches('/seeded')).not.toEqual([]);
  await change();
  values.dispose();
  await expect.poll(() => listWatches('/seeded'), PATIENCE).toEqual([]);
  expect(cache.size).toBe(0);
});

it('hides secrets and restricted values until asked, and gives the size of the rest', async () => {
  const owned = { acl: 'creator' } as const;
  await kazoo.create('/app/port', '8080', PARENTS);
  await kazoo.create('/app/password', 'hunter2');
  await kazoo.create('/app/users', 'ann\nbob:hunter3');
  await kazoo.create('/app/owned', 'mine', owned);
  await kazoo.create('/app/logo', Buffer.from([0, 1, 2]));
  await kazoo.create('/app/long', 'x'.repeat(2_048));
  await kazoo.create('/app/packed', gzipSync('small'));
  const unpacksLarge = gzipSync('x'.repeat(500_000));
  await kazoo.create('/app/unpacks', unpacksLarge);
  const { body, format, disclose } = await show('/app', { login: 'ann:pw' });
  const ordinary = [
    '/app:',
    '/app/logo: «binary, 3 B»',
    '/app/long: «long value, 2 KiB»',
    '/app/owned: «hidden: restricted ACL»',
    '/app/packed: small',
    '/app/password: «hidden: may be a secret»',
    '/app/port: 8080',
    `/app/unpacks: «long value, ${unpacksLarge.length} B»`,
    '/app/users: «hidden: may be a secret»',
  ];
  expect(body()).toEqual(ordinary);
  expect(format().toggle?.title).toBe('Show 3 hidden values');

  disclose('all');
  const revealed = ['/app/owned: mine', '/app/password: hunter2', '    ann', '    bob:hunter3'];
  await expect.poll(body, PATIENCE).toEqual(expect.arrayContaining(revealed));
  disclose('ordinary');
  expect(body()).toEqual(ordinary);
});

it('fetches no value while the setting hides them all', async () => {
  await kazoo.create('/never/port', '8080', PARENTS);
  const { body, disclose, getData } = await show('/never', { disclosure: 'none' });
  expect(body()).toEqual(['/never:', '/never/port: «hidden»']);
  expect(getData).not.toHaveBeenCalled();

  disclose('all');
  await expect.poll(body, PATIENCE).toContain('/never/port: 8080');
  expect(getData).toHaveBeenCalledOnce();
});

it('says which znodes may not be read, also if they have no value', async () => {
  await kazoo.create('/denied/open', '1', PARENTS);
  await kazoo.create('/denied/folder', '', { acl: 'creator' });
  await kazoo.create('/denied/folder/inside', '2');
  await kazoo.create('/denied/value', '3', { acl: 'creator' });
  expect((await show('/denied')).body()).toEqual([
    '/denied:',
    '/denied/folder: «no permission to read»',
    '/denied/open: 1',
    '/denied/value: «no permission to read»',
  ]);
});

it('counts what exceeds the limit, and its links lead to every znode', async () => {
  for (const folder of ['a', 'b', 'c/deep']) {
    await kazoo.create(`/large/${folder}`, '', PARENTS);
    await kazoo.createMany(`/large/${folder}/n`, 12, 1);
  }

  const first = await show('/large', { limit: 8 });
  expect(first.notes().slice(1)).toEqual([
    '# Znodes listed: 8. Missing: 33. The lines that start with # lead to them.',
    '# Show the remaining children of /large/a (8)',
    '# Show the children of /large/b (12)',
    '# Show the children of /large/c (1)',
  ]);

  const reached = new Set<string>();
  const pages = new Map([['/large 0', first]]);
  for (const page of pages.values()) {
    for (const { link } of page.format().lines) {
      if (link?.action.kind === 'open') reached.add(link.action.path);
      if (link?.action.kind !== 'list') continue;

      const { top, skip } = link.action.subtree;
      const key = `${top} ${skip}`;
      if (!pages.has(key)) pages.set(key, await show(top, { limit: 8, skip }));
    }
  }

  expect(reached).toEqual(new Set((await readWithKazoo('/large')).keys()));
});

it('reads 500 values in a few round trips, and a change in a few requests', async () => {
  await kazoo.create('/far');
  await kazoo.createMany('/far/n', 500, 10);
  const link = await startDistantLink(server, 80);
  onTestFinished(() => link.stop());
  const { body } = await show('/far', { connectString: link.connectString });
  expect(body()).toHaveLength(501);
  // That is 1.3 of the two seconds that opening may take.
  expect(link.take().trips).toBeLessThanOrEqual(16);

  await kazoo.set('/far/n000007', 'new');
  await expect.poll(body, PATIENCE).toContain('/far/n000007: new');
  expect(link.take().requests).toBeLessThanOrEqual(4);
});

it('requests the next values without waiting for the first ones to be decoded', async () => {
  await kazoo.create('/many');
  await kazoo.createMany('/many/n', 500, 10);
  const counter = await countRoundTrips(server);
  onTestFinished(() => counter.stop());
  await show('/many', { connectString: counter.connectString });
  // The ACLs are read in two batches, whose replies may arrive in parts.
  const trips = counter.take().filter((operations) => operations.includes('getACL'));
  expect(trips.length).toBeLessThanOrEqual(4);
});

it('shows a URL’s name decoded, and a text from Windows without escapes', async () => {
  await kazoo.create(`/plain/${encodeURIComponent('dubbo://10.0.0.35:20880/a?b=1')}`, '', PARENTS);
  await kazoo.create('/plain/windows', 'a=1\r\nb=2\r\n');
  expect((await show('/plain', { disclosure: 'all' })).body()).toEqual([
    '/plain:',
    '/plain/dubbo://10.0.0.35:20880/a?b=1:',
    '/plain/windows: «CRLF line breaks»',
    '    a=1',
    '    b=2↵',
  ]);
});
