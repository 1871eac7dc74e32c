import { describe, expect, it } from 'vitest';
import { ApplicationTree } from '../../../../../src/domain/applications/common/applicationTree';
import { parseRegistryAddress } from '../../../../../src/domain/applications/dubbo/registryAddress';
import type { ConsumerSettings } from '../../../../../src/domain/rings/discovery/applicationRing';
import { readDubboRing } from '../../../../../src/domain/rings/discovery/dubboRing';
import type { ZPath } from '../../../../../src/domain/znodes/path';
import { MemoryTree } from '../../applications/memoryTree';

const SERVICE = '/dubbo/com.example.Orders';
const HASH = 'loadbalance=consistenthash';

const register = (tree: MemoryTree, folder: string, url: string) =>
  tree.put(`${SERVICE}/${folder}/${encodeURIComponent(url)}`, '', { session: 1 });

/** Registers providers `p0:1`, `p1:1` … with these query strings. */
function registry(providers: readonly string[], consumer?: string): MemoryTree {
  const tree = new MemoryTree();
  providers.forEach((query, i) => register(tree, 'providers', `dubbo://p${i}:1/Orders?${query}`));
  if (consumer) register(tree, 'consumers', `consumer://c/Orders?application=shop&${consumer}`);
  return tree;
}

async function read(tree: MemoryTree, consumer?: ConsumerSettings) {
  const source = new ApplicationTree(tree.source(), { now: 0, chroot: '' });
  const ring = await readDubboRing(`${SERVICE}/providers` as ZPath, source, consumer);
  return {
    ...ring,
    up: ring.members.filter(({ down }) => !down).map(({ address }) => address),
    nodes: ring.program?.options['hash.nodes'],
    labels: ring.variants?.map(({ label, isShown }) => (isShown ? `[${label}]` : label)),
  };
}

