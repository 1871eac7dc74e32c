import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../../../../src/base/logger';
import { OPEN_ACL } from '../../../../../src/domain/znodes/acl';
import type { ZPath } from '../../../../../src/domain/znodes/path';
import type {
  JournaledChange,
  BeforeImage,
  UndoWriter,
} from '../../../../../src/services/znodes/undo/journal';
import {
  UndoFiles,
  type UndoFilesOptions,
} from '../../../../../src/services/znodes/undo/undoFiles';
import { ON_POSIX } from '../../../../tools/vitest/posix';

const path = (text: string): ZPath => text as ZPath;
const HOUR_MS = 3_600_000;

function beforeImage(at: string, more: Partial<BeforeImage> = {}): BeforeImage {
  return {
    path: path(at),
    data: Buffer.from('data of ' + at),
    acl: [{ scheme: 'world', id: 'anyone', permissions: 31 }],
    mode: { kind: 'persistent' },
    stat: {
      czxid: 0x1_0000_0001n,
      mzxid: 2n,
      pzxid: -3n,
      ephemeralOwner: 0n,
      ctime: 1_700_000_000_001,
      mtime: 5,
      version: 6,
      cversion: 7,
      aversion: 8,
      dataLength: 9,
      numChildren: 10,
    },
    ...more,
  };
}

const CHANGE: JournaledChange = {
  connectionId: 'dev',
  connectionName: 'Dev',
  kind: 'delete',
  paths: [path('/a')],
};

