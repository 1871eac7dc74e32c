/*
 * In each round, a bulk writer changes a subtree while a rival writes to it, and a fault interrupts the
 * change. Then `zkw undo` reverts it, again next to the rival. The seed fixes the trees, the fault and the
 * rival's requests, but not how the processes interleave.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Random } from '../../../src/base/random';
import { isWithin, type ZPath } from '../../../src/domain/znodes/path';
import type { ZkClient } from '../../../src/zk/api/client';
import { OpCode } from '../../../src/zk/wire/protocol';
import { randomSeed } from '../../tools/vitest/long';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import { startProxy, type Proxy } from '../../tools/zookeeper/proxy.mjs';
import { startEnsemble, type ZkServer } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { closeAll, connected, path, until } from '../engineSupport';
import { zkwInProcess, nameChange } from '../zkwProcess';
import type { WorkerWriter } from './bulkWorker';
import { createTrees, Rival, takeSnapshot, type Snapshot } from './concurrentWritersSupport';

const ROUNDS = 50;
const SEED = randomSeed();
const ZKW = fileURLToPath(new URL('../../../dist/cli.js', import.meta.url));

type BulkWriter = 'import' | WorkerWriter;
type Request = 'multi' | 'setData' | 'setACL';

/**
 * For each writer, the request types that a fault can hit, and the minimum count of each in an
 * undisturbed run.
 */
const REQUESTS: Record<BulkWriter, Partial<Record<Request, number>>> = {
  import: { multi: 2, setData: 12, setACL: 30 },
  compare: { multi: 2, setData: 12, setACL: 30 },
  history: { multi: 2, setData: 12, setACL: 30 },
  replace: { setData: 50 },
  setAcl: { setACL: 80 },
  atomicCopy: { multi: 1 },
  batchedCopy: { multi: 2, setData: 8 },
};
const WRITERS = Object.keys(REQUESTS) as BulkWriter[];
const FAULTS = ['killWriter', 'dropRequest', 'dropReply', 'killLeader'] as const;

interface Round {
  readonly index: number;
  readonly writer: BulkWriter;
  readonly fault: (typeof FAULTS)[number];
  /** The fault hits the `nth` request of this type, counted from 1. */
  readonly request: Request;
  readonly nth: number;
}

/** The numbers of writers and faults are coprime, so every pair occurs. */
function planRounds(random: Random): Round[] {
  return Array.from({ length: ROUNDS }, (_, index) => {
    const writer = WRITERS[index % WRITERS.length] ?? 'import';
    const fault = FAULTS[index % FAULTS.length] ?? 'killWriter';
    const [request, max] = random.pick(Object.entries(REQUESTS[writer])) as [Request, number];
    return { index, writer, fault, request, nth: 1 + random.below(max) };
  });
}

let ensemble: ZkEnsemble;
let proxies: Proxy[];
/** The bulk writers connect through the proxies, and the rival directly. */
let proxied: string;
let client: ZkClient;
let folder: string;
let worker: string;
const totals: Record<string, number> = {};

function tally(name: string, count = 1): void {
  totals[name] = (totals[name] ?? 0) + count;
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'concurrent-writers-'));
  worker = join(folder, 'bulkWorker.cjs');
  await build({
    entryPoints: [fileURLToPath(new URL('bulkWorker.ts', import.meta.url))],
    outfile: worker,
    bundle: true,
    platform: 'node',
    mainFields: ['module', 'main'],
    logLevel: 'error',
  });
  ensemble = await startEnsemble(3);
  proxies = await Promise.all(ensemble.servers.map((server) => startProxy(server)));
  proxied = proxies.map(({ connectString }) => connectString).join(',');
  ({ client } = await connected(ensemble.connectString));
});

afterAll(async () => {
  console.log(`concurrent writers: ${JSON.stringify(totals)}`);
  await closeAll();
  for (const proxy of proxies) proxy.stop();
  await ensemble.stop();
  rmSync(folder, { recursive: true });
});

