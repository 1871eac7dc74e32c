import { describe, expect, it } from 'vitest';
import { type Arc, layOutArcs } from '../../../../../media/rings/picture/arcLayout';
import {
  computeDistribution,
  type Distribution,
} from '../../../../../media/rings/state/distribution';
import { writeHeadline } from '../../../../../media/rings/state/headline';
import { pickHighlight } from '../../../../../media/rings/state/highlight';
import type { KeySummary } from '../../../../../media/rings/state/keySummary';
import { KeyPlacer } from '../../../../../media/rings/worker/keyPlacer';
import { sumOf } from '../../../../../src/domain/common/arithmetic';
import type { RingSettings } from '../../../../../src/domain/rings/settings';
import type { RingSnapshot, ToRingPage } from '../../../../../src/protocol/ring';
import { RingController } from '../../../../../src/ui/rings/controller';
import {
  INITIAL_MEMBERSHIP_STATE,
  toListedMembers,
} from '../../../../../src/ui/rings/memberWatcher';
import { servers } from '../../../domain/rings/placement/place';

const five = servers(5);
const [first, second] = five.map(({ address }) => address) as [string, string];

/** Returns the snapshot that the controller posts to the page for these settings. */
function snapshotFor(settings: Partial<RingSettings>): RingSnapshot {
  const posted: ToRingPage[] = [];
  const nothing = { dispose: () => {} };
  const whole = { members: { servers: five }, options: {}, whatIf: { removed: [], added: [] } };
  const controller = new RingController(
    { preset: 'twemproxy-ketama', ...whole, ...settings },
    {
      connections: { find: () => undefined },
      watchMembers: (members, onUpdate) => {
        const listed = 'servers' in members ? members.servers : [];
        onUpdate({ ...INITIAL_MEMBERSHIP_STATE, members: toListedMembers(listed) });
        return nothing;
      },
      keys: {
        readFile: () => Promise.resolve(new Uint8Array()),
        readLocalFile: () => Promise.reject(new Error('no such file')),
        childrenOf: () => Promise.resolve([]),
        watchFile: () => nothing,
      },
      post: (message) => void posted.push(message),
      runAction: () => {},
      notify: () => {},
      now: () => 0,
    },
  );
  controller.receive({ type: 'ready' });
  controller.dispose();
  const snapshot = posted.find(({ type }) => type === 'snapshot');
  if (snapshot?.type !== 'snapshot') throw new Error('no snapshot');
  return snapshot;
}

function keysOf(snapshot: RingSnapshot, pattern: string): KeySummary {
  const placer = new KeyPlacer();
  const list = { type: 'keyList', label: '', message: '', total: 0 } as const;
  placer.setKeys({ ...list, keys: { pattern } });
  return placer.place({
    placement: snapshot.placement,
    after: snapshot.placementAfter,
    servers: snapshot.servers.length,
    replicas: 1,
    distinctZones: false,
  });
}

const sentence = (snapshot: RingSnapshot, distribution: Distribution): string =>
  writeHeadline(snapshot, pickHighlight(undefined, snapshot, distribution, undefined)).join(' | ');

const arcsOf = (snapshot: RingSnapshot) =>
  layOutArcs(snapshot, computeDistribution(snapshot, undefined));
const lengthOf = (arcs: readonly Arc[]): number => sumOf(arcs, ({ from, to }) => to - from);

describe('ring chart', () => {
  it("divides the ring into arcs that add up to each server's share", () => {
    const snapshot = snapshotFor({});
    const { hasPositions, owned, moved } = arcsOf(snapshot);
    expect([hasPositions, moved, owned.at(-1)?.to]).toEqual([true, [], 1]);
    owned.forEach(({ from, owner }, i) => {
      expect(from).toBe(owned[i - 1]?.to ?? 0);
      expect(owner).not.toBe(owned[i - 1]?.owner);
    });
    snapshot.servers.forEach(({ share }, i) => {
      expect(lengthOf(owned.filter(({ owner }) => owner === i))).toBeCloseTo(share, 9);
    });
  });

  it("marks exactly the removed server's arcs, with their new owners", () => {
    const snapshot = snapshotFor({ whatIf: { removed: [first], added: [] } });
    const { owned } = arcsOf(snapshotFor({}));
    const { moved } = arcsOf(snapshot);
    const removed = snapshot.servers.findIndex(({ address }) => address === first);
    const lost = owned.filter(({ owner }) => owner === removed);
    expect(lengthOf(moved)).toBeCloseTo(lengthOf(lost), 9);
    for (const { from, to, owner } of moved) {
      expect(lost.some((arc) => arc.from <= from && to <= arc.to)).toBe(true);
      expect(owner).not.toBe(removed);
    }
  });

  it('shows shares instead of positions if the what-if changes the hash', () => {
    const snapshot = snapshotFor({
      whatIf: { removed: [], added: [], options: { hash: 'murmur' } },
    });
    const { hasPositions, owned, moved } = arcsOf(snapshot);
    expect([hasPositions, owned.length]).toEqual([false, 5]);
    expect(lengthOf(moved)).toBeCloseTo(snapshot.after?.moved ?? NaN, 2);
  });
});

