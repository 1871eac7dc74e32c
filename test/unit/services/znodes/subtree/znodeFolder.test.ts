import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, rename, rm, stat, symlink } from 'node:fs/promises';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatAcl } from '../../../../../src/domain/znodes/aclText';
import { sortNames } from '../../../../../src/domain/znodes/names';
import { parsePath } from '../../../../../src/domain/znodes/path';
import { skippedZnode } from '../../../../../src/services/znodes/subtree/ancestors';
import type { TreeZnode } from '../../../../../src/services/znodes/subtree/difference';
import { openTree } from '../../../../../src/services/znodes/subtree/openTree';
import { writeFolder } from '../../../../../src/services/znodes/subtree/znodeFolder';
import { NULL_DATA } from '../../../../../src/zk/wire/nullData';
import { effort } from '../../../../tools/vitest/long';
import { isPosix, ON_POSIX } from '../../../../tools/vitest/posix';
import { anyCharacter } from '../../../anyCharacter';
import { ANN, OPEN, readSaved, stream, summarize, useTemporaryFolder, znode } from './savedTrees';

const { at, write } = useTemporaryFolder();
const skipped = (path: string, isEphemeral = false) =>
  skippedZnode(znode(path, '').path, isEphemeral);

const PRIVATE = formatAcl([ANN]);
const TREE: TreeZnode[] = [
  znode('/', NULL_DATA),
  znode('/empty', ''),
  { ...znode('/locks', NULL_DATA), nextSequence: 8 },
  skipped('/locks/a', true),
  znode('/null', NULL_DATA),
  znode('/secret', 's', [ANN]),
  skipped('/secret/closed'),
  znode('/secret/db', 'd', [ANN]),
  znode('/secret/db/password', 'p', [ANN]),
];

describe('a folder export', () => {
  it('keeps ACLs, null values, counters and skipped znodes, in private files', async () => {
    await writeFolder(at('out'), stream(TREE));
    expect(await readSaved(at('out'))).toEqual(TREE.map(summarize));
    expect((await openTree(at('out'))).isComplete).toBe(true);
    if (process.platform === 'win32') return; // no permission bits
    for (const name of ['', ...(await readdir(at('out'), { recursive: true }))]) {
      expect((await stat(at(`out/${name}`))).mode & 0o077, name).toBe(0);
    }
  });

  it('reflects files that were added, edited or removed by hand', async () => {
    await writeFolder(at('out'), stream(TREE));
    await rm(at('out/empty'));
    await rm(at('out/locks'), { recursive: true }); // as Git does with empty folders
    await rm(at('out/secret/db'), { recursive: true });
    await write('out/.gitattributes', '* -text');
    await write('out/null', 'now set');
    await write('out/secret/new/key', 'k');
    expect(await readSaved(at('out'))).toEqual([
      `/=null ${OPEN}`,
      `/locks=null ${OPEN} 8`,
      '/locks/a=? ephemeral',
      `/null=now set ${OPEN}`,
      `/secret=s ${PRIVATE}`,
      '/secret/closed=? closed',
      `/secret/new=? ${PRIVATE}`,
      `/secret/new/key=k ${PRIVATE}`,
    ]);
  });

  it('applies its manifest when a subfolder or a parent folder is imported', async () => {
    await writeFolder(at('all/out'), stream(TREE));
    expect(await readSaved(at('all/out/secret'))).toEqual([
      `/=s ${PRIVATE}`,
      '/closed=? closed',
      `/db=d ${PRIVATE}`,
      `/db/password=p ${PRIVATE}`,
    ]);
    expect(await readSaved(at('all'))).toContain(`/out/secret/db/password=p ${PRIVATE}`);
  });

  it('is refused while its manifest is unfinished', async () => {
    await writeFolder(at('out'), stream(TREE));
    const manifest = await readFile(at('out/.zkw-export.json'), 'utf8');
    for (let length = 0; length < manifest.length - 1; length += effort(23, 1)) {
      await write('out/.zkw-export.json', manifest.slice(0, length));
      await expect(openTree(at('out'))).rejects.toThrow('The export is incomplete');
    }
  });

  it.each(['new', 'empty'])('leaves nothing behind in a %s folder if it fails', async (kind) => {
    if (kind === 'empty') await mkdir(at('out'));
    async function* broken(): AsyncGenerator<TreeZnode> {
      yield* TREE;
      // Check the state that a crash at this point would leave behind.
      const [partial = ''] = await readdir(at(''));
      await expect(openTree(at(partial))).rejects.toThrow('The export is incomplete');
      throw new Error('connection lost');
    }

    await expect(writeFolder(at('out'), broken())).rejects.toThrow('connection lost');
    // This exceeds PATH_MAX. Windows can store it.
    if (isPosix) {
      const level = `/${'x'.repeat(200)}`;
      const deep = Array.from({ length: 30 }, (_, i) => znode(level.repeat(i) || '/', ''));
      await expect(writeFolder(at('out'), stream(deep))).rejects.toThrow('Export to a YAML file');
    }

    expect(await readdir(at(''), { recursive: true })).toEqual(kind === 'empty' ? ['out'] : []);
  });

  it('requires a new or empty folder and does not follow symlinks', async () => {
    await mkdir(at('outside'));
    await mkdir(at('used'));
    await symlink(at('outside'), at('used/secret'));
    await symlink(at('outside'), at('link'));
    for (const name of ['used', 'link/']) {
      await expect(writeFolder(at(name), stream(TREE))).rejects.toThrow('not an empty folder');
    }

    expect(await readdir(at('outside'))).toEqual([]);
  });

  const AWKWARD = [
    'UPPER',
    'upper',
    'Upper',
    'upper%-1',
    '\u00e9',
    'e\u0301',
    '\u00c9',
    'ß',
    'SS',
    '한',
    'a',
    'a\u200d',
    'con',
    'CON .txt',
    'COM¹',
    'lpt³.x',
    'CONIN$',
    'conout$',
    'PROGRA~1',
    '_znode',
    '_ZNODE',
    'zknode.data',
    '.git',
    '.zkw-export.json',
    '...',
    'a.',
    'a ',
    'a:b',
    '%2f',
    '%2e%2e',
    'x'.repeat(251),
    'x'.repeat(252),
    '日'.repeat(100),
    'é'.repeat(125),
  ];

  it('round-trips any names through a case-insensitive, normalizing disk', async () => {
    const name = fc
      .string({ unit: anyCharacter, minLength: 1, maxLength: 6 })
      .filter((text) => !text.includes('/') && parsePath(`/${text}`) !== undefined);
    const property = fc.asyncProperty(fc.array(name), async (random) => {
      const names = sortNames([...new Set([...AWKWARD, ...random])]);
      const children = names.flatMap((child, i) => [
        znode(`/${child}`, String(i)),
        ...(i % 2 ? [znode(`/${child}/child`, '')] : []),
      ]);
      const tree = [znode('/', 'top'), ...children];
      await rm(at('out'), { recursive: true, force: true });
      await writeFolder(at('out'), stream(tree));
      const files = await readdir(at('out'));
      const folded = files.map((file) => file.normalize('NFD').toUpperCase().replace('\u200d', ''));
      expect(new Set(folded).size).toBe(files.length);
      expect(files.filter((file) => /^(con|com|lpt)|[. ]$|:|~1/i.test(file))).toEqual([]);
      expect(await readSaved(at('out'))).toEqual(tree.map(summarize));
      for (const file of files.filter((text) => Buffer.byteLength(text.normalize('NFD')) < 256)) {
        await rename(at(`out/${file}`), at(`out/${file.normalize('NFD')}`));
      }

      expect(await readSaved(at('out'))).toEqual(tree.map(summarize));
    });
    await fc.assert(property, { numRuns: effort(3, 200) });
  });
});

