/** What one run of a drill hands on to the next: the user's znodes, but nothing of the program's. */

import { resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { OPEN_ACL, PERMISSIONS } from '../../../src/domain/znodes/acl';
import type { ZPath } from '../../../src/domain/znodes/path';
import type { SeedZnode } from '../../../src/sandbox/drill/seed';
import { startDrill } from '../../../src/sandbox/drill/startDrill';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';

const at = (path: string): ZPath => path as ZPath;
const text = (value: string): Buffer => Buffer.from(value);

async function startRun(seed: readonly SeedZnode[]) {
  const fail = (message: string): void => expect.fail(message);
  const sandbox = await startDrill(
    { workerFile: resolve('dist/sandbox.js'), port: 0, onProblem: fail, onEnd: fail },
    { waitMs: 60_000, ignored: [] },
  );
  await sandbox.request('seedDrill', seed);
  const user = createNodeClient({ connectString: sandbox.sideAddress });
  const program = createNodeClient({ connectString: sandbox.connectString });
  onTestFinished(async () => {
    await Promise.all([user.close(), program.close()]);
    await sandbox.stop();
  });
  await Promise.all([user.connect(), program.connect()]);
  return { user, program, readSeed: () => sandbox.request('readDrillSeed') };
}

it('starts each run from what the user wrote, before or after the program connected', async () => {
  const first = await startRun([{ path: at('/app/config'), data: text('imported') }]);
  const readOnly = OPEN_ACL.map((entry) => ({ ...entry, permissions: PERMISSIONS.read }));
  await first.user.create(at('/app/edited'), text('old'));
  await first.user.setData(at('/app/edited'), text('new'), -1);
  await first.user.create(at('/app/deleted'), text(''));
  await first.user.delete(at('/app/deleted'), -1);
  await first.user.create(at('/fixed'), text(''), { acl: readOnly });
  await first.user.create(at('/queue'), text(''));
  const item = await first.user.create(at('/queue/item-'), text(''), {
    mode: 'persistentSequential',
  });
  await first.program.setData(at('/app/config'), text('overwritten'), -1);
  await first.program.create(at('/app/state'), text(''));
  await first.program.delete(item, -1);

  const second = await startRun(await first.readSeed());
  const { user } = await startRun(await second.readSeed());
  const read = async (path: string) => Buffer.from((await user.getData(at(path))).data).toString();
  expect((await user.getChildren(at('/app'))).names.sort()).toEqual(['config', 'edited']);
  expect([await read('/app/config'), await read('/app/edited')]).toEqual(['imported', 'new']);
  expect((await user.getAcl(at('/fixed'))).acl).toEqual(readOnly);
  expect(await user.exists(item)).toBeDefined();
  const next = await user.create(at('/queue/item-'), text(''), { mode: 'persistentSequential' });
  expect(next).toBe('/queue/item-0000000001');
});