/**
 * Starts `zkw` or the worker, with a separate journal for each `root`.
 * @param onPlanned called once the change is planned; whatever the rival writes from then on must
 *   survive
 */
function startWriter(args: readonly string[], root: ZPath, onPlanned: () => void) {
  const env = { ...process.env, XDG_STATE_HOME: join(folder, root) };
  const child = spawn(process.execPath, args, { env });
  child.stdout.once('data', onPlanned);
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  return { child, output: once(child, 'close').then(() => stderr) };
}

async function prepareCommand(writer: BulkWriter, root: ZPath): Promise<string[]> {
  const source = `${root}/source`;
  const target = `${root}/target`;
  if (writer !== 'import') return [worker, writer, proxied, source, target];

  const file = join(folder, `${root}.yaml`);
  const exported = await zkwInProcess(['export', ensemble.connectString, source, '--output', file]);
  expect(exported.code, exported.stderr).toBe(0);
  // --force accepts that some of the source's ACLs are wider than the target's.
  return [ZKW, 'import', file, proxied, target, '--delete', '--overwrite', '--force'];
}

/** Runs while `proxy` holds the chosen request. Resolves when all servers are up again. */
async function injectFault(
  { fault, nth }: Round,
  proxy: Proxy,
  child: ChildProcess,
  leader: ZkServer,
): Promise<void> {
  switch (fault) {
    case 'killWriter':
      child.kill('SIGKILL');
      // The last request dies with the writer in half of the rounds.
      if (nth % 2 === 0) proxy.cutAll();
      return;
    case 'dropRequest':
      return proxy.cutAll();
    case 'dropReply':
      return proxy.cutAfter('client', 0);
    case 'killLeader':
      return leader.restart();
  }
}

/**
 * Runs the bulk writer until it exits. Resolves with its report and whether the fault was
 * triggered.
 */
async function change(round: Round, root: ZPath, rival: Rival, rivalStart: 'plan' | 'fault') {
  const leader = await ensemble.leader();
  let racing: Promise<void> | undefined;
  const race = (): void => void (racing ??= rival.write(50));
  const { child, output } = startWriter(await prepareCommand(round.writer, root), root, () => {
    if (rivalStart === 'plan') race();
  });
  let requests = 0;
  let recovered: Promise<void> | undefined;
  for (const proxy of proxies) {
    proxy.onRequest = ({ type }) => {
      if (type !== OpCode[round.request] || ++requests !== round.nth) return;
      recovered = injectFault(round, proxy, child, leader);
      race();
    };
  }

  const report = await output;
  for (const proxy of proxies) proxy.onRequest = () => undefined;
  await Promise.all([racing, recovered]);
  // Until a server has closed the writer's connection, it may still apply requests from it.
  await until('only the rival is connected', async () => {
    const lists = ensemble.servers.map(({ host, port }) => fourLetterWord(host, port, 'cons'));
    return (await Promise.all(lists)).join('').match(/sid=/g)?.length === 1;
  });
  return { report, isFaultReached: recovered !== undefined };
}

/** Undoes the change while the rival writes. If a conflict stops the undo, it is run again. */
async function undo(root: ZPath, rival: Rival): Promise<string> {
  const preview = startWriter([ZKW, 'undo', proxied, '--dry-run'], root, () => undefined);
  const args = [ZKW, 'undo', proxied, ...nameChange({ stderr: await preview.output })];
  let racing: Promise<void> | undefined;
  const report = await startWriter(args, root, () => void (racing = rival.write(15))).output;
  await racing;
  if (!report.includes('Stopped:')) return report;
  tally('repeated undos');
  return report + (await startWriter(args, root, () => undefined).output);
}

/**
 * Counts the bulk writer's actual writes: every difference that the rival's writes don't account
 * for.
 */
