/** Imports folders that hold files we skip on purpose, and checks the server with kazoo. */

import { spawnSync } from 'node:child_process';
import { readdir, symlink } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { HOSTILE_REPOSITORY } from '../../fixtures/hostileRepository';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { ON_POSIX } from '../../tools/vitest/posix';
import { useTemporaryFolder } from '../../unit/services/znodes/subtree/savedTrees';
import { emptyServer } from '../emptyServer';
import { zkwInProcess } from '../zkwProcess';

const { at, write } = useTemporaryFolder();
const MIRROR = ['--overwrite', '--delete', '--force'];

let address: string;
let kazoo: Kazoo;

beforeAll(async () => {
  address = (await emptyServer()).connectString;
  kazoo = await startKazoo(address);
});
afterAll(() => kazoo.close());

const run = (command: string, top: string, ...flags: string[]) =>
  zkwInProcess([command, at('conf'), address, top, ...flags]);
const readText = async (path: string) => String((await kazoo.get(path)).data);

it('uploads an edit, and says nothing about hidden files', async () => {
  for (const name of ['synonyms.txt', '.DS_Store', '.idea/a.xml']) {
    await write(`conf/${name}`, 'old');
  }

  expect(await run('import', '/edited')).toMatchObject({ code: 0 });
  expect(await run('diff', '/edited')).toMatchObject({ code: 0, stdout: '' });
  await write('conf/synonyms.txt', 'new');
  expect(await run('import', '/edited', '--overwrite')).toMatchObject({
    code: 0,
    stdout: '~\t/edited/synonyms.txt\n',
  });
  expect(await readText('/edited/synonyms.txt')).toBe('new');
  expect(await kazoo.children('/edited')).toEqual(['synonyms.txt']);
});

it.each(['plain', 'exported'])('keeps the znodes of hidden files (%s folder)', async (kind) => {
  const top = `/${kind}`;
  await kazoo.create(`${top}/lang/en`, 'same', { makepath: true });
  if (kind === 'exported') await exportFolder(top);
  for (const name of ['lang/en', 'lang/.keep', '.system', '.git/HEAD']) {
    await write(`conf/${name}`, 'same');
  }

  const kept = ['lang/.keep', '.system', '.system/a/b', '.git/HEAD', '.git/other'];
  for (const name of [...kept, '.system2', 'stale']) {
    await kazoo.create(`${top}/${name}`, 'live', { makepath: true });
  }

  const result = await run('import', top, ...MIRROR);
  expect((await kazoo.children(top)).toSorted()).toEqual(['.git', '.system', 'lang']);
  for (const name of kept) expect(await readText(`${top}/${name}`), name).toBe('live');
  expect(result).toMatchObject({ code: 0 });
  expect(await run('diff', top)).toMatchObject({ code: 0, stdout: '' });
  const reversed = await zkwInProcess(['diff', address, top, at('conf')]);
  expect(reversed).toMatchObject({ code: 0, stdout: '' });
});

it('imports an escaped name beside the hidden file of that name', async () => {
  await write('conf/.env', 'hidden');
  await write('conf/%2eenv', 'meant');
  expect(await run('import', '/escaped')).toMatchObject({ code: 0 });
  expect(await readText('/escaped/.env')).toBe('meant');
});

it(
  'names links without listing them as differences, and keeps their znodes',
  ON_POSIX,
  async () => {
    await write('conf/a', 'a');
    for (const name of ['new', 'old']) await symlink(at('conf/a'), at(`conf/${name}`));
    await kazoo.create('/links/old/child', 'live', { makepath: true });
    for (const flags of [MIRROR, ['--keep-existing']]) {
      const { code, stderr } = await run('import', '/links', ...flags);
      expect(code).toBe(1);
      expect(stderr).toContain('/links/new');
    }

    expect(await readText('/links/old/child')).toBe('live');
    expect(await run('diff', '/links')).toMatchObject({ code: 3, stdout: '' });
  },
);

it('exports no Git repository, at any depth or in any spelling, and imports it exactly', async () => {
  const heads = { '': 'HEAD', '/a/b': 'HEAD', '/lower': 'head', '/invisible': 'HE\u200cAD' };
  const { HEAD, ...others } = HOSTILE_REPOSITORY;
  for (const [folder, head] of Object.entries(heads)) {
    for (const [name, value] of Object.entries({ ...others, [head]: HEAD })) {
      await kazoo.create(`/tenant${folder}/${name}`, value, { makepath: true });
    }
  }

  await exportFolder('/tenant');

  for (const folder of Object.keys(heads)) {
    spawnSync('git', ['status'], { cwd: at(`conf${folder}`) });
  }

  const files = await readdir(at('conf'), { recursive: true });
  // Some disks ignore case and invisible characters.
  expect(files.filter((file) => /MARKER|(^|[\\/])he\u200c?ad$/i.test(file))).toEqual([]);

  expect(await run('import', '/imported')).toMatchObject({ code: 0 });
  for (const [folder, head] of Object.entries(heads)) {
    expect(await readText(`/imported${folder}/${head}`)).toBe(HEAD);
  }

  const diff = await zkwInProcess(['diff', address, '/tenant', address, '/imported']);
  expect(diff).toMatchObject({ code: 0, stdout: '' });
});

async function exportFolder(top: string): Promise<void> {
  const result = await zkwInProcess(['export', address, top, '--output', `${at('conf')}/`]);
  expect(result).toMatchObject({ code: 0 });
}
