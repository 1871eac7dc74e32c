/** Generates the transaction log of a busy day, in ZooKeeper's own format. */

import { Random } from '../../../src/base/random';
import { CREATE_SESSION } from '../../../src/dataFolder/transaction';
import { JuteWriter } from '../../../src/zk/wire/juteWriter';
import { OpCode } from '../../../src/zk/wire/protocol';
import { type LogRecord, writeLogFiles } from './logFiles';

export const HOUR = 3_600;
const DAY = 24 * HOUR;
/** The day begins at 08:00, local time. Times in this file are seconds since then. */
const START_MS = new Date(2026, 11, 23, 8).getTime();
export const TWO_AM = 18 * HOUR;
export const NIGHT = ['--since', '2026-12-23 22:00', '--until', '2026-12-24 08:00'];
const ELECTION = { from: TWO_AM + 600, to: TWO_AM + 628 };

/** `skip` creates and deletes a znode in one transaction, which advances its parent's counter. */
type Write = 'create' | 'ephemeral' | 'set' | 'acl' | 'delete' | 'skip';
type Step = readonly [does: Write, path: string, data?: string];

interface Request {
  readonly time: number;
  readonly session: bigint;
  readonly does: Write | 'open' | 'close' | 'expire';
  readonly path: string;
  readonly data: string;
}

export const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

/** Collects requests in any order, and writes those that a server would accept. */
export class GeneratedLog {
  /** The span without a leader, after which the second epoch begins. */
  election: { readonly from: number; readonly to: number } | undefined;
  private readonly requests: Request[] = [];
  private lastSession = 1n << 56n;

  add(time: number, session: bigint, does: Request['does'], path = '', data = ''): void {
    if (time <= DAY) this.requests.push({ time, session, does, path, data });
  }

  open(time: number): bigint {
    this.add(time, ++this.lastSession, 'open');
    return this.lastSession;
  }

  /** Runs the steps in a brief session. */
  runTool(time: number, steps: readonly Step[]): void {
    const session = this.open(time);
    steps.forEach((step, i) => this.add(time + (i + 1) / 100, session, ...step));
    this.add(time + steps.length / 100 + 1, session, 'close');
  }

  /** Returns the number of transactions. */
  write(folder: string): number {
    const { from = Infinity, to = Infinity } = this.election ?? {};
    const encoder = new Encoder();
    const records: LogRecord[] = [];
    for (const request of this.requests.sort((a, b) => a.time - b.time)) {
      const time = from <= request.time && request.time < to ? to : request.time;
      const last = records.at(-1)?.zxid ?? 0n;
      const zxid = time >= to && last < 1n << 32n ? (1n << 32n) + 1n : last + 1n;
      const bytes = encoder.encode(request, zxid, START_MS + Math.round(1_000 * time));
      if (bytes) records.push({ zxid, bytes });
    }

    writeLogFiles(folder, records);
    return records.length;
  }
}

const OPCODES = {
  create: OpCode.create,
  ephemeral: OpCode.create,
  set: OpCode.setData,
  acl: OpCode.setACL,
  delete: OpCode.delete,
  skip: OpCode.multi,
  open: CREATE_SESSION,
  close: OpCode.closeSession,
  expire: OpCode.closeSession,
};

/** Writes transactions as ZooKeeper 3.5 does, which lists no znodes when a session ends. */
class Encoder {
  private readonly versions = new Map<string, number>();
  private readonly w = new JuteWriter();

