import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { adler32 } from '../../../src/dataFolder/adler32';
import { FolderProblems } from '../../../src/dataFolder/findings';
import { HistoryReplayer } from '../../../src/dataFolder/historyReplayer';
import { Recording } from '../../../src/dataFolder/recording';
import { JuteWriter } from '../../../src/zk/wire/juteWriter';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { inTurns, record, wallMs } from '../measure';

const ZKW = join(import.meta.dirname, '../../../dist/cli.js');
const FOLDERS = 300;
const ZNODES = FOLDERS * 1_000;
const BYTES = 100;
/** Higher than any zxid that a fresh server has written. */
const FIRST_ZXID = 0x1000n;
const MOVE = 10_000;

/** The snapshot is generated, because creating the znodes would take longer. */
it('opens a data folder, and seeks in its history', async () => {
  const server = await startStandalone({
    heap: '1g',
    startLimitMs: 300_000,
    // Undoes the test servers' quick start, which is slower for this much data.
    jvmFlags: ['-XX:TieredStopAtLevel=4', '-Dzookeeper.snapCount=100000000'],
  });
  onTestFinished(() => server.stop());
  await server.kill();
  writeSnapshot(join(server.dataDir, 'version-2'));
  // The server loads the generated snapshot and writes its own.
  await server.start('serving');
  const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 10 });
  await kazoo.createMany('/folder0/later', MOVE, BYTES);
  await kazoo.close();
  await server.kill();

  const folders = [server.dataDir];
  const { last } = (await Recording.open(folders, new FolderProblems(() => {}))).log;
  const before = last - BigInt(MOVE);
  const past = await HistoryReplayer.open({ folders, at: { zxid: before } }, (text) =>
    expect.fail(text),
  );
  const seek = (zxid: bigint) => async () => {
    const ms = await wallMs(() => past.goTo({ zxid }));
    expect(past.recorded.position.zxid).toBe(zxid);
    return ms;
  };

  const { back } = await inTurns(3, { forward: seek(last), back: seek(before) });

  const { ours, theirs } = await inTurns(3, {
    ours: () => timeSandbox(server.dataDir),
    theirs: () => wallMs(() => server.start('serving')).finally(() => server.kill()),
  });
  const what = 'open a data folder of 300,000 znodes';
  record({ what, unit: 'ms', ours, against: 'ZooKeeper’s start', theirs, target: 1 });
  record({
    what: 'go back 10,000 transactions in it',
    unit: 'ms',
    ours: back,
    against: 'opening it again',
    theirs: ours,
    target: 0.1,
  });
});

it('restores a data folder', async () => {
  const server = await startStandalone({
    heap: '1g',
    startLimitMs: 300_000,
    jvmFlags: ['-XX:TieredStopAtLevel=4', '-Dzookeeper.snapCount=100000000'],
  });
  onTestFinished(() => server.stop());
  await server.kill();
  writeSnapshot(join(server.dataDir, 'version-2'), 200);
  await server.start('serving');
  const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 10 });
  const { mzxid } = await kazoo.set('/folder0', 'right');
  await kazoo.createMany('/folder0/later', MOVE, BYTES);
  await kazoo.close();
  await server.kill();

  const output = join(server.dataDir, '../restored');
  const restore = async (...args: string[]): Promise<Cost> => {
    await rm(output, { recursive: true, force: true });
    return measureZkw(['restore', ...args, '--data', server.dataDir, '-o', output]);
  };

  const whole = await restore('/');
  const back = await restore('/folder0', '--at', `0x${mzxid.toString(16)}`, '--allow-data-loss');
  await server.start('serving');
  const start = readCost(server.pid);
  const against = 'ZooKeeper’s start';
  for (const [what, { cpuSeconds, megabytes }] of [
    ['restore 200,000 znodes', whole],
    ['set back 10,000 writes among them', back],
  ] as const) {
    record({
      what,
      unit: 's CPU',
      ours: cpuSeconds,
      against,
      theirs: start.cpuSeconds,
      target: 1.5,
    });
    record({ what, unit: 'MB', ours: megabytes, against, theirs: start.megabytes, target: 1.5 });
  }
});

interface Cost {
  readonly cpuSeconds: number;
  /** The peak of resident memory. */
  readonly megabytes: number;
}

async function measureZkw(args: readonly string[]): Promise<Cost> {
  const atExit = 'process.on("exit", () => console.error(JSON.stringify(process.resourceUsage())))';
  const command = [`--import=data:text/javascript,${atExit}`, ZKW, ...args];
  const { stderr } = await promisify(execFile)(process.execPath, command);
  const usage = JSON.parse(stderr.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
  const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
  return { cpuSeconds, megabytes: usage.maxRSS / 1024 };
}

/** Returns what a running process has used so far. See proc(5); a tick is 10 ms. */
function readCost(pid: number): Cost {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15);
  const [, kilobytes] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return { cpuSeconds: (Number(user) + Number(system)) / 100, megabytes: Number(kilobytes) / 1024 };
}

function writeSnapshot(folder: string, folderCount = FOLDERS): void {
  const w = new JuteWriter();
  let zxid = FIRST_ZXID;
  const znode = (path: string, bytes: number): void => {
    w.string(path);
    w.bytes(Buffer.alloc(bytes, 'x'));
    w.long(-1n);
    const created = ++zxid;
    const time = BigInt(Date.now());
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
  for (let i = 0; i < folderCount; i++) {
    znode(`/folder${i}`, 0);
    for (let n = 0; n < ZNODES / FOLDERS; n++) znode(`/folder${i}/n${n}`, BYTES);
  }

  w.string('/');
  const bytes = w.take();
  w.long(BigInt(adler32(bytes, 0, bytes.length)));
  w.string('/');
  writeFileSync(join(folder, `snapshot.${zxid.toString(16)}`), Buffer.concat([bytes, w.take()]));
}

/** Returns the milliseconds until `zkw sandbox` serves the folder. */
async function timeSandbox(folder: string): Promise<number> {
  const child = spawn(process.execPath, [ZKW, 'sandbox', '--data', folder]);
  const closed = once(child, 'close');
  const ms = await wallMs(() =>
    Promise.race([once(createInterface(child.stdout), 'line'), closed]),
  );
  expect(child.exitCode).toBeNull();
  child.kill();
  await closed;
  return ms;
}
