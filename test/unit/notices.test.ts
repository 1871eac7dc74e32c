import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { formatNotices } from '../../scripts/release/notices.mjs';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'zkw-notices-')).replaceAll('\\', '/');
  return () => rmSync(root, { recursive: true });
});

/** Writes an MIT-licensed package, and returns its main file. An undefined text omits a file. */
function install(name: string, manifest = {}, files: Record<string, string | undefined> = {}) {
  const all: typeof files = {
    'package.json': JSON.stringify({ version: '1.0.0', license: 'MIT', ...manifest }),
    LICENSE: `The license of ${name}`,
    'index.js': '',
    ...files,
  };
  for (const [file, text] of Object.entries(all)) {
    const path = join(root, 'node_modules', name, file);
    mkdirSync(dirname(path), { recursive: true });
    if (text !== undefined) writeFileSync(path, text);
  }

  return `${root}/node_modules/${name}/index.js`;
}

it('has the license, notice and copyright lines of the innermost package', () => {
  install('outer');
  const files = { NOTICE: 'A notice', 'index.js': '// Copyright 2018 Ann' };
  const file = install('outer/node_modules/@s/a', { license: '(MIT OR ISC)' }, files);
  expect(formatNotices([file], [file])).toContain(
    '\n@s/a 1.0.0, (MIT OR ISC)\n  Copyright 2018 Ann\n\nThe license of outer/node_modules/@s/a\n\nA notice\n',
  );
});

it.each([
  ['a comment', {}, { 'index.js': '// node_modules/@s/b/index.js' }, '1.0.0'],
  [
    'a source map',
    {},
    {
      'index.js.map': '{"sources":["../node_modules/.pnpm/@s+b@2.0.0_c@3/node_modules/@s/b/b.js"]}',
    },
    '2.0.0',
  ],
  ['a dependency that is never imported', { dependencies: { '@s/b': '1' } }, {}, '1.0.0'],
])('finds an inlined library by %s', (_, manifest, files, version) => {
  install('@s/b');
  const file = install('a', manifest, files);
  expect(formatNotices([file], [file])).toContain(`@s/b ${version}, MIT\n\nThe license of @s/b`);
});

it('leaves out a dependency whose code was dropped', () => {
  const file = install('a', { dependencies: { b: '1' } });
  expect(formatNotices([file], [file, install('b')])).not.toContain('license of b');
});

it('accepts a choice of licenses if one of them is allowed', () => {
  const file = install('a', { license: '(BSD-3-Clause OR GPL-2.0)' });
  expect(formatNotices([file], [file])).toContain('The license of a');
});

it.each([
  [{ license: 'GPL-3.0-only' }, {}, 'GPL-3.0-only, is not allowed'],
  [{ license: '(MIT AND LGPL-2.1)' }, {}, 'is not allowed'],
  [{ license: undefined }, {}, 'a@1.0.0 is bundled, but its license is missing'],
  [{}, { LICENSE: undefined, NOTICE: 'A notice' }, 'licenses/a@1.0.0.txt'],
  [{}, { 'index.js': '//#region ../node_modules/gone/x.js' }, 'gone@unknown is bundled'],
])('fails for %j with %j', (manifest, files, message) => {
  const file = install('a', manifest, files);
  expect(() => formatNotices([file], [file])).toThrow(message);
});