describe('ring headline', () => {
  it.each([
    [0.15, /^25% of the hash space has no owner/],
    [0.2, /shared fairly/],
  ])('leads with what has no owner, if five leaders own %d each', (share, expected) => {
    const ring = snapshotFor({});
    const leaders = ring.servers.map((server) => ({ ...server, share }));
    const snapshot = { ...ring, isAssigned: true, servers: leaders };
    expect(sentence(snapshot, computeDistribution(snapshot, undefined))).toMatch(expected);
  });

  it('singles out no server of an even ring', () => {
    const snapshot = snapshotFor({ preset: 'modulo' });
    const headline = sentence(snapshot, computeDistribution(snapshot, undefined));
    expect(headline).toContain('The hash space is shared fairly | ');
    expect(headline).not.toContain(' gets ');
  });

  it.each([
    ['an even', { preset: 'modulo' }],
    ['an uneven', { members: { servers: servers(20) } }],
  ])('speaks of the hash space of %s ring, and asks for keys until it has some', (_, settings) => {
    const snapshot = snapshotFor(settings);
    const headline = (keys?: KeySummary) => sentence(snapshot, computeDistribution(snapshot, keys));
    expect(headline()).toMatch(/hash space.* \| \[\[Load your keys]]/);
    expect(headline(keysOf(snapshot, 'k{1..200}'))).not.toMatch(/hash space|Load your keys/);
  });

  it('names the most loaded server', () => {
    const snapshot = snapshotFor({ members: { servers: servers(20) } });
    const distribution = computeDistribution(snapshot, undefined);
    expect(sentence(snapshot, distribution)).toMatch(
      / gets [\d.]+% of the hash space \| That is 1\.\d\d× its fair/,
    );
    expect(sentence(snapshot, distribution)).toContain(`${distribution.mostLoaded?.name} gets`);
  });

  it('ranks weighted servers by their shares once there are rates', () => {
    const snapshot = snapshotFor({ members: { servers: servers(12, (i) => (i < 6 ? 1 : 4)) } });
    const { all, mostLoaded } = computeDistribution(snapshot, undefined, undefined, true);
    const shares = all.map(({ now }) => now);
    expect(shares).toEqual([...shares].sort((a, b) => b - a));
    expect(mostLoaded).toBe(all[0]);
  });

  it('explains with its weight why a small arc is the most loaded', () => {
    const weighted = servers(12).map((server, i) => ({ ...server, weight: i < 6 ? 1 : 4 }));
    const snapshot = snapshotFor({ members: { servers: weighted } });
    expect(sentence(snapshot, computeDistribution(snapshot, undefined))).toContain(
      'the fair share for its weight of 1.',
    );
    const dubbo = snapshotFor({ members: { servers: weighted }, preset: 'dubbo-consistent' });
    expect(computeDistribution(dubbo, undefined).isWeighted).toBe(false);
  });

  it.each([
    [0.3, true],
    [0.1, false],
  ])('blames a key with %d of the requests only if it explains the excess', (share, isBlamed) => {
    const snapshot = snapshotFor({});
    const hotKeys = [
      { index: 0, key: '/elsewhere', sample: '', owner: 1, share: 0.35, kind: 'key' as const },
      { index: 1, key: '/hot', sample: '', owner: 0, share, kind: 'key' as const },
    ];
    const traffic = { requests: 900, loads: [0.5, 0.4, 0.1, 0, 0], hotKeys };
    const distribution = computeDistribution(snapshot, {
      ...keysOf(snapshot, 'k{1..20}'),
      ...traffic,
    });
    expect(sentence(snapshot, distribution)).toContain(
      `${first} gets 50% of the requests${isBlamed ? ', because of /hot' : ''} |`,
    );
  });

  it('says so when one server gets everything', () => {
    const snapshot = snapshotFor({ options: { hash: 'crc32' } });
    const distribution = computeDistribution(snapshot, undefined);
    expect(sentence(snapshot, distribution)).toMatch(/ is 5\.00× its fair share/);
  });

  it('describes the keys instead of the hash space when keys are loaded', () => {
    const snapshot = snapshotFor({});
    const few = keysOf(snapshot, 'k{1..20}');
    const distribution = computeDistribution(snapshot, few);
    expect(sentence(snapshot, distribution)).toContain('% of 20 keys');
  });

  it('reports how much of the hash space, or of the loaded keys, a what-if moves', () => {
    const snapshot = snapshotFor({ whatIf: { removed: [second], added: [] } });
    const moved = (keys?: KeySummary) => sentence(snapshot, computeDistribution(snapshot, keys));
    expect(moved()).toMatch(/^Preview: without \S+ \| \d\d% of the hash space would move/);
    expect(moved(keysOf(snapshot, 'user:{1..2000}'))).toMatch(/% of 2,000 keys would move/);
  });
});

it.each([
  ['uri whole', 'of 100 keys would'],
  ['hdr(host)', 'Movement is unknown'],
])(
  'after a change to balance %s, shows only the movement that keys can measure',
  (balance, text) => {
    const snapshot = snapshotFor({
      preset: 'haproxy-consistent',
      options: { balance: 'uri' },
      whatIf: { removed: [first], added: [], options: { balance } },
    });
    const distribution = computeDistribution(snapshot, undefined);
    expect(sentence(snapshot, distribution)).toMatch(/Movement is unknown/);
    const counted = computeDistribution(snapshot, keysOf(snapshot, '/a/{1..100}'));
    expect(sentence(snapshot, counted)).toContain(text);
    expect(layOutArcs(snapshot, counted).moved.length > 0).toBe(balance === 'uri whole');
  },
);