describe('the ring of Dubbo providers', () => {
  it('uses the parameters in their URLs', async () => {
    const ring = await read(
      registry([`${HASH}&hash.nodes=320&hash.arguments=0,2`], 'release=3.3.0'),
    );
    expect(ring).toMatchObject({ nodes: 320, basis: { kind: 'exact' } });
    expect(ring.keyPrompt).toContain('arguments 0,2');
  });

  it('treats a routing rule as an override of the hash', async () => {
    const tree = registry([HASH], 'release=3.3.0');
    register(tree, 'routers', 'condition://0.0.0.0/Orders?rule=x');
    expect((await read(tree)).hashOverride).toBe(`${SERVICE}/routers`);
  });

  it.each([
    [HASH, 'release=3.3.0', undefined],
    [HASH, 'release=2.7.15', 'Dubbo 2.7.15'],
    [HASH, 'release=3.3.0&sticky=true', 'sticky=true'],
    ['side=provider', 'release=3.3.0', undefined],
    ['side=provider', 'sticky=true', 'sticky=true'],
    ['weight=0', 'release=3.3.0', 'loadbalance=random'],
  ])('knows what overrides the hash, given %s and %s', async (provider, consumer, setting) => {
    expect((await read(registry([provider], consumer))).hashOverride).toBe(setting);
  });

  it.each([
    [['find.weight=5'], 'default is random'],
    [
      ['loadbalance=leastactive', 'loadbalance=leastactive&weight=5'],
      'use loadbalance=leastactive',
    ],
    [[`${HASH}&hash.nodes=8`, HASH, HASH], 'URLs disagree'],
  ])('is an assumption for providers with %j', async (providers, reason) => {
    const { basis, nodes } = await read(registry(providers));
    expect(basis?.text).toContain(reason);
    expect([basis?.kind, nodes]).toEqual(['hypothetical', 160]);
  });

  it.each([
    ['release=3.2.3', 'Dubbo 3.2.3 hashes a call’s arguments', false],
    ['release=3.2.12', 'hashes a call’s arguments', false],
    ['dubbo=2.0.2&release=2.7.15', 'only the first choice', true],
    ['release=3.3.7', 'hashes a call’s arguments', false],
    ['release=3.0.9', 'only the first choice', true],
    ['release=3.2.10-fork', '3.2.10-fork wasn’t checked', true],
    ['release=4.0.0', '4.0.0 wasn’t checked', true],
    ['dubbo=2.0.2', 'release is unknown', true],
    [undefined, 'release is unknown', true],
  ])('goes by the consumer’s release, given %s', async (consumer, text, isAssumed) => {
    const { basis } = await read(registry([`${HASH}&release=3.3.0`], consumer));
    expect(basis?.text).toContain(text);
    expect(basis?.kind).toBe(isAssumed ? 'hypothetical' : 'exact');
  });

  it.each([
    ['release=3.2.4', 'get() → p0:1'],
    ['release=3.2.11', 'only the method’s name'],
    ['dubbo=2.5.3', 'whole URLs'],
  ])('has no shares to show, given %s', async (consumer, text) => {
    const { members, message } = await read(registry([`${HASH}&methods=get`], consumer));
    expect(members).toEqual([]);
    expect(message).toContain(text);
  });

  it.each([
    ['side=provider', 'release=3.3.0', 'random', 'exact'],
    ['side=provider', undefined, 'random', 'hypothetical'],
    ['loadbalance=roundrobin', 'release=3.3.0', 'round-robin', 'exact'],
    ['loadbalance=leastactive', 'release=3.3.0', 'least-request', 'hypothetical'],
    ['side=provider', 'weight=5', 'dubbo-consistent', 'hypothetical'],
  ])('goes by the method that %s and %s select', async (provider, consumer, preset, kind) => {
    const { program, basis } = await read(registry([provider, provider], consumer));
    expect([program?.preset, basis?.kind]).toEqual([preset, kind]);
  });

  // On Dubbo 3.3.6, a provider that was 200 ms slower kept its third of the calls without `actives`.
  it('doesn’t promise that leastactive spares a slow provider', async () => {
    const provider = 'loadbalance=leastactive';
    const { basis } = await read(registry([provider, provider], 'release=3.3.0'));
    expect(basis?.text).toContain('fewer calls only if “actives” is set');
  });

  it.each([
    ['timestamp=-150000', '3.3.0', 25],
    ['timestamp=-150000', '2.7.14', 25],
    ['timestamp=-150000', '2.7.15', 6],
    ['timestamp=-150000&weight=40', '3.3.0', 10],
    ['timestamp=-1000', '3.3.0', 1],
    ['timestamp=9000', '3.3.0', 1],
    ['timestamp=-675000&warmup=900000', '3.3.0', 75],
  ])('has the shares during the warm-up of %s, for Dubbo %s', async (provider, release, weight) => {
    const ring = await read(registry([provider, 'side=provider'], `release=${release}`));
    const total = 100 + weight;
    expect(ring.members.map(({ shareNow }) => shareNow)).toEqual([weight / total, 100 / total]);
    expect(ring).toMatchObject({ changesWithTime: true, basis: { kind: 'hypothetical' } });
    expect(ring.basis?.text).toMatch(
      /^These shares apply once Dubbo’s warm-up ends, .* p1:1 gets \d+/,
    );
  });

  it.each([
    [['timestamp=-601000', 'side=provider'], undefined],
    [['timestamp=1e99', 'side=provider'], undefined],
    [[`timestamp=-1000&${HASH}`, HASH], undefined],
    // The difference may grow.
    [['timestamp=-1000', 'timestamp=-2000'], true],
  ])('has no other shares now with %j', async (providers, changesWithTime) => {
    const ring = await read(registry(providers, 'release=3.3.0'));
    expect(ring.members.map(({ shareNow }) => shareNow)).toEqual([undefined, undefined]);
    expect([ring.basis?.kind, ring.changesWithTime]).toEqual(['exact', changesWithTime]);
  });

  it('separates consumers whose releases hash differently', async () => {
    const tree = registry([HASH], 'release=3.2.10');
    register(tree, 'consumers', 'consumer://d/Orders?application=billing&release=3.3.0');
    expect((await read(tree, {})).basis?.text).toContain('hash differently: 3.2.10, 3.3.0');
    expect((await read(tree)).labels).toContain('Any method · from shop · consistenthash');
    expect((await read(tree, { application: 'shop' })).message).toContain('only the method’s name');
    expect((await read(tree, { application: 'billing' })).keyPrompt).toContain('first argument');
  });

  it('starts with the calls that are hashed, and lets a method beat the consumer', async () => {
    const tree = registry(
      ['find.hash.nodes=40&hash.nodes=80'],
      `${HASH}&hash.nodes=320&release=2.7.14`,
    );
    const ring = await read(tree);
    expect(ring.labels).toEqual([
      'Any method · random',
      'find() · random',
      '[Any method · from shop · consistenthash]',
      'find() · from shop · consistenthash',
    ]);
    expect(ring.nodes).toBe(320);
    expect(ring.basis?.text).toContain('consumer’s URL');
    expect((await read(tree, ring.variants?.[3]?.consumer)).nodes).toBe(40);
  });

  it('keeps groups, versions and tags apart', async () => {
    const tree = registry([
      'version=1',
      'version=2',
      'version=2&dubbo.tag=gray',
      'group=g&version=2',
    ]);
    const { variants = [] } = await read(tree);
    const rings = await Promise.all(variants.map(({ consumer }) => read(tree, consumer)));
    expect(rings.map(({ up }) => up).sort()).toEqual([['p0:1'], ['p1:1'], ['p2:1'], ['p3:1']]);
    expect((await read(tree, { group: '', version: '*' })).up).toEqual(['p0:1', 'p1:1']);
    expect((await read(tree, { version: '3' })).message).toContain('No provider has the group');
  });

  it('falls back to untagged providers, unless the tag is forced', async () => {
    const tree = registry(['side=provider', `${HASH}&dubbo.tag=gray`]);
    const blue = { 'dubbo.tag': 'blue' };
    expect((await read(tree, blue)).up).toEqual(['p0:1']);
    expect((await read(tree, { ...blue, 'dubbo.force.tag': 'true' })).up).toEqual([]);
    // A file that sets no tag describes untagged calls.
    expect((await read(tree, { loadbalance: 'consistenthash' })).up).toEqual(['p0:1']);
  });

  it("uses only the providers with the consumer's protocol", async () => {
    const tree = register(
      registry([HASH], `${HASH}&protocol=tri`),
      'providers',
      'tri://t:1/Orders',
    );
    expect((await read(tree, { application: 'shop' })).up).toEqual(['t:1']);
  });

  it('applies the settings of a configuration file', async () => {
    const file = { loadbalance: 'consistenthash', 'hash.nodes': '64' };
    const { up, nodes, basis } = await read(
      registry(['version=1&loadbalance=random'], 'version=1&release=3.3.0'),
      file,
    );
    expect([up, nodes, basis?.kind]).toEqual([['p0:1'], 64, 'exact']);
    expect(basis?.text).toContain('configuration file');
  });

  it('drops disabled providers, but not those with weight 0', async () => {
    const tree = registry([`${HASH}&weight=0`, HASH, `${HASH}&disabled=true`]);
    register(tree, 'configurators', 'override://p1:1/Orders?disabled=true');
    const { up, caveats } = await read(tree);
    expect(up).toEqual(['p0:1']);
    expect(caveats).toEqual([
      expect.stringMatching(/rule: p1:1/),
      expect.stringMatching(/ring: p0:1/),
    ]);
  });

  it('limits the number of rules, and says so', async () => {
    const tree = registry([HASH]);
    for (let i = 0; i < 200; i++) {
      register(tree, 'configurators', `override://a${i}:1/Orders?disabled=true`);
    }

    register(tree, 'configurators', 'override://p0:1/Orders?disabled=true');
    const { up, caveats } = await read(tree);
    expect([up, caveats]).toEqual([
      ['p0:1'],
      ['Only the first 200 of 201 override rules are applied.'],
    ]);
  });

  it('reports what it cannot read', async () => {
    const tree = registry([HASH], HASH).put(`${SERVICE}/providers/stray`);
    tree.denied.add(`${SERVICE}/consumers`);
    const { up, caveats, problems } = await read(tree);
    expect([up, problems.map(({ child }) => child)]).toEqual([['p0:1'], ['stray']]);
    expect(caveats).toEqual([expect.stringContaining(`${SERVICE}/consumers`)]);
  });
});