describe('a plain folder', () => {
  it('takes a folder’s value only from _znode or Solr’s zknode.data', async () => {
    await write('in/a/_znode', 'ours');
    await write('in/b/zknode.data', '{"trusted":false}');
    await write('in/c/a%20b', '\ufeffexact');
    expect(await readSaved(at('in'))).toEqual([
      '/=?',
      '/a=ours',
      '/b={"trusted":false}',
      '/c=?',
      '/c/a%20b=\xef\xbb\xbfexact',
    ]);
    expect((await openTree(at('in'))).isComplete).toBe(false);
  });

  it('reports links and special files as unknown, and ignores hidden files', ON_POSIX, async () => {
    const outside = await write('outside', 'secret');
    await write('in/.git/HEAD', '');
    await write('in/.system', 'hidden');
    await write('in/a/b', 'b');
    await symlink(outside, at('in/a/_znode'));
    await symlink(outside, at('in/link'));
    execFileSync('mkfifo', [at('in/pipe')]);
    expect(await readSaved(at('in'))).toEqual([
      '/=?',
      '/a=? closed',
      '/a/b=b',
      '/link=? closed',
      '/pipe=? closed',
    ]);
  });

  it.each([
    [[], 'contains no znodes'],
    [['.git/HEAD', '.gitkeep'], 'contains no znodes'],
    [['a\x7fb'], 'is not a valid znode name. ZooKeeper does not allow control characters'],
    [['_znode', 'zknode.data'], 'are for the same znode'],
    [['a:b', 'a%3ab'], 'are for the same znode'],
  ])('is rejected if it contains the files %j', async (files, message) => {
    await mkdir(at('in'));
    for (const file of files) await write(`in/${file}`, '');
    await expect(openTree(at('in'))).rejects.toThrow(message);
  });

  it('rejects if a file disappears after the folder was opened', async () => {
    const file = await write('in/a', '1');
    const saved = await openTree(at('in'));
    await rm(file);
    await expect(Readable.from(saved.znodes()).toArray()).rejects.toThrow('changed after it was');
  });
});
