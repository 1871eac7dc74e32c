// Times whole processes. zkCli gets the Java command line that zkCli.sh runs, without the script's
// own startup and with logging off.

import { execFile } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { closeAll, connected, path } from '../integration/engineSupport';
import { ensureZooKeeper } from '../tools/zookeeper/install.mjs';
import { startStandalone } from '../tools/zookeeper/server.mjs';
import { createZnodes, type Znode } from './createZnodes';
import { inTurns, record, wallMs } from './measure';

const ZKW = join(import.meta.dirname, '../../dist/cli.js');
const VALUE = 'x'.repeat(100);

const { javaPath, classPathJars } = await ensureZooKeeper();
const server = await startStandalone({ heap: '1g', tickTime: 2000 });
const { client } = await connected(server.connectString);
afterAll(() => closeAll().finally(() => server.stop()));

/** Node.js reads the extra certificates at every start, which adds tens of milliseconds. */
const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
const run = (program: string, ...args: string[]) => promisify(execFile)(program, args, { env });
const zkw = (command: string, ...args: string[]) =>
  run(process.execPath, ZKW, command, server.connectString, ...args);
const JAVA = [
  '-Xmx256m',
  '-cp',
  classPathJars.join(delimiter),
  'org.apache.zookeeper.ZooKeeperMain',
];
const zkCli = (...args: string[]) =>
  run(javaPath, ...JAVA, '-server', server.connectString, ...args);

it('reads one znode', async () => {
  await createZnodes(client, [['/config', VALUE]]);
  const timeGet = (program: typeof zkw) =>
    wallMs(async () => expect((await program('get', '/config')).stdout).toContain(VALUE));
  const { ours, theirs, node } = await inTurns(15, {
    ours: () => timeGet(zkw),
    theirs: () => timeGet(zkCli),
    node: () => wallMs(() => run(process.execPath, '-e', '0')),
  });
  const get = { what: 'zkw get', unit: 'ms', ours };
  record({ ...get, against: 'zkCli get', theirs, target: 0.4 });
  record({ ...get, against: 'node -e 0', theirs: node, target: 5.3 });
});

function* subtree(): Generator<Znode> {
  yield ['/app'];
  for (let service = 0; service < 200; service++) {
    yield [`/app/service-${service}`, VALUE];
    for (let i = 1; i < 100; i++) yield [`/app/service-${service}/instance-${i}`, VALUE];
  }
}

it('deletes a subtree', async () => {
  const timeDelete = async (remove: () => Promise<unknown>): Promise<number> => {
    await createZnodes(client, subtree());
    const ms = await wallMs(remove);
    expect(await client.exists(path('/app'))).toBeUndefined();
    return ms / 1000;
  };
  const rm = ['-r', '/app', '--rate', 'unlimited'];
  const { withUndo, withoutUndo, theirs } = await inTurns(3, {
    withUndo: () => timeDelete(() => zkw('rm', ...rm)),
    withoutUndo: () => timeDelete(() => zkw('rm', ...rm, '--no-undo')),
    theirs: () => timeDelete(() => zkCli('deleteall', '/app')),
  });
  const peer = { unit: 's', against: 'zkCli deleteall', theirs, target: 1 };
  record({ ...peer, what: 'zkw rm -r, 20,000 znodes, no rate limit', ours: withUndo });
  record({ ...peer, what: 'the same with --no-undo', ours: withoutUndo });
});