describe('whether a Dubbo ring is exact', () => {
  const RULES = '/dubbo/config/dubbo';
  const OVERRIDE = `${RULES}/com.example.Orders::.configurators`;
  const override = (parameters: string) =>
    `{scope: service, key: com.example.Orders, enabled: true, configs: [{side: consumer, providerAddresses: ['p0:1'], parameters: {${parameters}}}]}`;
  const mapped = (consumer = 'release=3.3.6') =>
    registry([`${HASH}&application=orders`, `${HASH}&application=orders`], consumer)
      .put('/dubbo/mapping/com.example.Orders', 'orders')
      .put('/services/orders/p0:1')
      .put('/services/orders/p1:1');
  const doubt = async (tree: MemoryTree, consumer?: ConsumerSettings) => {
    const { basis } = await read(tree, consumer);
    return basis?.kind === 'exact' ? 'none' : basis?.text;
  };

  it('depends on the instances, but not for Dubbo 2', async () => {
    expect(await doubt(mapped())).toBe('none');
    expect(await doubt(mapped().put('/services/orders/new:1'))).toBe(
      'Dubbo 3 may also call these instances in /services/orders: new:1.',
    );
    expect(await doubt(register(mapped(), 'providers', `dubbo://old:1/Orders?${HASH}`))).toBe(
      'Dubbo 3 may skip these providers, which aren’t in /services/orders: old:1.',
    );
    expect(await doubt(mapped('release=2.7.14').put('/services/orders/new:1'))).toBe('none');
  });

  it.each([
    [`${RULES}/com.example.Orders::.condition-router`, 'conditions: []'],
    ['/dubbo/config/DUBBO_SERVICEDISCOVERY_MIGRATION/web.migration', 'step: FORCE_APPLICATION'],
    [`${RULES}/orders.tag-router`, 'tags: []'],
    [`${RULES}/shop.configurators`, override('disabled: true')],
    [OVERRIDE, override('hash.nodes: 40')],
    [OVERRIDE, override('disabled: true')],
  ])('names the rule %s', async (path, rule) => {
    expect(await doubt(mapped().put(path, rule))).toContain(path);
  });

  it('names an emptied rule, and ignores those of others', async () => {
    expect(await doubt(mapped().put(OVERRIDE, '', { version: 2 }))).toContain(OVERRIDE);
    const tree = mapped();
    expect(await doubt(tree.put(`${RULES}/billing.tag-router`, 'tags: []'))).toBe('none');
  });

  it.each([RULES, '/services/orders'])('needs to read %s', async (path) => {
    const tree = mapped().put(RULES);
    tree.denied.add(path);
    expect(await doubt(tree)).toBe('Only part of the registry was read.');
  });

  it('goes by the registered consumers’ settings', async () => {
    const tree = mapped('release=3.3.6&hash.nodes=40');
    expect(await read(tree)).toMatchObject({ nodes: 40, basis: { kind: 'exact' } });
    expect(await doubt(tree, {})).toBe('No registered consumer makes these calls.');
    register(tree, 'consumers', 'consumer://d/Orders?application=shop&release=3.3.6&hash.nodes=8');
    expect(await doubt(tree)).toBe('The instances of shop have different settings.');
    expect(await doubt(mapped('release=3.3.6&loadbalance=adaptive'))).toContain('adaptive');
    expect(await doubt(mapped('release=3.3.6&sticky=true'))).toContain('sticky=true');
  });
});

it.each([
  ['zookeeper://a:2181?backup=b:2181,c&group=prod', '', 'a:2181,b:2181,c', '/prod'],
  ['zookeeper://ann:secret@a:2181,b:2181/ignored', 'test', 'a:2181,b:2181', '/test'],
  [
    'nacos://n:8848|zookeeper://${zookeeper.address:127.0.0.1}:2181',
    '',
    '127.0.0.1:2181',
    '/dubbo',
  ],
  ['a:2181', '', 'a:2181', '/dubbo'],
  ['zookeeper://${zk.host}:2181', '', '', '/dubbo'],
  ['', '', '', '/dubbo'],
  ['nacos://n:8848', '', undefined, undefined],
  ['N/A', '', undefined, undefined],
])('parses the registry address %j', (address, group, hosts, root) => {
  expect(parseRegistryAddress(address, group)).toEqual(root && { hosts, root });
});