  /** Returns undefined for a request that would fail. */
  encode({ session, does, path, data }: Request, zxid: bigint, ms: number): Buffer | undefined {
    const { w, versions } = this;
    const version = versions.get(path);
    const needsZnode = does === 'set' || does === 'acl' || does === 'delete';
    if (needsZnode && version === undefined) return undefined;

    w.long(session);
    w.int(does === 'open' || does === 'expire' ? 0 : 1);
    w.long(zxid);
    w.long(BigInt(ms));
    w.int(OPCODES[does]);
    if (does === 'skip') return this.finishSkip(path);
    if (path !== '') w.string(path);
    if (does === 'open') w.int(30_000);
    if (does === 'delete') versions.delete(path);
    if (does === 'acl') {
      this.writeAcl(1);
      w.int(1);
    } else if (does === 'set') {
      versions.set(path, (version ?? 0) + 1);
      w.string(data);
      w.int((version ?? 0) + 1);
    } else if (does === 'create' || does === 'ephemeral') {
      versions.set(path, 0);
      w.string(data);
      this.writeAcl(31);
      w.bool(does === 'ephemeral');
      w.int(-1);
    }

    return w.take();
  }

  private finishSkip(path: string): Buffer {
    const { w } = this;
    const header = w.take();
    w.string(path);
    w.string('');
    this.writeAcl(31);
    w.bool(false);
    w.int(-1);
    const create = w.take();
    w.string(path);
    const remove = w.take();
    w.int(2);
    w.int(OpCode.create);
    w.bytes(create);
    w.int(OpCode.delete);
    w.bytes(remove);
    return Buffer.concat([header, w.take()]);
  }

  private writeAcl(permissions: number): void {
    this.w.int(1);
    this.w.int(permissions);
    this.w.string('world');
    this.w.string('anyone');
  }
}

const topicPaths = (name: string, partitions: number): string[] => [
  `/topics/${name}`,
  `/topics/${name}/partitions`,
  ...range(partitions).flatMap((i) =>
    ['', '/state'].map((end) => `/topics/${name}/partitions/${i}${end}`),
  ),
];
const deleteAll = (paths: readonly string[]): Step[] =>
  paths.toReversed().map((path) => ['delete', path]);
const sequence = (index: number): string => String(index).padStart(10, '0');

/** A counter, locks, a queue, offsets, topics, tenants, a careless job and two services. */
class BusyDay {
  readonly log = new GeneratedLog();
  private readonly random: Random;
  private readonly app = this.log.open(20);
  private readonly worker = this.log.open(20);
  private readonly topics = ['orders', 'audit', ...range(20).map((i) => `events-${i}`)];

  constructor(
    seed: number,
    private readonly isStaged: boolean,
    private readonly pace: number,
  ) {
    this.random = new Random(seed);
    const paths = [
      ...'/ids /ids/next /locks /locks/stock /queue /services /services/orders /services/search /config /config/pool /config/flags /jobs /jobs/report /jobs/backup /offsets /topics /tenants'.split(
        ' ',
      ),
      ...range(8).map((i) => `/offsets/${i}`),
      ...range(200).map((i) => `/tenants/t${i}`),
      ...this.topics.flatMap((name) => topicPaths(name, 6)),
    ];
    this.log.runTool(
      0,
      paths.map((path) => ['create', path, '20']),
    );
    this.addTraffic();
    this.addChores();
    this.addService('orders', 12, [2 * HOUR, 7 * HOUR, TWO_AM - 2 * HOUR]);
    this.addService('search', 6, [5 * HOUR, TWO_AM + 2 * HOUR]);
    if (isStaged) this.addIncidents();
  }

  private readonly wait = (mean: number): number => -mean * Math.log(1 - this.random.next());

  private repeat(interval: () => number, action: (time: number, index: number) => void): void {
    let index = 0;
    for (let time = 60 + interval(); time < DAY; time += interval()) action(time, index++);
  }

