/** Only a server that is provably standalone gets faster writes, and needs no `--confirm`. */

import { once } from 'node:events';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { OpCode } from '../../../src/zk/wire/protocol';
import { createZnodes } from '../../bench/createZnodes';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { longIt } from '../../tools/vitest/longIt';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { startEnsemble, startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected } from '../engineSupport';
import { startTestSandbox } from '../sandbox/sandboxSupport';
import { spawnZkw, zkwInProcess, zkwUndo } from '../zkwProcess';
import { listFolders } from './editorReads';

const CHILDREN = 1_500;

let standalone: ZkServer;
let file: string;

const zkw = (line: string) =>
  zkwInProcess(line.split(' ').map((it) => (it === 'FILE' ? file : it)));

async function run(line: string): Promise<void> {
  const { code, stderr } = await zkw(line);
  expect(code, stderr).toBe(0);
}

async function openKazoo({ connectString }: { readonly connectString: string }): Promise<Kazoo> {
  const kazoo = await startKazoo(connectString, { timeoutSeconds: 40 });
  onTestFinished(() => kazoo.close());
  return kazoo;
}

beforeAll(async () => {
  standalone = await startStandalone();
  return () => standalone.stop();
});
beforeAll(async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-standalone-'));
  file = join(folder, 'source.yaml');
  const { client } = await connected(standalone.connectString);
  await createZnodes(client, listFolders('/source', { folders: 1, children: CHILDREN }));
  await run(`export ${standalone.connectString} /source --output FILE`);
  return () => rm(folder, { recursive: true });
});
afterAll(() => closeAll());

/** Runs a change, and tells whether it let the rate limiter speed up. Whether that pays is timing. */
async function maySpeedUp(line: string): Promise<boolean> {
  let isAllowed = false;
  const spy = vi.spyOn(RateLimiter.prototype, 'speedUpWritesWhile');
  spy.mockImplementation((isStandalone) => void (isAllowed = isStandalone()));
  await run(line).finally(() => spy.mockRestore());
  return isAllowed;
}

/** Imports, and checks the pace by the server's own clock. A busy machine can only make it slower. */
async function expectUsualPace(server: ZkServer, name: string, flags = ''): Promise<void> {
  const kazoo = await openKazoo(server);
  await run(`import FILE ${name} /paced ${flags}`.trim());
  const names = await kazoo.children('/paced/t0');
  const times = await Promise.all(
    names.map(async (child) => (await kazoo.get(`/paced/t0/${child}`)).stat.ctime),
  );
  expect(times).toHaveLength(CHILDREN);
  // No child is sent before its parent exists. The first few hundred are a burst.
  const { ctime } = (await kazoo.get('/paced/t0')).stat;
  expect(Math.max(...times) - ctime).toBeGreaterThan(1_000);
}

