// Writes plans into folders with files as users save them.

import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ON_POSIX } from '../../tools/vitest/posix';
import { zkwInProcess as zkw } from '../zkwProcess';

const ZOO_CFG = 'dataDir=/zk\ndataLogDir=/log\nclientPort=2181\n';

async function prepare(files: Record<string, string | Uint8Array>) {
  const root = await mkdtemp(join(tmpdir(), 'zkw-own-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const plan = join(root, 'a.zkplan.json');
  const folder = join(root, 'a.zkconfig');
  const ownLoad = { sessions: 200, writesPerSecond: 500, znodes: 200_000, dataBytes: 1000 };
  await writeFile(plan, JSON.stringify({ version: 2, ownLoad, ensemble: { voters: 1 } }));
  await mkdir(folder);
  for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), content);
  return { folder, run: (...args: string[]) => zkw(['plan', plan, ...args]) };
}

it('names each value that it can’t read, and writes nothing', async () => {
  const text = `tickTime=3000  # checked\n${ZOO_CFG}maxClientCnxns=many\n`;
  const { folder, run } = await prepare({ 'zoo.cfg': text });
  const { code, stderr } = await run('--write');
  expect(code).toBe(1);
  expect(stderr).toMatch(/line 1: tickTime=3000 +# checked is not a number\. Put the comment/);
  expect(stderr).toContain('line 5: maxClientCnxns=many is not a whole number.');
  expect(await readdir(folder)).toEqual(['zoo.cfg']);
  expect(await readFile(join(folder, 'zoo.cfg'), 'utf8')).toBe(text);
});

it.each(['utf8', 'utf16le'] as const)(
  'drops the byte order mark of a java.env in %s, so that the shell gets the heap',
  ON_POSIX,
  async (encoding) => {
    const { folder, run } = await prepare({ 'java.env': 'export ZK_SERVER_HEAP=2500\n' });
    const path = join(folder, 'java.env');
    await run('--write');
    await writeFile(path, `\ufeff${await readFile(path, 'utf8')}`, encoding);
    const checked = await run('--write', '--check');
    expect([checked.code, checked.stdout]).toEqual([1, expect.stringContaining('byte order mark')]);

    await run('--write');
    const script = '. ./java.env; echo $ZK_SERVER_HEAP';
    expect(execFileSync('bash', ['-c', script], { cwd: folder, encoding: 'utf8' })).toBe('2500\n');
    expect((await run('--write', '--check')).code).toBe(0);
  },
);

it('keeps bytes that aren’t UTF-8, and reads them as Java does', async () => {
  // A comment in Latin-1, one in GBK, one in UTF-8, and a folder in Latin-1.
  const own = Buffer.concat([
    Buffer.from('# Gr\xfc\xdfe \xa9\n# \xbc\xaf\xc8\xba\n', 'latin1'),
    Buffer.from('# 集群 🦓\n'),
  ]);
  const dataDir = Buffer.from('dataDir=/donn\xe9es\n', 'latin1');
  const { folder, run } = await prepare({ 'zoo.cfg': Buffer.concat([own, dataDir]) });
  expect((await run('--write')).code).toBe(0);

  const written = await readFile(join(folder, 'zoo.cfg'));
  expect([written.indexOf(own), written.includes(dataDir)]).toEqual([0, true]);
  expect(written.toString()).toContain('the plan’s');
  expect(await readFile(join(folder, 'a-zookeeper.service'), 'utf8')).toContain('/données');
  expect((await run('--write')).stdout).not.toMatch(/^(?:changed|edited)/m);
});

it('prints the headline of the files as they will run', async () => {
  const { run } = await prepare({ 'zoo.cfg': `${ZOO_CFG}autopurge.purgeInterval=24\n` });
  const { code, stdout } = await run('--check');
  expect(code).toBe(0);
  expect(stdout).toMatch(
    /^ +Disk space .* with snapCount=100000, autopurge\.purgeInterval=24 in zoo\.cfg\.$/m,
  );
  const { headroom } = JSON.parse((await run('--json')).stdout) as { headroom: { factor: number } };
  expect(stdout).toContain(`(${headroom.factor}× today)`);
  expect(headroom.factor).toBeLessThan(2);
});
