import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../base/random';
import { decodeUtf8, encodeUtf8 } from '../../domain/common/textCoding';
import { childPath, type ZPath } from '../../domain/znodes/path';
import { ZkError } from '../../zk/api/errors';
import type { SampleClient, SampleClientFactory } from './client';
import { FEATURE_FLAGS, RATE_LIMITS } from './data/configs';
import {
  COUNTER,
  ELECTION,
  LATCH,
  LOCK,
  QUEUE,
  queuedMail,
  READ_WRITE_LOCK,
} from './data/coordination';
import { BROKER_IDS, CONTROLLER, CONTROLLER_EPOCH } from './data/kafka';
import { INVENTORY_ROLES, ROLES, type SimulatedApplication, tryBecomeController } from './roles';

/** A fixed seed makes demos repeatable. */
const SEED = 7;
/** Average delay between changes. */
const CHANGE_INTERVAL_MS = 1_500;
/** The sandbox opens with the inventory service expanded, so it changes once in this many turns. */
const INVENTORY_TURNS = 3;

export interface ChurnOptions {
  /** If true, members join once and nothing changes afterward. */
  readonly still?: boolean;
}

export interface Churn {
  /** Closes all sessions, which deletes the members' ephemeral znodes. */
  stop(): Promise<void>;
}

/** At this queue length, consumers always take a message. */
const QUEUE_LIMIT = 8;

/** Minimum number of members that stay in each group. */
const MIN_GROUP_SIZE = 2;

/**
 * Registers simulated members under the znodes that `loadSample` created, then has them join and
 * leave at random. Resolves once all members have joined.
 */
export async function startChurn(
  newClient: SampleClientFactory,
  { still = false }: ChurnOptions = {},
): Promise<Churn> {
  const random = new Random(SEED);
  const population = new Population(newClient, random);
  const admin = newClient();
  const leave = async (): Promise<void> => {
    await Promise.all([population.leaveAll(), admin.close()]);
  };

  try {
    await admin.connect();
    const spare = still ? undefined : INVENTORY_ROLES.at(-1);
    for (const role of ROLES) if (role !== spare) await population.join(role);
  } catch (error) {
    await leave();
    throw error;
  }

  const stopping = new AbortController();
  const isStopping = (): boolean => stopping.signal.aborted;
  const run = async (): Promise<void> => {
    for (let turn = 0; !still && !isStopping(); turn++) {
      await sleep(CHANGE_INTERVAL_MS * (0.65 + 0.7 * random.next()), undefined, stopping).catch(
        () => {},
      );
      if (isStopping()) return;

      const change =
        turn % INVENTORY_TURNS === 0
          ? replaceInstance(population, random)
          : makeRandomChange(admin, population, random);
      await change.catch(ignoreZkError);
    }
  };

  const ended = run();
  return {
    stop: async () => {
      stopping.abort();
      // Close the clients first, so that a request in flight to a dead server fails instead of
      // hanging.
      await leave();
      await ended;
      await leave();
    },
  };
}

async function makeRandomChange(
  admin: SampleClient,
  population: Population,
  random: Random,
): Promise<void> {
  if (await electController(admin, population)) return;

  const chance = random.next();
  if (chance < 0.4) return churnMember(population, random);
  if (chance < 0.52) return changeConfig(admin, random);
  if (chance < 0.6) return incrementCounter(admin, random);
  if (chance < 0.73) return useQueue(admin, random);

  const place = random.pick([LOCK, READ_WRITE_LOCK, LATCH, ELECTION]) ?? LOCK;
  return handOver(admin, place, population, random);
}

/** Replaces one inventory instance. Their number stays, so that the rows below them don't move. */
async function replaceInstance(population: Population, random: Random): Promise<void> {
  const absent = population.absent(INVENTORY_ROLES);
  const joining = random.pick(absent);
  const leaving = random.pick(INVENTORY_ROLES.filter((role) => !absent.includes(role)));
  // If more than the spare is absent, an instance has lost its session or its znode's parent.
  if (joining) await population.join(joining, absent.length === 1 ? leaving : undefined);
}

/** Makes one member join or leave. The more members are absent, the more likely a join is. */
async function churnMember(population: Population, random: Random): Promise<void> {
  const isOther = (role: SimulatedApplication): boolean => !INVENTORY_ROLES.includes(role);
  const absent = population.absent(ROLES).filter(isOther);
  const joining = random.pick(absent);
  if (joining && random.next() < absent.length / 6) return population.join(joining);

  const leaving = random.pick(population.dispensable().filter(isOther));
  if (leaving) await population.leave(leaving);
}

/**
 * Ignores ZooKeeper errors, since the user may delete znodes, change ACLs or stop the server at any
 * time.
 */
function ignoreZkError(error: unknown): void {
  if (!(error instanceof ZkError)) throw error;
}

