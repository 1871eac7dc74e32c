import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it } from 'vitest';
import { adler32 } from '../../src/sandbox/history/adler32';
import { FolderProblems } from '../../src/sandbox/history/findings';
import { HistoryReplayer } from '../../src/sandbox/history/historyReplayer';
import { Recording } from '../../src/sandbox/history/recording';
import { JuteWriter } from '../../src/zk/wire/juteWriter';
import { startKazoo } from '../tools/kazoo.mjs';
import { startStandalone } from '../tools/zookeeper/server.mjs';
import { printGoals } from './goals.mjs';

const ZKW = join(import.meta.dirname, '../../dist/cli.js');
const FOLDERS = 1_000;
const ZNODES = FOLDERS * 1_000;
const BYTES = 100;
/** Higher than any zxid that a fresh server has written. */
const FIRST_ZXID = 0x1000n;
const MOVE = 10_000;

/**
 * Uses a real server's data folder and times that server's restart too. The snapshot is generated,
 * because creating the znodes would take minutes.
 */
it('loads a million znodes and seeks by 10,000 transactions', async () => {
  const server = await startStandalone({
    heap: '3g',
    startLimitMs: 300_000,
    jvmFlags: ['-Dzookeeper.snapCount=100000000'],
  });
  try {
    await server.kill();
    writeSnapshot(join(server.dataDir, 'version-2'));
    // The server loads the generated snapshot and writes its own.
    await server.start('serving');
    const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 10 });
    await kazoo.createMany('/folder0/later', MOVE, BYTES);
    await kazoo.close();
    const theirs = await timed(() => server.restart());
    await server.kill();

    const ours = await load(server.dataDir);
    const folders = [server.dataDir];
    const { last } = (await Recording.open(folders, new FolderProblems(() => {}))).log;
    const before = last - BigInt(MOVE);
    const past = await HistoryReplayer.open({ folders, at: { zxid: before } }, (text) =>
      expect.fail(text),
    );
    const forward = await timed(() => past.goTo({ zxid: last }));
    expect(past.recorded.position.zxid).toBe(last);
    const back = await timed(() => past.goTo({ zxid: before }));
    expect(past.recorded.position.zxid).toBe(before);
    const measured = [
      { what: `load ${ZNODES} znodes of ${BYTES} bytes, s`, value: ours.seconds, goal: 15 },
      { what: 'peak memory, MB', value: ours.megabytes, goal: 1_000 },
      { what: 'the same load in ZooKeeper, s', value: theirs },
      { what: `seek forward ${MOVE} transactions, s`, value: forward, goal: 0.3 },
      { what: `seek back ${MOVE} transactions, s`, value: back, goal: 0.3 },
    ];
    printGoals(measured);
    expect(measured.filter(({ value, goal = Infinity }) => value > goal)).toEqual([]);
  } finally {
    await server.stop();
  }
}, 1_200_000);

function writeSnapshot(folder: string): void {
  const w = new JuteWriter();
  let zxid = FIRST_ZXID;
  const znode = (path: string, bytes: number): void => {
    w.string(path);
    w.bytes(Buffer.alloc(bytes, 'x'));
    w.long(-1n);
    const [created, time] = [++zxid, BigInt(Date.now())];
    for (const value of [created, created, time, time]) w.long(value);
    for (let i = 0; i < 3; i++) w.int(0);
    w.long(0n);
    w.long(created);
  };
  w.int(0x5a4b534e);
  w.int(2);
  w.long(-1n);
  w.int(0);
  w.int(0);
  for (const path of ['', '/zookeeper', '/zookeeper/quota', '/zookeeper/config']) znode(path, 0);
  for (let i = 0; i < FOLDERS; i++) {
    znode(`/folder${i}`, 0);
    for (let n = 0; n < ZNODES / FOLDERS; n++) znode(`/folder${i}/n${n}`, BYTES);
  }
  w.string('/');
  const bytes = w.take();
  w.long(BigInt(adler32(bytes, 0, bytes.length)));
  w.string('/');
  writeFileSync(join(folder, `snapshot.${zxid.toString(16)}`), Buffer.concat([bytes, w.take()]));
}

async function timed(action: () => unknown): Promise<number> {
  const start = performance.now();
  await action();
  return (performance.now() - start) / 1000;
}

async function load(folder: string): Promise<{ seconds: number; megabytes: number }> {
  const child = spawn(process.execPath, [ZKW, 'sandbox', '--data', folder]);
  const seconds = await timed(() => once(createInterface(child.stdout), 'line'));
  const [, peak] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8')) ?? [];
  child.kill();
  await once(child, 'close');
  return { seconds, megabytes: Number(peak) / 1024 };
}