describe('a standalone server', () => {
  it('may take an import and a deletion faster, but not a copy', async () => {
    const at = standalone.connectString;
    expect(await maySpeedUp(`import FILE ${at} /fast`)).toBe(true);
    expect(await maySpeedUp(`cp ${at} /fast ${at} /fast-copy`)).toBe(false);
    expect(await maySpeedUp(`rm -r ${at} /fast`)).toBe(true);
  });

  it.each([
    ['as production', 'prod', '--confirm prod'],
    ['with an explicit rate', 'dev', '--rate 1000'],
  ])('keeps the usual pace %s', async (_, id, flags) => {
    const server = await startStandalone();
    onTestFinished(() => server.stop());
    const { connectString } = server;
    saveConnections([{ id, connectString, production: id === 'prod', readOnly: false }]);
    await expectUsualPace(server, id, flags);
  });

  it.each([
    ['ZooKeeper', startStandalone],
    ['sandbox', startTestSandbox],
  ])('asks nothing on the first session of an empty %s', async (_, start) => {
    const server = await start();
    onTestFinished(() => server.stop());
    await run(`create ${server.connectString} /first`);
  });

  /** Reads the values and ACLs of a subtree. */
  async function readSubtree(kazoo: Kazoo, top: string): Promise<unknown[]> {
    if (!(await kazoo.exists(top))) return [];

    const { data, stat } = await kazoo.get(top);
    const names = stat.numChildren > 0 ? await kazoo.children(top) : [];
    const below = await Promise.all(names.map((name) => readSubtree(kazoo, `${top}/${name}`)));
    return [{ path: top, data: String(data), acl: await kazoo.getAcl(top) }, ...below.flat()];
  }

  async function killAndUndo(line: string): Promise<void> {
    const kazoo = await openKazoo(standalone);
    await run(`import FILE ${standalone.connectString} /killed/old`);
    onTestFinished(() => kazoo.delete('/killed', { recursive: true }));
    const before = await readSubtree(kazoo, '/killed');

    const proxy = await startProxy(standalone);
    onTestFinished(() => proxy.stop());
    const at = proxy.connectString;
    const words: Record<string, string> = { FILE: file, '@': at };
    const child = spawnZkw(
      line.split(' ').map((word) => words[word] ?? word),
      'ignore',
    );
    let transactions = 0;
    // By then, the first refunds have arrived. The frozen proxy keeps the change from finishing.
    proxy.onRequest = ({ type }) => {
      if (type !== OpCode.multi || ++transactions !== 8) return;
      queueMicrotask(() => proxy.freeze());
      child.kill('SIGKILL');
    };

    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
    proxy.cutAll();
    proxy.resume();
    const changed = Math.abs((await readSubtree(kazoo, '/killed')).length - before.length);
    expect(changed).toBeGreaterThan(100);
    expect(changed).toBeLessThan(CHILDREN);

    // The last deletes have no confirmation, so they look like another client's.
    const { code, stderr } = await zkwUndo([at, '--restore-deleted']);
    expect(code, stderr).toBe(0);
    expect(await readSubtree(kazoo, '/killed')).toEqual(before);
  }

  longIt('is restored by an undo after an import is killed partway', () =>
    killAndUndo('import FILE @ /killed/new'),
  );
  longIt('is restored by an undo after a deletion is killed partway', () =>
    killAndUndo('rm -r @ /killed/old'),
  );
});

it('an ensemble of three keeps the usual pace', async () => {
  const ensemble = await startEnsemble();
  onTestFinished(() => ensemble.stop());
  const leader = await ensemble.leader();
  await expectUsualPace(leader, leader.connectString);
  expect(await maySpeedUp(`rm -r ${leader.connectString} /paced`)).toBe(false);
});

describe('the leader of an ensemble that grew from one server', () => {
  let leader: ZkServer;
  let follower: ZkServer;

  beforeAll(async () => {
    const first = await startStandalone();
    await run(`create -p ${first.connectString} /app/a`);
    await first.kill();
    // The third server never starts, so the one with the data must win the election.
    const ensemble = await startEnsemble(2, {
      jvmFlags: [`-Djdk.net.hosts.file=${devNull}`],
      extraConfig: async (id, { dataDir }) => {
        if (id === 1) await cp(first.dataDir, String(dataDir), { recursive: true });
        return { reconfigEnabled: false, 'server.3': 'zk3.corp.example:2888:3888;2181' };
      },
    }).finally(() => first.stop());
    [leader, follower] = ensemble.servers as [ZkServer, ZkServer];
    return () => ensemble.stop();
  });

  it('lists no members, unlike its follower', async () => {
    const readConfig = async (server: ZkServer) =>
      String((await (await openKazoo(server)).get('/zookeeper/config')).data);
    expect(await leader.mode()).toBe('leader');
    expect(await readConfig(leader)).toBe('');
    expect(await readConfig(follower)).toContain('zk3.corp.example');
  });

  it('needs --confirm, like its follower', async () => {
    for (const { connectString } of [follower, leader]) {
      const { code, stderr } = await zkw(`rm -r ${connectString} /app`);
      expect(stderr).toMatch(/could be a tunnel.* add --confirm /);
      expect(code).toBe(2);
    }

    expect(await (await openKazoo(leader)).children('/app')).toEqual(['a']);
  });

  it('keeps the usual pace', async () => {
    const at = leader.connectString;
    await expectUsualPace(leader, at, `--confirm ${at}`);
    expect(await maySpeedUp(`rm -r ${at} /paced --confirm ${at}`)).toBe(false);
  });

  it('is recognized as the production ensemble that was seen through its follower', async () => {
    const { connectString } = follower;
    saveConnections([{ id: 'grown', connectString, production: true, readOnly: false }]);
    await run('ls grown /');
    const at = leader.connectString;
    const { stderr } = await zkw(`rm -r ${at} /app --confirm ${at}`);
    expect(stderr).toContain('belong to the production connection grown');
  });
});