describe('UndoFiles', () => {
  let root: string;
  let folder: string;
  let clock: number;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'undo-'));
    folder = join(root, 'undo');
    clock = 1_000 * HOUR_MS;
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const files = (options: Partial<UndoFilesOptions> = {}): UndoFiles =>
    new UndoFiles({
      folder,
      isEnabled: () => true,
      log: silentLogger,
      now: () => clock++,
      ...options,
    });

  const begin = async (store: UndoFiles, change = CHANGE): Promise<UndoWriter> => {
    const writer = await store.begin(change);
    if (!writer) throw new Error('keeps nothing');
    return writer;
  };

  const write = async (store: UndoFiles, ...znodes: BeforeImage[]): Promise<void> => {
    const writer = await begin(store);
    for (const znode of znodes) await writer.recordBefore(znode);
    await writer.commit();
  };

  const onlyFile = (): string => join(folder, readdirSync(folder)[0] ?? '');

  it('round-trips before and after images', async () => {
    const store = files();
    const znodes = [
      beforeImage('/a', { data: Uint8Array.of(0, 255, 10), acl: undefined }),
      beforeImage('/a/b', { mode: { kind: 'ephemeral', owner: -5n } }),
      beforeImage('/a/c\u202e', { mode: { kind: 'ttl', ttlMs: 77 } }),
      beforeImage('/a/d', { acl: [{ scheme: 'digest', id: 'bob:x=', permissions: 3 }] }),
      beforeImage('/a/e', { mode: { kind: 'container' }, data: new Uint8Array() }),
    ];
    const afterImage = {
      path: path('/a/x'),
      czxid: 99n,
      ctime: 1_700_000_000_000,
      version: 3,
      acl: [...OPEN_ACL],
      checksum: 'c',
    };
    const writer = await begin(store);
    await Promise.all(znodes.map((znode) => writer.recordBefore(znode)));
    await writer.recordBefore(beforeImage('/a/retracted'));
    await writer.retract(path('/a/retracted'));
    await writer.recordAfter(afterImage);
    await writer.commit();
    const [entry] = await store.list();
    expect(entry).toMatchObject({ ...CHANGE, isOurs: true, isComplete: true });
    const record = await store.read(entry?.id ?? '');
    const plain = record?.beforeImages.map((znode) => ({
      ...znode,
      data: Uint8Array.from(znode.data),
    }));
    expect(plain).toEqual(znodes.map((z) => ({ ...z, data: Uint8Array.from(z.data) })));
    expect(record?.afterImages).toEqual([afterImage]);
  });

  it('makes the files readable only by their owner', ON_POSIX, async () => {
    await write(files(), beforeImage('/a'));
    expect(statSync(onlyFile()).mode & 0o777).toBe(0o600);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
  });

  it('resolves only after the lines are written to the file', async () => {
    const writer = await begin(files());
    await writer.recordBefore(beforeImage('/a/first'));
    const write = writer.recordBefore(beforeImage('/a/second'));
    const third = Promise.resolve().then(() => writer.recordBefore(beforeImage('/a/third')));
    await Promise.all([write, third]);
    const text = readFileSync(onlyFile(), 'utf8');
    expect(text).toContain('/a/first');
    expect(text).toContain('/a/second');
    expect(text).toContain('/a/third');
    await writer.discard();
  });

  it('keeps the recorded part of an oversized change and refuses further images', async () => {
    const store = files({ bytesPerChange: 1_000 });
    const writer = await begin(store);
    expect(await writer.recordBefore(beforeImage('/a/small'))).toBe(true);
    expect(
      await writer.recordBefore(beforeImage('/a/large', { data: new Uint8Array(1_000) })),
    ).toBe(false);
    expect(await writer.recordBefore(beforeImage('/a/next'))).toBe(false);
    await writer.commit();
    const record = await store.read((await store.list())[0]?.id ?? '');
    expect(record?.beforeImages.map((znode) => znode.path)).toEqual(['/a/small']);
  });

  it('deletes the oldest entries when the total size exceeds the limit', async () => {
    const store = files({ bytesInTotal: 4_000 });
    const names = ['/1', '/2', '/3', '/4', '/5'];
    for (const name of names) await write(store, beforeImage(name, { data: new Uint8Array(900) }));

    const kept = await store.list();
    const records = await Promise.all(kept.map(({ id }) => store.read(id)));
    expect(records.map((record) => record?.beforeImages[0]?.path)).toEqual(['/5', '/4']);
  });

  it('deletes entries older than a week, including those of earlier windows', async () => {
    await write(files(), beforeImage('/old'));
    clock += 6.9 * 24 * HOUR_MS;
    await write(files(), beforeImage('/new'));
    expect(await files().list()).toHaveLength(2);
    clock += 0.2 * 24 * HOUR_MS;
    expect(await files().list()).toHaveLength(1);
    expect(readdirSync(folder)).toHaveLength(1);
    expect(readFileSync(onlyFile(), 'utf8')).toContain('/new');
  });

  it('enforces the age and size limits when each process makes only one change', async () => {
    await write(files(), beforeImage('/old'));
    clock += 60 * 24 * HOUR_MS;
    await write(files(), beforeImage('/new'));
    expect(readdirSync(folder)).toHaveLength(1);
    const bytesInTotal = 30.5 * readFileSync(onlyFile()).length;
    for (let n = 0; n < 33; n++) await write(files({ bytesInTotal }), beforeImage('/new'));
    expect(readdirSync(folder)).toHaveLength(30);
  });

  it('writes no file if undo is disabled or the entry is discarded', async () => {
    expect(await files({ isEnabled: (id) => id !== 'dev' }).begin(CHANGE)).toBeUndefined();
    const store = files();
    const writer = await begin(store);
    await writer.recordBefore(beforeImage('/a'));
    await writer.discard();
    expect(readdirSync(folder)).toEqual([]);
  });

  it('lists another window\u2019s changes, newest first, by connection', async () => {
    const other = files();
    await write(other, beforeImage('/a'));
    await (await begin(other, { ...CHANGE, connectionId: 'prod' })).commit();
    const entries = await files().list();
    expect(entries.map(({ connectionId, isOurs }) => [connectionId, isOurs])).toEqual([
      ['prod', false],
      ['dev', false],
    ]);
    expect(await files().list('dev')).toHaveLength(1);
  });

  it('reads an interrupted entry and ignores its torn last line', async () => {
    const writer = await begin(files());
    await writer.recordBefore(beforeImage('/a'));
    appendFileSync(onlyFile(), '{"p":"/a/to');
    const store = files();
    const [entry] = await store.list();
    expect(entry?.isComplete).toBe(false);
    expect((await store.read(entry?.id ?? ''))?.beforeImages).toHaveLength(1);
    await writer.discard();
  });

  it.each([
    ['a broken line', '{"p":\n{"end":1}\n'],
    ['an impossible path', '{"p":"../etc","d":"","s":[]}\n{"end":1}\n'],
    ['a missing ACL', '{"p":"/a","d":"","a":7,"s":["1","2","3","0",1,2,3,4,5,6,7]}\n{"end":1}\n'],
    ['a missing stat', '{"p":"/a","d":""}\n{"end":1}\n'],
  ])('rejects an entry with %s', async (_, lines) => {
    const store = files();
    await write(store, beforeImage('/a'));
    appendFileSync(onlyFile(), lines);
    expect(await store.read((await store.list())[0]?.id ?? '')).toBeUndefined();
  });

  it('ignores files that it did not write', async () => {
    const store = files();
    await write(store, beforeImage('/a'));
    appendFileSync(join(folder, 'notes.txt'), 'x');
    appendFileSync(join(folder, `1-${'0'.repeat(36)}.jsonl`), 'x');
    expect(await store.list()).toHaveLength(1);
    expect(readdirSync(folder)).toContain('notes.txt');
  });

  it('returns no writer instead of throwing if the folder cannot be created', async () => {
    appendFileSync(folder, 'a file');
    expect(await files().begin(CHANGE)).toBeUndefined();
    expect(await files().list()).toEqual([]);
  });
});
