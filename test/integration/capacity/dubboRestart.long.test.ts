import { afterEach, beforeAll, expect, test } from 'vitest';
import { Random } from '../../../src/base/random';
import { dubbo } from '../../../src/domain/capacity/load/profiles/dubbo';
import { shuffled } from '../../../src/zk/transport/hosts';
import { OpCode } from '../../../src/zk/wire/protocol';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path, until } from '../engineSupport';
import { DubboInstance } from './dubboInstance';

// Replays restarts, and counts the bytes that a real server sends. The clock is simulated, because
// in real time, a busy machine rereads late and so covers several changes with one read. The
// manual's page on what uses ZooKeeper lists the errors that this prints.

/** Every instance starts at a random time within this window. */
const WINDOW_MS = 60_000;
const READS: unknown[] = [OpCode.exists, OpCode.getChildren, OpCode.getChildren2];

interface Shape {
  /** The number of instances of each application. */
  readonly sizes: readonly number[];
  readonly offered: number;
  readonly used: number;
  readonly delaySeconds: number;
}

const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);

const SHAPES: Record<string, Shape> = {
  'Dubbo 2, equal applications': { sizes: times(4, 30), offered: 2, used: 3, delaySeconds: 0 },
  'Dubbo 2, one large application': {
    sizes: [40, ...times(20, 8)],
    offered: 1,
    used: 5,
    delaySeconds: 0,
  },
  'Dubbo 3, large applications': { sizes: times(3, 80), offered: 2, used: 4, delaySeconds: 5 },
  'Dubbo 3, small applications': { sizes: times(10, 12), offered: 3, used: 8, delaySeconds: 5 },
  'Dubbo 3, one large application': {
    sizes: [60, ...times(8, 20)],
    offered: 2,
    used: 10,
    delaySeconds: 5,
  },
};

let server: ZkServer;
beforeAll(async () => {
  server = await emptyServer();
});
afterEach(closeAll);

/** Starts all instances below the chroot, and returns what the server sent until all were current. */
async function replay(chroot: string, { sizes, offered, used, delaySeconds }: Shape) {
  const random = new Random(1);
  const applications = sizes.map((size, index) => ({
    size,
    application: `order-service-${index}`,
    offers: Array.from(
      { length: offered },
      (_, n) => `com.example.shop.api.Order${index}Service${n}`,
    ),
  }));
  const interfaces = applications.flatMap(({ offers }) => offers);
  await createFolders(chroot, interfaces);

  const starts = applications.flatMap(({ size, application, offers }, index) =>
    Array.from({ length: size }, (_, n) => {
      const others = interfaces.filter((name) => !offers.includes(name));
      const uses = shuffled(others, () => random.next()).slice(0, used);
      const address = `10.20.${index}.${n}`;
      const at = random.next() * WINDOW_MS;
      return { at, application, address, offers, uses, delayMs: delaySeconds * 1000 };
    }),
  );

  const proxy = await startProxy(server);
  try {
    const instances: DubboInstance[] = [];
    const runUntil = (time: number) => Promise.all(instances.map((one) => one.runUntil(time)));
    for (const { at, ...next } of starts.toSorted((a, b) => a.at - b.at)) {
      await runUntil(at);
      instances.push(await DubboInstance.start(proxy.connectString + chroot, next));
      await until('its consumers are notified', () =>
        instances.every(({ settings, changed }) =>
          next.offers.every((name) => !settings.uses.includes(name) || changed.includes(name)),
        ),
      );
    }
    await runUntil(Infinity);
    const sizeOf = (name: string) => applications.find((a) => a.offers.includes(name))?.size;
    for (const { settings, providers } of instances)
      expect(settings.uses.map((name) => providers.get(name))).toEqual(settings.uses.map(sizeOf));
    return { bytes: proxy.bytes.client, requests: proxy.requests };
  } finally {
    proxy.stop();
  }
}

async function createFolders(chroot: string, interfaces: readonly string[]): Promise<void> {
  const { client } = await connected(server.connectString);
  const folders = interfaces.flatMap((name) =>
    ['', '/providers', '/consumers', '/configurators', '/routers'].map(
      (category) => `/dubbo/${name}${category}`,
    ),
  );
  await Promise.all(
    ['', '/dubbo', ...folders].map((folder) => client.create(path(chroot + folder), bytes(''))),
  );
}

test.for(Object.entries(SHAPES))(
  'the reads and bytes of a restart are within 30% of the model: %s',
  { timeout: 600_000 },
  async ([title, shape]) => {
    const { sizes, offered, used, delaySeconds } = shape;
    const sent = await replay(`/${title.replaceAll(/\W/g, '')}`, shape);
    const model = dubbo.load({
      instances: sizes.reduce((sum, size) => sum + size),
      interfaces: sizes.length * offered,
      offered,
      used,
      largestService: Math.max(...sizes),
      notificationDelaySeconds: delaySeconds,
    });
    const compare = (what: string, estimate: number, measured: number): void => {
      const error = estimate / measured - 1;
      console.log(
        `${title}: ${measured} ${what}, model ${estimate.toFixed(0)}, ${(100 * error).toFixed(1)}%`,
      );
      expect.soft(Math.abs(error), what).toBeLessThan(0.3);
    };
    const reads = sent.requests.filter(({ type }) => READS.includes(type));
    compare('reads', model.burstReads.value, reads.length);
    compare('bytes', model.burstReads.value * (model.burstReplyBytes?.value ?? 0), sent.bytes);
  },
);
