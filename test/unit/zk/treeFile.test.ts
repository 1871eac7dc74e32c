import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { OPEN_ACL, type AclEntry } from '../../../src/domain/znode/acl';
import { compareInTree } from '../../../src/domain/znode/names';
import { parsePath, ROOT, type ZPath } from '../../../src/domain/znode/path';
import { NULL_DATA } from '../../../src/zk/engine/nullData';
import type { TreeZnode } from '../../../src/zk/tree/difference';
import { writeWhole } from '../../../src/zk/tree/exportTree';
import { formatTree, parseTree } from '../../../src/zk/tree/treeFile';
import { effort } from '../../tools/long';
import { anyCharacter } from '../anyCharacter';

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
const ANN = { scheme: 'digest', id: 'ann:bHmvZ0nfbwBGOkLDbEg3Lv+2xlE=', permissions: 31 };

const znode = (
  path: string,
  data: string | Uint8Array,
  acl: readonly AclEntry[] = [],
): TreeZnode => ({
  path: path as ZPath,
  data: typeof data === 'string' ? bytes(data) : data,
  acl: acl.length > 0 ? acl : OPEN_ACL,
  isEphemeral: false,
  stat: undefined,
});

async function* stream<T>(items: readonly T[]): AsyncGenerator<T> {
  for (const item of items) yield await Promise.resolve(item);
}

async function write(znodes: readonly TreeZnode[], digestIds = true): Promise<string> {
  let text = '';
  const options = { title: ['Znodes of /app'], digestIds, end: () => [] };
  for await (const piece of formatTree(stream(znodes), options)) text += piece;
  return text;
}

async function read(text: string, step = text.length + 1): Promise<TreeZnode[]> {
  const chunks = Array.from({ length: Math.ceil(text.length / step) }, (_, i) =>
    text.slice(i * step, (i + 1) * step),
  );
  const found: TreeZnode[] = [];
  for await (const one of parseTree(() => stream(chunks))) found.push(one);
  return found;
}

describe('a subtree as a file', () => {
  it('reads well: text as text, bytes as such, null and empty, lists that are not those above', async () => {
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
# Znodes of /app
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

  it('is what its schema describes', async () => {
    const schema = JSON.parse(readFileSync('media/znodes.schema.json', 'utf8')) as object;
    const isRight = new Ajv({ allowUnionTypes: true }).compile(schema);
    const text = await write([znode('/', NULL_DATA), znode('/a', 'x', [ANN]), znode('/b', '1')]);
    expect(isRight(load(text)), text).toBe(true);
    expect(isRight({ b: '1' })).toBe(false);
    expect(isRight({ '/b': { text: '1' } })).toBe(false);
  });

  it('tells no digests unless asked, and takes such a list for an unknown one', async () => {
    const text = await write([znode('/', 's', [ANN]), znode('/a', 'a', [ANN])], false);
    expect(text).toContain('digest:ann:x:cdrwa');
    expect(text).not.toContain('bHmv');
    expect((await read(text)).map(({ acl }) => acl)).toEqual([undefined, undefined]);
  });

  it('comes back as it was, whatever it holds', async () => {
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
        const back = await read(await write(all), step);
        expect(back.map((one) => [one.path, one.acl])).toEqual(
          all.map((one) => [one.path, one.acl]),
        );
        for (const [index, one] of back.entries()) {
          expect(one.data === NULL_DATA).toBe(all[index]?.data === NULL_DATA);
          expect([...(one.data ?? [])]).toEqual([...(all[index]?.data ?? [])]);
        }
      },
    );
    await fc.assert(property, { numRuns: effort(20, 5_000) });
  });

  it('goes on after a text that ends with empty lines', async () => {
    const live = { ...znode('/b', ''), isEphemeral: true };
    const found = await read(await write([znode('/a', 'x\n\n\n'), live, znode('/c', 'y')]));
    expect(found.map(({ data }) => String(Buffer.from(data ?? [])))).toEqual(['x\n\n\n', 'y']);
  });

  it('leaves nothing behind where it could not be written to its end', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'export-'));
    async function* broken(): AsyncGenerator<string> {
      yield '/a: 1\n';
      await Promise.reject(new Error('connection lost'));
    }
    await expect(writeWhole(join(folder, 'a.yaml'), broken())).rejects.toThrow('connection lost');
    expect(readdirSync(folder)).toEqual([]);
    rmSync(folder, { recursive: true });
  });

  it('may be written by hand: in any order, without lists', async () => {
    const found = await read('/b: 2\n\n# why\n/a:\n  data: 1\n"/a/c": true\n');
    expect(
      found.map(({ path, data, acl }) => [path, String(Buffer.from(data ?? [])), acl]),
    ).toEqual([
      ['/a', '1', undefined],
      ['/a/c', 'true', undefined],
      ['/b', '2', undefined],
    ]);
  });

  it.each([
    ['/a: 1\nb: 2\n', 'line 2: “b” is not a path such as /a/b'],
    ['/a: 1\n/b/: 2\n', 'line 2: “/b/” is not a path such as /a/b'],
    ['/a: 1\n/b: [1]\n', 'line 2: the data of /b must be text, !!binary, or null'],
    ['/a: 1\n/b: "x\n', 'line 3: '],
    ['/a: 1\n/b:\n  data: 1\n  acl: [ann]\n', 'line 2: the ACL of /b must be'],
    ['/a: 1\n/b: 1\n/a: 2\n', '/a'],
    ['just text', 'line 1: '],
  ])('%j is refused, with the line', async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });
});
