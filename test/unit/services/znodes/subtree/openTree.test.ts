import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, stat, symlink, truncate, writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { writeFileAtomically } from '../../../../../src/services/files/privateFile';
import { openTree } from '../../../../../src/services/znodes/subtree/openTree';
import { isLong } from '../../../../tools/vitest/long';
import { ON_POSIX } from '../../../../tools/vitest/posix';
import { readSaved, stream, useTemporaryFolder } from './savedTrees';

const { at, write } = useTemporaryFolder();

const EXPORT = `\
# Znodes of Prod /app
# Read sequentially starting at zxid 0x1f; this is not a snapshot.
/: 'a: b'
/backup: |
  # Read up to zxid 0x2.
# unreadable: /closed
# next sequence number 8: /log
/log: 日本
/timeout: timeout=30000
# Read up to zxid 0x2a.
`;
const ZNODES = [
  '/=a: b',
  '/backup=# Read up to zxid 0x2.\n',
  '/closed=? closed',
  `/log=${Buffer.from('日本').toString('latin1')} 8`,
  '/timeout=timeout=30000',
];
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

describe('opening a file', () => {
  it.each([
    ['UTF-8', Buffer.from(EXPORT), 1],
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${EXPORT}`), 1],
    ['CRLF', Buffer.from(EXPORT.replaceAll('\n', '\r\n')), 2],
    ['UTF-16 LE', utf16(`\ufeff${EXPORT}`), 2],
    ['UTF-16 BE', utf16(`\ufeff${EXPORT}`).swap16(), 2],
    ['UTF-16 without a byte order mark', utf16(EXPORT), 2],
    ['gzip', gzipSync(EXPORT), 0],
  ])('reads an export in %s, and rejects it if truncated', async (_, content, slack) => {
    const file = await write('a.yaml', content);
    expect(await readSaved(file)).toEqual(ZNODES);
    expect((await openTree(file)).isComplete).toBe(true);
    // Only the final line break may be missing.
    const end = content.length - slack;
    for (let length = end - 1; length >= 0; length--) {
      // The marks are at both ends. An odd step also cuts UTF-16 between and within characters.
      if (!isLong && length > 8 && length < end - 30 && length % 7 !== 0) continue;
      // Rewriting the file instead would make ext4 flush it to disk each time.
      await truncate(file, length);
      const refusal = length < 4 ? file : /truncated|no znodes/;
      await expect(openTree(file), `${length} bytes`).rejects.toThrow(refusal);
    }
  });

  it('keeps the first entry after a byte order mark', async () => {
    const file = await write('a.yaml', '\ufeff/host: db1\n/port: "5432"\n');
    expect(await readSaved(file)).toEqual(['/=?', '/host=db1', '/port=5432']);
    expect((await openTree(file)).isComplete).toBe(false);
  });

  it.each([
    ['nothing', '', 'contains no znodes'],
    ['comments', '# to do\n\n', 'contains no znodes'],
    ['an empty list', '[]', 'contains no znodes'],
    ['an empty mapping', '{}', 'contains no znodes'],
    ['an empty document', '---\n', 'contains no znodes'],
    ['the header of zkui', '#App Config Dashboard (ACD) dump\n', 'contains no znodes'],
    ['two exports', EXPORT + EXPORT, 'Another export starts near line 12'],
    ['an export after a truncated one', EXPORT.slice(0, 95) + EXPORT, 'Another export starts'],
    ['a truncated export after a whole one', `${EXPORT}# Znodes of Prod /b\n`, 'truncated'],
    ['an entry after the closing line', `${EXPORT}/z: 1\n`, 'Line 11 comes after'],
    ['Latin-1', Buffer.from('/a: 1\n/b: café\n', 'latin1'), 'Line 2 is not valid UTF-8'],
    ['zkui in Latin-1', Buffer.from('/a=b=café\n', 'latin1'), 'Line 1 is not valid UTF-8'],
    ['a lone surrogate', utf16('\ufeff/a: \ud800x\n'), 'not valid UTF-16'],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x2f, 0, 0, 0]), 'UTF-32'],
    ['a late duplicate', '/b: 1\n/a: 1\n# ephemeral: /b\n', '/b appears twice'],
  ])('rejects a file that contains %s', async (_, content, message) => {
    const file = await write('a.yaml', content);
    const opened = openTree(file);
    await expect(opened).rejects.toThrow(`${file}: `);
    await expect(opened).rejects.toThrow(message);
  });

  it('checks a pipe too, although it can be read only once', ON_POSIX, async () => {
    const pipe = at('pipe');
    execFileSync('mkfifo', [pipe]);
    const read = async (text: string) =>
      (await Promise.all([readSaved(pipe), writeFile(pipe, text)]))[0];
    expect(await read(EXPORT)).toEqual(ZNODES);
    await expect(read(EXPORT.slice(0, -28))).rejects.toThrow('truncated');
    await expect(read('')).rejects.toThrow('contains no znodes');
  });

  it.each([
    ['truncated', EXPORT.slice(0, -28)],
    ['emptied', ''],
    ['edited', EXPORT.replace('30000', '40000')],
  ])('rejects a file that was %s after it was checked', async (_, text) => {
    const saved = await openTree(await write('a.yaml', EXPORT));
    await write('a.yaml', text);
    await expect(Readable.from(saved.znodes()).toArray()).rejects.toThrow('changed after it was');
  });
});

describe('writing a file', () => {
  it('creates a private file and does not follow symlinks', ON_POSIX, async () => {
    const outside = await write('outside', 'mine');
    await symlink(outside, at('out.yaml.part'));
    await writeFileAtomically(at('out.yaml'), stream([EXPORT]));
    expect((await stat(at('out.yaml'))).mode & 0o777).toBe(0o600);
    await symlink(outside, at('link.yaml'));
    await expect(writeFileAtomically(at('link.yaml'), stream([EXPORT]))).rejects.toThrow('a link');
    expect(await readFile(outside, 'utf8')).toBe('mine');
  });

  it('leaves nothing behind if the export fails', async () => {
    async function* broken(): AsyncGenerator<string> {
      yield '/a: 1\n';
      await Promise.reject(new Error('connection lost'));
    }

    await mkdir(at('out'));
    await expect(writeFileAtomically(at('out/a.yaml'), broken())).rejects.toThrow(
      'connection lost',
    );
    expect(await readdir(at('out'))).toEqual([]);
  });
});
