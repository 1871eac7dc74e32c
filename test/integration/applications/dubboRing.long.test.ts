import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { Random } from '../../../src/base/random';
import { isProblems } from '../../../src/domain/common/problem';
import type { ConsumerSettings } from '../../../src/domain/rings/discovery/applicationRing';
import { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import {
  type MembershipState,
  INITIAL_MEMBERSHIP_STATE,
} from '../../../src/ui/rings/memberWatcher';
import { ZnodeMemberWatcher } from '../../../src/ui/rings/znodeMemberWatcher';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import { Sessions } from '../../../src/zk/sessions';
import { DubboNode } from '../../tools/applications/dubbo';
import { randomSeed } from '../../tools/vitest/long';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { zkwInProcess } from '../zkwProcess';
import { eventually, SCENARIO_MS } from './diagnosis';

const SEED = randomSeed();
const HASH = 'loadbalance=consistenthash';
const KEYS = 300;

/** How each provider registers. The mode also names its application. */
const PROVIDERS = ['all', 'all', 'all', 'instance', 'interface', 'interface'];

/** The weights of the providers that register in both ways, for calls that aren't hashed. */
const WEIGHTS = [5, 3, 2];
/** Random calls need a large sample for each share to be within a point, by four standard errors. */
const UNHASHED = [
  { name: 'S38', offer: 'loadbalance=roundrobin&', preset: 'round-robin', calls: 1_000 },
  { name: 'S39', offer: '', preset: 'random', calls: 40_000 },
];

/** One of the choices that make a setup. */
interface Choice {
  readonly title: string;
  /** What the ring must mention. Setups without any must be exact. */
  readonly doubt?: string;
}

const REGISTRATIONS: readonly Choice[] = [
  { title: 'all' },
  { title: 'interface' },
  { title: 'all + instance', doubt: 'may also call' },
  { title: 'all + interface', doubt: 'may skip' },
  { title: 'interface + instance', doubt: 'may also call' },
];

const settings = (offer: string, use: string, doubt?: string) => ({
  title: `offer ${offer}, use ${use}`.replaceAll(HASH, 'hash'),
  offer,
  use,
  ...(doubt && { doubt }),
});
const SETTINGS = [
  settings(HASH, ''),
  settings('', HASH),
  settings(`${HASH}&hash.nodes=320`, ''),
  settings(`${HASH}&group=eu&version=2`, 'group=eu&version=2'),
  settings(HASH, 'hash.nodes=40'),
  settings(`${HASH}&hash.nodes=320`, 'hash.nodes=40'),
  settings('loadbalance=random', HASH),
  settings(`${HASH}&tag=gray`, 'tag=gray'),
  settings(HASH, 'tag=blue'),
  settings(HASH, 'find.hash.nodes=80'),
  settings(HASH, 'loadbalance=shortestresponse', 'shortestresponse'),
  settings(`${HASH}&find.hash.nodes=80`, 'hash.nodes=40', 'may prefer'),
  settings(HASH, 'sticky=true', 'sticky=true'),
];

interface Rule extends Choice {
  readonly kind?: string;
  /** `PORT` stands for the port of one provider. */
  readonly body?: string;
}

const override = (title: string, config: string): Rule => ({
  title,
  kind: 'configurators',
  body: `configs: [{side: consumer, addresses: ['0.0.0.0'], ${config}}]`,
  doubt: '.configurators',
});
const CONDITION: Rule = {
  title: 'condition',
  kind: 'condition-router',
  body: `force: true, conditions: ['=> port != PORT']`,
  doubt: '.condition-router',
};
const DISABLE = override(
  'one disabled',
  `providerAddresses: ['shop.test:PORT'], parameters: {disabled: true}`,
);
const RULES: readonly Rule[] = [
  { title: 'no rule' },
  DISABLE,
  CONDITION,
  override('all disabled', 'parameters: {disabled: true}'),
  override('hash.nodes overridden', 'parameters: {hash.nodes: 20}'),
  override('loadbalance overridden', 'parameters: {loadbalance: roundrobin}'),
];

const random = new Random(SEED);
function ordinary<T extends Choice>(choices: readonly T[]): T {
  const choice = random.pick(choices.filter(({ doubt }) => !doubt));
  if (!choice) throw new Error('No choice is ordinary');
  return choice;
}

const generate = (
  registration = ordinary(REGISTRATIONS),
  setting = ordinary(SETTINGS),
  rule = ordinary(RULES),
) => ({ registration, setting, rule });

/** Each choice appears once among ordinary ones, so that no other doubt hides it. */
const SETUPS = [
  ...REGISTRATIONS.map((it) => generate(it)),
  ...SETTINGS.map((it) => generate(undefined, it)),
  ...RULES.map((it) => generate(undefined, undefined, it)),
  ...Array.from({ length: 6 }, () =>
    generate(random.pick(REGISTRATIONS), random.pick(SETTINGS), random.pick(RULES)),
  ),
].map((setup, i) => ({
  ...setup,
  name: `S${i + 1}`,
  modes: setup.registration.title.split(' + '),
}));

const sessions = new Sessions(createNodeClient, silentLogger, () => false);
const nodes: DubboNode[] = [];
let zooKeeper: ZkServer;
let consumer: DubboNode;
let ports: number[];

async function zkw(command: string, ...args: string[]): Promise<void> {
  expect(await zkwInProcess([command, zooKeeper.connectString, ...args])).toMatchObject({
    code: 0,
  });
}

/** Returns the rule's path. */
async function createRule(
  name: string,
  { kind, body = '' }: Rule,
  mode = 'all',
  hasGroup = false,
): Promise<string> {
  const path = `/dubbo/config/dubbo/shop.${name}:${hasGroup ? '2:eu' : ':'}.${kind}`;
  const key = hasGroup ? `eu/shop.${name}:2` : `shop.${name}`;
  const rest = body.replace('PORT', String(ports[PROVIDERS.indexOf(mode)]));
  await zkw(
    'create',
    '-p',
    path,
    `{configVersion: v3.0, scope: service, key: '${key}', enabled: true, ${rest}}`,
  );
  return path;
}

/** Opens a ring as the editor does, and returns a function that gives its latest state. */
async function open(name: string, calls?: ConsumerSettings): Promise<() => MembershipState> {
  let state = INITIAL_MEMBERSHIP_STATE;
  await new Promise((resolve) => {
    const watcher = new ZnodeMemberWatcher(
      {
        connection: 'dubbo',
        path: `/dubbo/shop.${name}/providers`,
        ...(calls && { consumer: calls }),
      },
      { sessions, connections: { find: () => undefined }, log: silentLogger },
      (latest) => resolve((state = latest)),
    );
    onTestFinished(() => watcher.dispose());
  });
  return () => state;
}

async function countAgreeing(
  name: string,
  { members = [], program }: MembershipState,
): Promise<number> {
  const placement = createPlacement(program?.preset ?? '', members, program?.options);
  if (isProblems(placement)) return 0;

  const answers = await consumer.call(name, KEYS);
  return answers.filter((it, i) => it === placement.answerOf(Buffer.from(`order-${i + 1}`))).length;
}

beforeAll(async () => {
  zooKeeper = await startStandalone();
  const { connectString } = zooKeeper;
  await sessions.open('dubbo', { connectString }, undefined);
  ports = await Promise.all(
    PROVIDERS.map(async (mode, index) => {
      const offers = SETUPS.filter(({ modes }) => modes.includes(mode)).map(
        ({ name, setting }) => `${name}?${setting.offer}`,
      );
      const weighted = UNHASHED.map(
        ({ name, offer }) => `${name}?${offer}warmup=1&weight=${WEIGHTS[index]}`,
      );
      const node = await DubboNode.start(connectString, {
        application: mode,
        offers: mode === 'all' ? [...offers, `Orders?${HASH}`, `S40?${HASH}`, ...weighted] : offers,
        properties: { 'dubbo.application.register-mode': mode },
      });
      nodes.push(node);
      return node.port;
    }),
  );
  for (const { name, rule, modes, setting } of SETUPS) {
    if (rule.kind) await createRule(name, rule, modes[0], setting.use.includes('group'));
  }

  const uses = [
    ...SETUPS.map(({ name, setting }) => `${name}?${setting.use}`),
    'Orders',
    ...UNHASHED.map(({ name }) => name),
  ];
  consumer = await DubboNode.start(connectString, { application: 'web', uses });
  nodes.push(consumer);
}, SCENARIO_MS);
afterAll(async () => {
  await sessions.close('dubbo');
  await Promise.all(nodes.map((node) => node.remove()));
  await zooKeeper.stop();
});

describe(`the ring of a Dubbo service (ZKW_SEED=${SEED})`, { timeout: SCENARIO_MS }, () => {
  for (const { name, registration, setting, rule } of SETUPS) {
    const choices = [registration, setting, rule];
    test(`${name}: ${choices.map(({ title }) => title).join('; ')}`, async () => {
      let ring = await open(name);
      if (setting.title.includes('find.')) {
        const shown = ring().variants?.find(({ isShown }) => isShown);
        ring = await open(name, { ...shown?.consumer, method: 'find' });
      }

      const { basis } = ring();
      const doubts = choices.flatMap(({ doubt }) => doubt ?? []);
      for (const doubt of doubts) expect(basis?.text).toContain(doubt);
      expect(basis).toMatchObject({ kind: doubts.length > 0 ? 'hypothetical' : 'exact' });
      if (doubts.length === 0) expect(await countAgreeing(name, ring())).toBe(KEYS);
    });
  }

  test.each(UNHASHED)('has the shares of $preset, by weight', async ({ name, preset, calls }) => {
    const znode = `${zooKeeper.connectString}/dubbo/shop.${name}/providers`;
    const { stdout } = await zkwInProcess(['ring', 'shares', '--znode', znode, '--json']);
    const answer = JSON.parse(stdout) as { servers: { address: string; share: number }[] };
    expect(answer).toMatchObject({ preset, state: 'exact' });
    expect(answer.servers.map(({ share }) => share).sort()).toEqual([0.2, 0.3, 0.5]);

    const replies: string[] = [];
    while (replies.length < calls) replies.push(...(await consumer.call(name, 1_000)));
    for (const { address, share } of answer.servers) {
      const real = replies.filter((it) => it === address).length / calls;
      expect(Math.abs(real - share)).toBeLessThanOrEqual(0.01);
    }
  });

  test('is hypothetical if a consumer doesn’t register its settings', async () => {
    const properties = { 'dubbo.registry.simplified': 'true' };
    const options = { application: 'terse', uses: ['S40?hash.nodes=40'], properties };
    nodes.push(await DubboNode.start(zooKeeper.connectString, options));
    expect((await open('S40'))().basis?.text).toContain('simplified=true');
  });

  // Last, because it deletes an instance.
  test('follows rules, mappings and instances while it is open', async () => {
    const ring = await open('Orders');
    const expectExact = (servers: number) =>
      eventually(async () => {
        expect(ring().basis?.kind).toBe('exact');
        expect(ring().members?.filter(({ down }) => !down)).toHaveLength(servers);
        expect(await countAgreeing('Orders', ring())).toBe(KEYS);
      });
    const expectDoubt = (text: string) =>
      eventually(() => Promise.resolve(expect(ring().basis?.text).toContain(text)));
    await expectExact(3);

    const condition = await createRule('Orders', CONDITION);
    await expectDoubt(condition);
    await zkw('rm', '--force', condition);
    await expectExact(3);

    const { child, address } =
      ring().members?.find((it) => it.address.endsWith(`:${ports[1]}`)) ?? {};
    await zkw('rm', '--force', `/dubbo/shop.Orders/providers/${child}`);
    await expectDoubt(`may also call these instances in /services/all: ${address}`);
    expect(await consumer.call('Orders')).toContain(address);
    await zkw('rm', '--force', `/services/all/${address}`);
    await expectExact(2);

    await expectDoubt(await createRule('Orders', DISABLE));
    await eventually(async () => expect(await countAgreeing('Orders', ring())).toBe(KEYS));

    await zkw('set', '--force', '/dubbo/mapping/shop.Orders', 'all,instance');
    await expectDoubt('/services/instance');
  });
});