  private addTraffic(): void {
    const { log, app, worker, isStaged, pace, wait } = this;
    this.repeat(
      () => 1 / pace,
      (time, i) => log.add(time, app, 'set', '/ids/next', `${i}`),
    );
    this.repeat(
      () => wait(5 / pace),
      (time, i) => {
        const path = `/locks/stock/_c_${this.random.uuid()}-lock-${sequence(i)}`;
        const stuckFor = time - TWO_AM - 9_000;
        const isStuck = isStaged && stuckFor > 0 && stuckFor < 900;
        log.add(time, worker, 'ephemeral', path);
        log.add(
          isStuck ? TWO_AM + 9_900 + stuckFor / 100 : time + wait(0.2),
          worker,
          'delete',
          path,
        );
      },
    );
    this.repeat(
      () => wait(20 / pace),
      (time, i) => {
        log.add(time, app, 'create', `/queue/item-${sequence(i)}`);
        log.add(time + wait(5), worker, 'delete', `/queue/item-${sequence(i)}`);
      },
    );
    this.repeat(
      () => 60,
      (time, i) => {
        const live = range(8).filter((n) => !(isStaged && n === 3 && time > TWO_AM + HOUR));
        for (const n of live) log.add(time, worker, 'set', `/offsets/${n}`, `${i}`);
      },
    );
    this.repeat(
      () => wait(120),
      (time) => {
        // A name without a number is a kind of its own, and needs enough writes to be routine.
        const topic = this.random.pick([...this.topics, 'orders', 'audit']);
        const state = `/topics/${topic}/partitions/${this.random.below(6)}/state`;
        log.add(time, app, 'set', state, '{"isr":[1,2]}');
        log.add(time + 9, app, 'set', state, '{"isr":[1,2,3]}');
      },
    );
  }

  private addChores(): void {
    const { log, random, wait } = this;
    this.repeat(
      () => wait(1_500),
      (time, i) => {
        const paths = topicPaths(`tmp-${i}`, 2);
        log.runTool(
          time,
          paths.map((path) => ['create', path]),
        );
        log.runTool(time + 300, deleteAll(paths));
      },
    );
    this.repeat(
      () => wait(600),
      (time) =>
        log.runTool(time, [['set', `/tenants/t${random.below(200)}`, `${random.below(99)}`]]),
    );
    this.repeat(
      () => 900,
      (time) => {
        const session = log.open(time);
        log.add(time + 0.1, session, 'ephemeral', `/jobs/report/${random.uuid()}`);
        log.add(time + 40, session, 'expire');
      },
    );
    log.runTool(DAY - 3_000, [['set', '/jobs/backup', 'done']]);
  }

  private addService(name: string, count: number, deploys: readonly number[]): void {
    const { log, isStaged } = this;
    const register = (time: number): bigint => {
      const session = log.open(time);
      log.add(time + 0.1, session, 'ephemeral', `/services/${name}/${this.random.uuid()}`);
      return session;
    };

    for (const index of range(count)) {
      let session = register(30);
      for (const time of deploys) {
        log.add(time + 45 * index, session, 'close');
        const isLost = isStaged && time > TWO_AM && index > 3;
        if (!isLost) session = register(time + 45 * index + 20);
      }

      if (!isStaged || name !== 'orders' || index > 3) continue;
      log.add(ELECTION.to + 1, session, 'expire');
      if (index > 0) register(ELECTION.to + 4);
    }
  }

  private addIncidents(): void {
    const { log } = this;
    log.election = ELECTION;
    log.runTool(TWO_AM, [['set', '/config/pool', '2']]);
    log.runTool(TWO_AM + 1_500, [['set', '/config/pool', '20']]);
    log.runTool(TWO_AM + 2_400, [['set', '/ids/next', '0']]);
    log.runTool(TWO_AM + 3_000, deleteAll(topicPaths('events-7', 6)));
    log.runTool(TWO_AM + 4_200, [['acl', '/config/flags']]);
    log.runTool(
      TWO_AM + 4_800,
      range(200).map((i) => ['set', `/tenants/t${i}`, '']),
    );
    for (const i of range(6_000)) {
      const path = `/queue/item-${sequence(10_000_000 + i)}`;
      log.add(TWO_AM + 6_000 + i / 100, this.app, 'create', path);
      log.add(TWO_AM + 6_100 + i / 100, this.worker, 'delete', path);
    }
  }
}

/**
 * @param night `staged` has incidents from 02:00 on
 * @param pace multiplies the traffic, which is about 140,000 transactions
 */
export const generateBusyDay = (seed: number, night: 'calm' | 'staged', pace = 1): GeneratedLog =>
  new BusyDay(seed, night === 'staged', pace).log;