async function edit(
  client: SampleClient,
  at: string,
  change: (text: string) => string,
): Promise<void> {
  const path = at as ZPath;
  const { data, stat } = await client.getData(path);
  const text = change(decodeUtf8(data) ?? '');
  await client.setData(path, encodeUtf8(text), stat.version);
}

/** Sets a number in one of the sample configs to a random value. */
async function changeConfig(client: SampleClient, random: Random): Promise<void> {
  if (random.next() < 0.5) {
    const percent = String(random.below(101));
    await edit(client, FEATURE_FLAGS, (text) => text.replace(/(?<="percent": )\d+/, percent));
  } else {
    const limit = String(10 * (5 + random.below(95)));
    await edit(client, RATE_LIMITS, (text) => text.replace(/(?<=^customer=)\d+/m, limit));
  }
}

async function incrementCounter(client: SampleClient, random: Random): Promise<void> {
  const orders = 1 + random.below(9);
  await edit(client, COUNTER, (text) => String((Number(text) || 0) + orders));
}

/** Enqueues a message or dequeues the oldest one. */
async function useQueue(client: SampleClient, random: Random): Promise<void> {
  const path = QUEUE as ZPath;
  const { names } = await client.getChildren(path);
  const first = names.sort()[0];
  if (first !== undefined && (names.length >= QUEUE_LIMIT || random.next() < 0.4)) {
    await client.delete(childPath(path, first), -1);
  } else {
    const mail = encodeUtf8(queuedMail(2_000 + random.below(1_000)));
    await client.create(childPath(path, 'queue-'), mail, { mode: 'persistentSequential' });
  }
}

/** Makes the current lock holder or leader release its znode and rejoin at the end of the queue. */
async function handOver(
  client: SampleClient,
  at: string,
  population: Population,
  random: Random,
): Promise<void> {
  const parent = at as ZPath;
  const { names } = await client.getChildren(parent);
  const [first] = names.sort((a, b) => a.slice(-10).localeCompare(b.slice(-10)));
  if (first === undefined) return;

  const path = childPath(parent, first);
  const stat = await client.exists(path);
  const owner = stat && population.findOwner(stat.ephemeralOwner);
  if (!owner) return;
  await owner.client.delete(path, -1);
  await owner.role.register(owner.client, random);
}

/** Elects a remaining broker as controller if there is none. Returns whether one was elected. */
async function electController(client: SampleClient, population: Population): Promise<boolean> {
  if (await client.exists(CONTROLLER as ZPath)) return false;

  const { names } = await client.getChildren(BROKER_IDS as ZPath);
  const id = names.sort()[0];
  if (id === undefined) return false;

  const stat = await client.exists(childPath(BROKER_IDS as ZPath, id));
  const broker = stat && population.findOwner(stat.ephemeralOwner);
  if (!broker || !(await tryBecomeController(broker.client, Number(id)))) return false;
  await edit(client, CONTROLLER_EPOCH, (epoch) => String((Number(epoch) || 0) + 1));
  return true;
}

/** The active members. Each has its own session, which is closed when the member leaves. */
class Population {
  private readonly active = new Map<SimulatedApplication, SampleClient>();

  constructor(
    private readonly newClient: SampleClientFactory,
    private readonly random: Random,
  ) {}

  /** @param replaced a member that leaves at the same moment */
  async join(role: SimulatedApplication, replaced?: SimulatedApplication): Promise<void> {
    const client = this.newClient();
    client.onDidChangeState(({ kind }) => {
      // The member's ephemeral znodes expired with its session. It can rejoin later with a new
      // session.
      if (kind === 'expired' && this.active.get(role) === client) void this.leave(role);
    });
    this.active.set(role, client);
    try {
      await client.connect();
      await Promise.all([role.register(client, this.random), replaced && this.leave(replaced)]);
    } catch (error) {
      await this.leave(role);
      throw error;
    }
  }

  async leave(role: SimulatedApplication): Promise<void> {
    const client = this.active.get(role);
    this.active.delete(role);
    await client?.close();
  }

  async leaveAll(): Promise<void> {
    await Promise.all([...this.active.keys()].map((role) => this.leave(role)));
  }

  absent(roles: readonly SimulatedApplication[]): SimulatedApplication[] {
    return roles.filter((role) => !this.active.has(role));
  }

  /** Returns the members that can leave without making their group too small. */
  dispensable(): SimulatedApplication[] {
    const sizes = new Map<string, number>();
    for (const { group } of this.active.keys()) sizes.set(group, (sizes.get(group) ?? 0) + 1);
    return [...this.active.keys()].filter(
      ({ group, isPermanent }) => !isPermanent && (sizes.get(group) ?? 0) > MIN_GROUP_SIZE,
    );
  }

  /** Finds the member that owns a session. */
  findOwner(sessionId: bigint): { role: SimulatedApplication; client: SampleClient } | undefined {
    for (const [role, client] of this.active) {
      const { state } = client;
      if (state.kind === 'connected' && state.sessionId === sessionId) return { role, client };
    }

    return undefined;
  }
}
