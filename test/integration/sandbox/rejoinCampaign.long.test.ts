// Stops, crashes and rejoins three servers, and purges copies of their data folders. Each past
// state that we read from those must equal a ledger of the acknowledged writes, or be refused.
// `ZKW_SEED` repeats a run. `ZKW_RECORD=1` records `test/fixtures/dataFolders/rejoined-*`. Check
// the unit tests afterward, because they name some of those files.

import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Random } from '../../../src/base/random';
import { formatZxid } from '../../../src/domain/znodes/format';
import type { ZkClient } from '../../../src/zk/api/client';
import {
  judgeHistory,
  judgeStates,
  type LedgerEntry,
  ledgerValue,
  stateAfter,
  UNCOMMITTED,
} from '../../tools/oracles/ledger';
import { randomSeed } from '../../tools/vitest/long';
import { ensureZooKeeper, NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { QUICK_JVM } from '../../tools/zookeeper/prepare.mjs';
import { startEnsemble, type ZkServer } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { bytes, closeAll, connected, path, text, until } from '../engineSupport';

const SEED = randomSeed();
const IS_RECORDING = Boolean(process.env['ZKW_RECORD']);
/** More than the 500 transactions that a leader keeps in memory, so it has to send a snapshot. */
const MANY = 520;
const ALL = 31;
/** Everything but DELETE, which a znode without children doesn't need. */
const FEWER = 23;
const RANDOM_FAULTS = IS_RECORDING ? 0 : 3;
const RANDOM_SETS = 8;
/** About 100 of them are in the pauses. */
const MOMENTS = 130;

const run = promisify(execFile);

/** Breaks an ensemble, and records the writes that it acknowledges in between. */
class Campaign {
  readonly ledger: LedgerEntry[] = [];
  /** Copies of the folders of stopped servers, like old backups. */
  readonly backups: string[] = [];
  private copies = 0;

  constructor(
    private readonly ensemble: ZkEnsemble,
    readonly random: Random,
    private readonly folder: string,
  ) {}

  /** Returns the leader, and then its followers in random order. */
  async roles(): Promise<[ZkServer, ZkServer, ZkServer]> {
    const leader = await this.ensemble.leader(60_000);
    const [a = leader, b = leader] = this.ensemble.servers.filter((server) => server !== leader);
    return this.random.below(2) === 0 ? [leader, a, b] : [leader, b, a];
  }

  /** Makes `burst` writes at once, between some of every kind. Checks the ledger's state first. */
  async write(burst = 0): Promise<void> {
    const { client } = await connected((await this.ensemble.leader(60_000)).connectString);
    const { names } = await client.getChildren(path('/'));
    const state = stateAfter(this.ledger, this.ledger.length);
    expect(new Set(names)).toEqual(
      new Set(['zookeeper', ...[...state.keys()].map((at) => at.slice(1))]),
    );
    for (const [at, value] of state) {
      const { data } = await client.getData(path(at));
      expect(text(data), `${at} on the leader`).toBe(value.slice(0, value.indexOf(' ')));
    }

    if (!state.has('/busy')) await this.writeOne(client, '/busy');
    await this.writeSome(client);
    this.endQuiet();
    const values = Array.from({ length: burst }, (_, i) => bytes(`${this.ledger.length + i}`));
    const replies = values.map(async (data) => {
      const { mzxid } = await client.setData(path('/busy'), data, -1);
      return { zxid: formatZxid(mzxid), path: '/busy', value: ledgerValue(data, ALL) };
    });
    this.ledger.push(...(await Promise.all(replies)));
    await this.writeSome(client);
    await client.close();
  }

  /** Sometimes writes nothing, so that a server rejoins at the very start of an epoch. */
  async maybeWrite(): Promise<void> {
    const burst = this.random.pick([undefined, 0, MANY]);
    if (burst !== undefined) await this.write(burst);
  }

  /** Makes the leader log writes that its frozen followers never see, and kills all three. */
  async crashDuringWrite([leader, ...followers]: readonly ZkServer[]): Promise<void> {
    const { connectString, dataDir } = leader ?? expect.fail();
    const { client } = await connected(connectString);
    for (const server of followers) server.freeze();

    const last = `/lost${this.ledger.length}`;
    client.setData(path('/busy'), bytes(UNCOMMITTED), -1).catch(() => {});
    client.create(path(last), bytes(UNCOMMITTED)).catch(() => {});
    await until('the leader has logged them', () => readLogs(dataDir).includes(last));
    await leader?.kill();
    await Promise.all([client.close(), ...followers.map((server) => server.kill())]);
  }

  async stop(server: ZkServer): Promise<void> {
    await server.kill(this.random.pick(['SIGTERM', 'SIGKILL'] as const));
    this.backups.push(this.copy(server.dataDir));
  }

  /** Copies a folder with its files' times. */
  copy(from: string, name = `copy-${++this.copies}`): string {
    const to = join(this.folder, name);
    cpSync(join(from, 'version-2'), join(to, 'version-2'), {
      recursive: true,
      preserveTimestamps: true,
    });
    return to;
  }

  private async writeSome(client: ZkClient): Promise<void> {
    for (let left = 2 + this.random.below(6); left > 0; left--) {
      await this.writeOne(client, `/key${this.random.below(12)}`);
    }
  }

  private async writeOne(client: ZkClient, at: string): Promise<void> {
    const [old, permissions] =
      stateAfter(this.ledger, this.ledger.length).get(at)?.split(' ') ?? [];
    const data = bytes(`${this.ledger.length}`);
    const kind = this.random.below(4);
    let value: string | null = null;
    this.endQuiet();
    if (old === undefined) {
      await client.create(path(at), data);
      value = ledgerValue(data, ALL);
    } else if (kind === 0) {
      await client.delete(path(at), -1);
    } else if (kind === 1) {
      const changed = Number(permissions) === ALL ? FEWER : ALL;
      await client.setAcl(path(at), [{ scheme: 'world', id: 'anyone', permissions: changed }], -1);
      value = ledgerValue(bytes(old), changed);
    } else {
      await client.setData(path(at), data, -1);
      value = ledgerValue(data, Number(permissions));
    }

    const now = Date.now();
    this.ledger.push({ zxid: formatZxid(client.lastZxid), path: at, value, quiet: [now, now] });
  }

  private endQuiet(): void {
    const { quiet } = this.ledger.at(-1) ?? {};
    if (quiet) quiet[1] = Date.now();
  }
}

const start = (...servers: readonly ZkServer[]): Promise<unknown> =>
  Promise.all(servers.map((server) => server.start('serving')));

const FAULTS: Record<string, (campaign: Campaign) => Promise<unknown>> = {
  async 'a follower misses many writes'(campaign) {
    const [, follower] = await campaign.roles();
    await campaign.stop(follower);
    await campaign.write(MANY);
    await start(follower);
  },
  async 'a follower misses the end of an epoch'(campaign) {
    const [leader, follower] = await campaign.roles();
    await campaign.stop(follower);
    await campaign.write(MANY);
    await campaign.stop(leader);
    await start(follower);
    await campaign.maybeWrite();
    await start(leader);
  },
  async 'the leader crashes during a write'(campaign) {
    const roles = await campaign.roles();
    const [leader, ...followers] = roles;
    await campaign.crashDuringWrite(roles);
    await start(...followers);
    await campaign.write(campaign.random.pick([0, MANY]));
    await start(leader);
  },
  async 'a follower returns just after an election'(campaign) {
    const [leader, follower, other] = await campaign.roles();
    await campaign.stop(follower);
    await campaign.write(MANY);
    await leader.kill();
    await other.kill();
    await start(leader, other);
    await start(follower);
  },
  async 'the leader hangs, and rejoins without a restart'(campaign) {
    const [leader] = await campaign.roles();
    leader.freeze();
    await campaign.write(campaign.random.pick([0, MANY]));
    leader.resume();
    await until('it follows', async () => (await leader.mode(1_000)) === 'follower', 60_000);
  },
  async 'each server restarts in turn'(campaign) {
    for (const server of (await campaign.roles()).toReversed()) {
      await server.kill();
      await campaign.maybeWrite();
      await start(server);
    }
  },
};

describe.each(['3.5.10', NEWEST_RELEASE])('on release %s', (release) => {
  it(`shows each past state as the ledger has it, or refuses (seed ${SEED})`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'zkw-rejoin-'));
    const ensemble = await startEnsemble(3, {
      release,
      heap: '64m',
      startLimitMs: 120_000,
      // Small logs are cheap to read, and frequent snapshots give a purge something to delete.
      extraConfig: { snapshotSizeFactor: -1, snapCount: 600, preAllocSize: 64, syncLimit: 10 },
    });
    onTestFinished(async () => {
      await closeAll();
      await ensemble.stop();
      rmSync(folder, { recursive: true });
    });

    const random = new Random(SEED);
    const campaign = new Campaign(ensemble, random, folder);
    await campaign.write();
    for (const fault of chooseFaults(random)) {
      await FAULTS[fault]?.(campaign);
      await campaign.write();
    }

    const { ledger, backups } = campaign;
    for (const server of ensemble.servers) await expectLatestValue(server, ledger);
    await Promise.all(ensemble.servers.map((server) => server.kill()));
    const whole = ensemble.servers.map(({ dataDir, id }) => campaign.copy(dataDir, `server-${id}`));
    if (IS_RECORDING) await record(release, folder, ledger);

    expect(await judgeStates(ledger, whole, random, 3 * MOMENTS)).toEqual([]);
    expect(await judgeHistory(ledger, whole)).toEqual([]);

    const purged: string[] = [];
    for (const one of whole) purged.push(await purge(campaign.copy(one), release, random));

    const variants = whole.map((one, i) => [one, purged[i], purged[i], undefined]);
    const sets = [
      ...[...whole, ...purged].map((one) => [one]),
      ...whole.map((one) => whole.filter((other) => other !== one)),
      purged,
      ...Array.from({ length: RANDOM_SETS }, () => [
        ...variants.flatMap((choices) => random.pick(choices) ?? []),
        random.pick(backups) ?? expect.fail(),
      ]),
    ];
    const refusals: string[] = [];
    for (const folders of sets) {
      refusals.push(...(await judgeStates(ledger, folders, random, MOMENTS)));
      await judgeHistory(ledger, folders);
    }

    // Without these, the faults would have proven nothing.
    expect(refusals).toContainEqual(expect.stringContaining('has a gap from'));
    expect(whole.map(readLogs).join('')).toContain(UNCOMMITTED);
  }, 1_200_000);
});

