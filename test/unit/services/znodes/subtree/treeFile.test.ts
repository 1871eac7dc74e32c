import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { OPEN_ACL } from '../../../../../src/domain/znodes/acl';
import { compareInTree } from '../../../../../src/domain/znodes/names';
import { parsePath, ROOT } from '../../../../../src/domain/znodes/path';
import type { TreeZnode } from '../../../../../src/services/znodes/subtree/difference';
import { formatTree, openTreeFile } from '../../../../../src/services/znodes/subtree/treeFile';
import { NULL_DATA } from '../../../../../src/zk/wire/nullData';
import { effort } from '../../../../tools/vitest/long';
import { anyCharacter } from '../../../anyCharacter';
import { ANN, bytes, stream, summarize, znode } from './savedTrees';

async function write(znodes: readonly TreeZnode[]): Promise<string> {
  let text = '';
  for await (const piece of formatTree(stream(znodes))) text += piece;
  return text;
}

async function read(text: string, step = text.length + 1): Promise<TreeZnode[]> {
  const chunks = Array.from({ length: Math.ceil(text.length / step) }, (_, i) =>
    text.slice(i * step, (i + 1) * step),
  );
  const found: TreeZnode[] = [];
  for await (const entry of (await openTreeFile(() => stream(chunks))).znodes()) found.push(entry);
  return found;
}