function countWrites(before: Snapshot, after: Snapshot, rival: Rival): string {
  const isKept = (at: ZPath) => before.get(at)?.stat.czxid === after.get(at)?.stat.czxid;
  const created = [...after.keys()].filter((at) => !isKept(at) && rival.count('create', at) === 0);
  const deleted = [...before.keys()].filter((at) => !isKept(at));
  const changed = [...before].filter(([at, { stat }]) => {
    const now = after.get(at)?.stat;
    if (!now || !isKept(at)) return false;
    return now.aversion > stat.aversion || now.version > stat.version + rival.count('set', at);
  });
  return `created ${created.length}, changed ${changed.length}, deleted ${deleted.length}`;
}

/** The znodes that differ from `before` although the rival neither wrote them nor needs them as parents. */
function findLeftovers(before: Snapshot, after: Snapshot, { writes }: Rival): string[] {
  const show = (snapshot: Snapshot, at: ZPath): string => {
    const znode = snapshot.get(at);
    return znode ? `"${znode.value}" ${znode.acl}` : 'absent';
  };

  const isRivals = (at: ZPath): boolean =>
    writes.some((write) => (before.has(at) ? write.path === at : isWithin(write.path, at)));
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((at) => show(before, at) !== show(after, at) && !isRivals(at))
    .map((at) => `${at} was ${show(before, at)}, is ${show(after, at)}`);
}

/** Changes a new tree, undoes the change and checks both. Resolves with whether the fault was reached. */
async function play(round: Round, rivalStart: 'plan' | 'fault'): Promise<boolean> {
  const random = new Random(SEED * ROUNDS + round.index);
  const root = path(`/round${round.index}-${rivalStart}`);
  const target = path(`${root}/target`);
  // A copy stops at the first znode that it may not overwrite.
  const paths = await createTrees(client, root, random, round.writer.endsWith('Copy'));
  const rival = new Rival(client, paths, random);
  const before = await takeSnapshot(client, target);

  const { report, isFaultReached } = await change(round, root, rival, rivalStart);
  // These writes may get exactly the version that the journal expected for a lost request.
  await rival.write(30);
  const changed = await takeSnapshot(client, target);
  const lostByChange = rival.findLost(changed);
  expect.soft(lostByChange, `lost by the change: ${report}`).toEqual([]);
  if (report.includes('no reply')) tally('reports of an unknown outcome');
  else if (!isFaultReached || round.fault !== 'killWriter') {
    const counts = /created \d+, changed \d+, deleted \d+/.exec(report)?.[0];
    expect.soft(counts, report).toBe(countWrites(before, changed, rival));
    tally('reports with checked counts');
  }

  const undoReport = await undo(root, rival);
  const undone = await takeSnapshot(client, target);
  const lostByUndo = rival.findLost(undone);
  const leftovers = findLeftovers(before, undone, rival);
  expect.soft(lostByUndo, `lost by the undo: ${undoReport}`).toEqual([]);
  expect.soft(leftovers, `not undone: ${report}${undoReport}`).toEqual([]);

  tally(isFaultReached ? round.fault : 'stopped before the fault');
  tally('rival writes', rival.writes.length);
  tally('lost', new Set([...lostByChange, ...lostByUndo]).size);
  tally('leftovers', leftovers.length);
  expect(rival.writes.length).toBeGreaterThan(10);
  return isFaultReached;
}

describe(`bulk writers racing a rival client (ZKW_SEED=${SEED})`, () => {
  for (const round of planRounds(new Random(SEED))) {
    const { index, writer, fault, request, nth } = round;
    test(`round ${index}: ${writer}, ${fault} at ${request} ${nth}`, async () => {
      // A conflict can stop a copy or deletion before the fault. In that case, retry with a later
      // rival start.
      const isFaultReached = (await play(round, 'plan')) || (await play(round, 'fault'));
      expect(isFaultReached, 'the fault was reached').toBe(true);
    });
  }
});