/** Returns every fault once and a few again, in random order. */
function chooseFaults(random: Random): string[] {
  const kinds = Object.keys(FAULTS);
  return [...kinds, ...Array.from({ length: RANDOM_FAULTS }, () => random.pick(kinds) ?? '')]
    .map((kind) => ({ kind, rank: random.next() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ kind }) => kind);
}

/** Also ensures that the server has rejoined, and has all acknowledged writes. */
async function expectLatestValue(server: ZkServer, ledger: readonly LedgerEntry[]): Promise<void> {
  const { client } = await connected(server.connectString);
  await client.sync(path('/'));
  const { data } = await client.getData(path('/busy'));
  expect(`${text(data)} ${ALL}`).toBe(stateAfter(ledger, ledger.length).get('/busy'));
  await client.close();
}

/** Runs the purge of `autopurge` and `zkCleanup.sh`, which keeps some of the newest snapshots. */
async function purge(folder: string, release: string, random: Random): Promise<string> {
  const { javaPath, classPathJars } = await ensureZooKeeper(release);
  const count = listFiles(folder, 'snapshot.').length;
  const kept = 3 + random.below(Math.max(count - 3, 1));
  const main = ['-cp', classPathJars.join(delimiter), 'org.apache.zookeeper.server.PurgeTxnLog'];
  await run(javaPath, [...QUICK_JVM, '-Xmx64m', ...main, folder, '-n', `${kept}`]);
  expect(listFiles(folder, 'snapshot.').length).toBeLessThan(count);
  return folder;
}

/** Saves the folders and the ledger for the unit tests. */
async function record(release: string, folder: string, ledger: readonly LedgerEntry[]) {
  const name = `rejoined-${release.split('.', 2).join('.')}.tar.gz`;
  const file = join(import.meta.dirname, '../../fixtures/dataFolders', name);
  writeFileSync(join(folder, 'ledger.json'), JSON.stringify(ledger));
  const content = ['ledger.json', 'server-1', 'server-2', 'server-3'];
  await run('tar', [
    '--format=ustar',
    '--owner=0',
    '--group=0',
    '-czf',
    file,
    '-C',
    folder,
    ...content,
  ]);
}

function listFiles(dataDir: string, prefix: string): string[] {
  const folder = join(dataDir, 'version-2');
  return readdirSync(folder)
    .filter((name) => name.startsWith(prefix))
    .map((name) => join(folder, name));
}

function readLogs(dataDir: string): string {
  return listFiles(dataDir, 'log.')
    .map((file) => readFileSync(file, 'latin1'))
    .join('');
}