describe('the YAML export format', () => {
  it.each([
    ['does not parse a file again if its entries fit in memory', 10_000, 0],
    ['parses a larger file again', 500, 1],
  ])('%s', async (_, keptBytes, expected) => {
    let passes = 0;
    const open = () => (passes++, stream(['/b: two\n/a: one\n']));
    const { znodes } = await openTreeFile(open, keptBytes);
    passes = 0;
    const paths = [];
    for await (const { path } of znodes()) paths.push(path);
    expect([paths, passes]).toEqual([['/', '/a', '/b'], expected]);
  });

  it('formats text, binary, null and empty values, and only ACLs that differ from the parent’s', async () => {
    const text = await write([
      znode('/', NULL_DATA),
      znode('/config', 'host=zk1\nport=2181\n'),
      { ...znode('/live', ''), isEphemeral: true },
      znode('/logo', Uint8Array.of(137, 80, 0, 255)),
      znode('/port', '8080'),
      znode('/secret', 's', [ANN]),
      znode('/secret/deep', '', [ANN]),
    ]);
    expect(text).toBe(`\
/:
  data: null
  acl:
    - world:anyone:cdrwa
/config: |
  host=zk1
  port=2181
# ephemeral: /live
/logo: !!binary iVAA/w==
/port: '8080'
/secret:
  data: s
  acl:
    - digest:ann:bHmvZ0nfbwBGOkLDbEg3Lv+2xlE=:cdrwa
/secret/deep: ''
`);
  });

  it('matches its JSON schema', async () => {
    const schema = JSON.parse(readFileSync('media/znodes.schema.json', 'utf8')) as object;
    const isValid = new Ajv({ allowUnionTypes: true }).compile(schema);
    const text = await write([znode('/', NULL_DATA), znode('/a', 'x', [ANN]), znode('/b', '1')]);
    expect(isValid(load(text)), text).toBe(true);
    expect(isValid({ b: '1' })).toBe(false);
    expect(isValid({ '/b': { text: '1' } })).toBe(false);
  });

  it('keeps masked ACLs as the file shows them', async () => {
    const found = await read('/:\n  data: s\n  acl: [digest:ann:x:r]\n/a: a\n');
    expect(found.map(summarize)).toEqual(['/=s digest:ann:x:r', '/a=a digest:ann:x:r']);
  });

  it('never lets a znode with an unreadable ACL inherit the one above it', async () => {
    const secret = { ...znode('/a', 'secret'), acl: undefined };
    const text = await write([znode('/', ''), secret, znode('/a/b', 'b')]);
    expect(text).not.toContain('secret');
    expect((await read(text)).map(summarize).slice(1)).toEqual([
      '/a=? closed',
      '/a/b=b world:anyone:cdrwa',
    ]);
  });

  it.each(['a ', ' a', 'a\u2028b', 'a\u2029/x: 1', '\ufeff', 'a\u00a0', '"a"', 'a\\n', 'a: #b'])(
    'keeps the path of the skipped znode %j exactly, even if an editor trims lines',
    async (name) => {
      const path = `/${name}`;
      for (const isEphemeral of [false, true]) {
        const text = await write([{ ...znode(path, ''), data: undefined, isEphemeral }]);
        const found = await read(text.replace(/\s*\n/g, '\r\n'), 1);
        expect(found.at(-1)).toMatchObject({ path, isEphemeral, isClosed: !isEphemeral });
      }
    },
  );

  it('rejects an oversized entry without parsing it', async () => {
    await expect(read(`/a: [${'\n'.repeat(5 << 20)}`, 1 << 16)).rejects.toThrow(
      'entry is too long',
    );
  });

  it('rejects alias bombs before expanding them', async () => {
    const levels = Array.from({ length: 12 }, (_, i) => `&a${i + 1} [${`*a${i},`.repeat(9)}]`);
    const nested = `/a:\n  data: 1\n  acl: [&a0 [x], ${levels.join(', ')}]\n`;
    await expect(read(nested)).rejects.toThrow('line 1: the ACL of /a must be');
    const list = `/:\n  data: 1\n  acl: &l [&e "ip:1:r", ${'*e,'.repeat(20_000)}]\n`;
    const users = Array.from({ length: 5_000 }, (_, i) => `/${i}: {data: 1, acl: *l}\n`);
    await expect(read(list + users.join(''))).rejects.toThrow('aliases expand to too much data');
    const modest = '/a: {data: 1, acl: &l [ip:10.0.0.1:r]}\n/b: {data: 2, acl: *l}\n';
    expect((await read(modest)).map(summarize)).toContain('/b=2 ip:10.0.0.1:r');
  });

  it('round-trips arbitrary names, values and ACLs', async () => {
    const name = fc
      .string({ unit: anyCharacter, minLength: 1, maxLength: 12 })
      .filter((text) => !text.includes('/') && parsePath(`/${text}`) !== undefined);
    const data = fc.oneof(
      fc.string({ unit: anyCharacter }).map(bytes),
      fc
        .string({ unit: fc.constantFrom('a', ' ', '\n', '#', ':', '\t', "'", '-', '\r') })
        .map(bytes),
      fc.uint8Array({ maxLength: 40 }),
      fc.constantFrom(
        NULL_DATA,
        ...['~', 'null', 'true', '1e3', '!!binary x', '|', '---'].map(bytes),
      ),
    );
    const acl = fc.constantFrom(
      [...OPEN_ACL],
      [ANN],
      [ANN, { ...ANN, id: 'b: c,#d', scheme: 'x509' }],
    );
    const tree = fc.uniqueArray(
      fc.tuple(fc.array(name, { minLength: 1, maxLength: 3 }), data, acl),
      {
        selector: ([names]) => names.join('/'),
      },
    );
    const property = fc.asyncProperty(
      tree,
      fc.integer({ min: 1, max: 50 }),
      async (found, step) => {
        const znodes = found
          .map(([names, value, list]) => znode(`/${names.join('/')}`, value, list))
          .sort((a, b) => compareInTree(a.path, b.path));
        const all = [znode(ROOT, 'top'), ...znodes];
        const back = (await read(await write(all), step)).filter((entry) => entry.data);
        expect(back.map((entry) => [entry.path, entry.acl])).toEqual(
          all.map((entry) => [entry.path, entry.acl]),
        );
        for (const [index, entry] of back.entries()) {
          expect(entry.data === NULL_DATA).toBe(all[index]?.data === NULL_DATA);
          expect([...(entry.data ?? [])]).toEqual([...(all[index]?.data ?? [])]);
        }
      },
    );
    await fc.assert(property, { numRuns: effort(20, 5_000) });
  });

  it('keeps parsing after a value with trailing blank lines', async () => {
    const live = { ...znode('/b', ''), isEphemeral: true };
    const found = await read(await write([znode('/a', 'x\n\n\n'), live, znode('/c', 'y')]));
    expect(found.flatMap(({ data }) => (data ? String(Buffer.from(data)) : []))).toEqual([
      'x\n\n\n',
      'y',
    ]);
  });

  it('reads a handwritten file in any order and without ACLs', async () => {
    const found = await read('/b: 2\n\n# why\n/a:\n  data: 1\n"/a/c": true\n');
    expect(found.map(summarize)).toEqual(['/=?', '/a=1', '/a/c=true', '/b=2']);
  });

  it.each([
    ['/a: 1\nb: 2\n', 'line 2: “b” is not a valid path. A path must start with /.'],
    ['/a: 1\n/b/: 2\n', 'line 2: “/b/” is not a valid path. A name or path cannot end with /.'],
    ['/a: 1\n/b: [1]\n', 'line 2: the data of /b must be text, !!binary, or null'],
    ['/a: 1\n/b: "x\n', 'line 3: '],
    ['/a: 1\n/b:\n  data: 1\n  acl: [ann]\n', 'line 2: the ACL of /b must be'],
    ['/a: 1\n/b: 1\n/a: 2\n', 'line 3: duplicated'],
    ['/a:\n  data: 1\n  acls: []\n', 'line 1: /a has the unknown field “acls”'],
    ['/a: 1\n# unreadable: /b/\n', 'line 2: “/b/” is not a valid path'],
    ['just text', 'line 1: '],
  ])('rejects %j and reports the line number', async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });
});
