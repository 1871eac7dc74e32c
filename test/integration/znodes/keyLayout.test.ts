import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { emptyServer } from '../emptyServer';
import { closeAll, connected } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';
import { Editing } from './editSupport';

afterEach(closeAll);

it.each([
  ['flat', 'a.b=0', 'a.b a.c.d e.f', 'a.b=1 a.c.d=1 e.f=1'],
  ['nested', 'a a/b=0', 'a.b a.c.d e.f', 'a= a/b=1 a/c= a/c/d=1 e= e/f=1'],
  ['mixed', 'a.b a.b/c.d=0', 'a.b.c.d a.b.e.f g.h', 'a.b= a.b/c.d=1 a.b/e.f=1 g.h=1'],
  ['duplicated', 'a a/b=0 a.b=0', 'a.b', 'a= a/b=1 a.b=1'],
  ['odd', 'a a/b=0', 'a a.b a..c a.', 'a=1 a/b=1 a..c=1 a.=1'],
])(
  'imports keys into a %s layout, and then finds no difference',
  async (name, existing, keys, expected) => {
    const { connectString } = await emptyServer();
    const editing = new Editing((await connected(connectString)).client);
    onTestFinished(() => editing.dispose());
    const top = `/${name}`;
    const file = join(editing.folder, 'app.properties');
    const znodes = (list: string) => [`${top}=`, ...list.split(' ').map((at) => `${top}/${at}`)];
    await editing.create(...znodes(existing));
    await writeFile(
      file,
      keys.split(' ').map((key) => `${key}=1\n`),
    );
    const imported = await zkwInProcess(['import', file, connectString, top, '--overwrite']);
    expect(imported, imported.stderr).toMatchObject({ code: 0 });
    expect((await editing.tree(top)).sort()).toEqual(znodes(expected).sort());
    expect(await zkwInProcess(['diff', file, connectString, top])).toMatchObject({ code: 0 });
  },
);

it.each([
  ['--overwrite', 0, 'hosts[0]=c other[1]=x'],
  ['--keep-existing', 0, 'hosts[0]=a hosts[1]=b other[1]=x'],
  ['--json', 1, 'hosts[0]=a hosts[1]=b other[1]=x'],
])('imports a shorter list as one value with %s', async (flag, code, expected) => {
  const { connectString } = await emptyServer();
  const editing = new Editing((await connected(connectString)).client);
  onTestFinished(() => editing.dispose());
  const top = `/list${flag}`;
  const file = join(editing.folder, 'app.yml');
  const znodes = (list: string) => [`${top}=`, ...list.split(' ').map((at) => `${top}/${at}`)];
  await editing.create(...znodes('hosts[0]=a hosts[1]=b other[1]=x'));
  await writeFile(file, 'hosts: [c]\n');
  const imported = await zkwInProcess(['import', file, connectString, top, flag]);
  expect(imported, imported.stderr).toMatchObject({ code });
  expect((await editing.tree(top)).sort()).toEqual(znodes(expected).sort());
});
