import { describe, expect, it } from 'vitest';
import { isProblems } from '../../../../src/domain/common/problem';
import { encodeUtf8 } from '../../../../src/domain/common/textCoding';
import type { RegisteredServer } from '../../../../src/domain/rings/discovery/parse';
import { createPlacement } from '../../../../src/domain/rings/placement/createPlacement';
import type { Placement } from '../../../../src/domain/rings/placement/placement';
import type { WhatIf } from '../../../../src/domain/rings/placement/whatIf';
import { usablePresets } from '../../../../src/domain/rings/presetChoice';
import type { PoolRing } from '../../../../src/domain/rings/proxies/pool';
import { readPools } from '../../../../src/domain/rings/proxies/readPools';
import { computeRing, type RingResult } from '../../../../src/ui/rings/compute';
import { computeKeyTrace } from '../../../../src/ui/rings/keyTrace';
import { describeMembershipChange } from '../../../../src/ui/rings/membershipChange';
import { toListedMembers } from '../../../../src/ui/rings/memberWatcher';
import { applyMessage } from '../../../../src/ui/rings/settings';

const memberOf = (address: string, more: Partial<RegisteredServer> = {}): RegisteredServer => ({
  address,
  state: 'up',
  child: address,
  ...more,
});
const MEMBERS = [1, 2, 3].map((i) => memberOf(`10.0.0.${i}:11211`));
const NOTHING: WhatIf = { removed: [], added: [] };

function ringOf(
  whatIf = NOTHING,
  preset = 'twemproxy-ketama',
  members: readonly RegisteredServer[] = MEMBERS,
): RingResult {
  const result = computeRing({ members, preset, options: {}, whatIf });
  if (isProblems(result)) throw new Error(result[0]?.message);
  return result;
}

function placementOf(members: readonly RegisteredServer[], preset = 'twemproxy-ketama'): Placement {
  const placement = createPlacement(preset, members);
  if (isProblems(placement)) throw new Error(placement[0]?.message);
  return placement;
}

describe('computeRing', () => {
  it('says why a server in a proxy’s file gets no keys', () => {
    const lines = ['', 'backup', 'disabled', 'backup disabled'].map(
      (words, i) => `  server s${i} 10.0.0.${i}:80 ${words}`,
    );
    const [pool] = readPools(['backend b', '  balance uri', ...lines].join('\n'), 'haproxy.cfg');
    if (!pool || 'reason' in pool) throw new Error('no pool');

    const { servers } = ringOf(NOTHING, pool.preset, toListedMembers(pool.servers));
    expect(servers.map(({ state, share }) => [state, share])).toEqual([
      ['', 1],
      ['standby', 0],
      ['down', 0],
      ['down', 0],
    ]);
  });

  it('reports no gains, losses or moved arcs if the movement is unknown', () => {
    const whatIf = { removed: ['10.0.0.1:11211'], added: [], options: { hash_tag: '{}' } };
    const { afterView, servers } = ringOf(whatIf);
    expect(afterView?.unknown).toMatch(/^Movement is unknown/);
    expect(afterView?.isSameSpace).toBe(false);
    expect(servers.flatMap(({ after }) => [after?.gain, after?.loss])).toEqual([0, 0, 0, 0, 0, 0]);
  });

  it('returns the server shares and counts the points', () => {
    const { view, servers } = ringOf();
    const placement = placementOf(MEMBERS);
    expect(servers.map(({ share }) => share)).toEqual([...placement.shares()]);
    expect(view.virtualNodes).toBe(480);
    expect(view.pointsPerServer).toEqual([160, 160]);
  });

  it('shows only the range that the key hash can produce', () => {
    const input = { members: MEMBERS, preset: 'twemproxy-ketama', whatIf: NOTHING };
    const ring = computeRing({ ...input, options: { hash: 'crc32' } });
    if (isProblems(ring)) throw new Error(ring[0]?.message);
    // This hash has only 15 bits, so one server owns the whole range.
    expect(ring.view.ends[0]).toBe(1);
  });

  it("maps each owner after a what-if to its server's row", () => {
    const whatIf = { removed: ['10.0.0.1:11211'], added: ['10.0.0.9:11211'] };
    const { servers, afterView } = ringOf(whatIf);
    expect(servers.map(({ address, change }) => [address, change])).toEqual([
      ['10.0.0.1:11211', 'removed'],
      ['10.0.0.2:11211', undefined],
      ['10.0.0.3:11211', undefined],
      ['10.0.0.9:11211', 'added'],
    ]);
    const [first, , , ninth] = servers;
    expect([...new Set(afterView?.owners)].sort()).toEqual([1, 2, 3]);
    expect(first?.after).toMatchObject({ share: 0, gain: 0 });
    expect(first?.after?.loss).toBeCloseTo(first?.share ?? 0, 12);
    expect(ninth?.after?.gain).toBeCloseTo(ninth?.after?.share ?? 0, 12);
  });

  it("moves exactly the removed server's share, matching a brute-force count", () => {
    const { servers, afterView } = ringOf({ removed: ['10.0.0.2:11211'], added: [] });
    expect(afterView?.error).toBe(0);
    expect(afterView?.moved).toBeCloseTo(servers[1]?.share ?? 0, 12);
    const before = placementOf(MEMBERS);
    const after = placementOf(MEMBERS.filter((_, i) => i !== 1));
    const keys = Array.from({ length: 20_000 }, (_, i) => encodeUtf8(`${i * 7919}`));
    const moved = keys.filter((key) => before.answerOf(key) !== after.answerOf(key)).length;
    expect(afterView?.moved).toBeCloseTo(moved / keys.length, 1);
  });

  it('compares with another preset', () => {
    const { after } = ringOf({ ...NOTHING, preset: 'nginx-consistent' });
    expect(after?.preset.id).toBe('nginx-consistent');
  });

  it('computes a view for every selectable preset', () => {
    const members = MEMBERS.map(({ address }, i) =>
      memberOf(address, { name: `n${i}`, id: i + 1 }),
    );
    for (const { id } of usablePresets) {
      const { view, servers } = ringOf(NOTHING, id, members);
      expect(view.owners.every((owner) => owner < 3)).toBe(true);
      expect(servers.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1, 6);
    }
  });

  it('gives a server that is down no share and no fair share', () => {
    const [, ...rest] = MEMBERS;
    const down = memberOf('10.0.0.1:11211', { state: 'down', down: true });
    const { servers, view } = ringOf(NOTHING, 'twemproxy-ketama', [down, ...rest]);
    expect(servers[0]).toMatchObject({ share: 0, fair: 0, state: 'down' });
    expect(view.virtualNodes).toBe(320);
  });

  it('returns problems for invalid input', () => {
    const input = { members: MEMBERS, preset: 'twemproxy-ketama', options: { hash: 'none' } };
    expect(isProblems(computeRing({ ...input, whatIf: NOTHING }))).toBe(true);
    const added = { removed: [], added: [''] };
    expect(isProblems(computeRing({ ...input, options: {}, whatIf: added }))).toBe(true);
  });

  it('shows shards that share an address as separate named rows', () => {
    const members = ['one', 'two', 'three'].map((name) => memberOf('10.0.0.1:1', { name }));
    const { servers, afterView } = ringOf({ removed: ['two'], added: [] }, undefined, members);
    expect(servers.map(({ label, change }) => [label, change])).toEqual([
      ['one', undefined],
      ['two', 'removed'],
      ['three', undefined],
    ]);
    expect(afterView?.moved).toBeCloseTo(servers[1]?.share ?? 0, 12);
  });

  describe('with a newer version of the pool', () => {
    const named = ['a', 'b', 'c'].map((name, i) => memberOf(`10.0.0.${i + 1}:80`, { name }));
    const later = named.map(({ address, name = '' }) => ({ address, name }));
    const ringWith = (whatIf: WhatIf, servers: PoolRing['servers']): RingResult => {
      const preset = 'haproxy-consistent';
      const next = { preset, options: {}, servers, warnings: [] };
      const result = computeRing({ members: named, preset, options: {}, whatIf, next });
      if (isProblems(result)) throw new Error(result[0]?.message);
      return result;
    };

    it('treats a server whose address changed as a different server', () => {
      const servers = later.with(1, { address: '10.0.0.9:80', name: 'b' });
      const { afterRows, servers: rows, afterView } = ringWith(NOTHING, servers);
      expect([...afterRows]).toEqual([0, 3, 2]);
      expect(rows.map(({ address }) => address)).toEqual(['a', 'b 10.0.0.2:80', 'c', 'b']);
      expect(afterView?.moved).toBeGreaterThan(0.2);
    });

    it('matches renamed servers and applies a what-if by their new names', () => {
      const first = { address: '10.0.0.9:80', name: 'a' };
      const rest = ['b', 'c', 'd'].map((name, i) => ({ address: `10.0.0.${i + 1}:80`, name }));
      const { afterRows, servers: rows } = ringWith(NOTHING, [first, ...rest]);
      expect([...afterRows]).toEqual([3, 0, 1, 2]);
      expect(rows.map(({ address }) => address)).toEqual(['b', 'c', 'd', 'a']);
      const without = ringWith({ removed: ['a'], added: [] }, [first, ...rest]);
      expect(without.after?.servers).toEqual(rest);
      expect(without.servers[3]).toMatchObject({ address: 'a', change: 'removed' });
    });

    it('applies a what-if to the newer pool', () => {
      const { after } = ringWith({ removed: ['a'], added: [] }, later.slice(0, 2));
      expect(after?.servers.map(({ name }) => name)).toEqual(['b']);
    });
  });

  it('escapes bidirectional control characters in names', () => {
    const { servers } = ringOf({ removed: [], added: [] }, 'dubbo-consistent', [
      memberOf('10.0.0.1:1', { zone: 'a\u202eb' }),
    ]);
    expect(servers[0]?.zone).toBe('a\\u{202e}b');
  });
});

describe('key trace', () => {
  it('traces a key to its current owner and its owner after the what-if', () => {
    const result = ringOf({ removed: ['10.0.0.2:11211'], added: [] });
    const moving = Array.from({ length: 60 }, (_, i) => `${i * 7919}`).filter(
      (key) => result.before.ownerOf(encodeUtf8(key)) === 1,
    );
    for (const typed of moving) {
      const { typed: chain } = computeKeyTrace(7, { typed }, result);
      const { hashHex } = result.before.explain(encodeUtf8(typed));
      expect(chain).toMatchObject({
        key: typed,
        owner: 1,
        place: (parseInt(hashHex, 16) + 0.5) / 2 ** 32,
      });
      const later = result.after?.answerOf(encodeUtf8(typed));
      expect(result.servers[chain?.movesTo ?? -1]?.address).toBe(later);
    }

    expect(moving.length).toBeGreaterThan(0);
  });

  it('takes fallbacks, replicas and steps from the what-if ring', () => {
    const [gone, ...rest] = MEMBERS;
    const result = ringOf({ removed: [gone?.address ?? ''], added: [] });
    for (const typed of ['a', 'b', 'c', 'd', 'cart:777', 'user:42']) {
      for (const replicas of [1, 2]) {
        const trace = computeKeyTrace(1, { typed, replicas }, result).typed;
        const rows = [trace?.movesTo ?? trace?.owner ?? -1, ...(trace?.others ?? [])];
        const named = rows.map((row) => result.servers[row]?.address);
        expect(new Set(named)).toEqual(new Set(rest.map(({ address }) => address)));
        expect(JSON.stringify(trace?.steps)).not.toContain(gone?.address);
      }
    }
  });

  it('lists a distinct server for each replica', () => {
    const { typed } = computeKeyTrace(1, { typed: 'a', replicas: 3 }, ringOf());
    expect(new Set([typed?.owner, ...(typed?.others ?? [])]).size).toBe(3);
    expect(typed?.steps.find(({ label }) => label === 'Replicas')?.value).toMatch(/, /);
  });

  it('is undefined without a key or a ring', () => {
    expect(computeKeyTrace(1, { typed: '' }, ringOf()).typed).toBeUndefined();
    expect(computeKeyTrace(1, { typed: 'a' }, undefined).typed).toBeUndefined();
  });

  it('places an example, from the loaded keys if there are any, until a key is typed', () => {
    const result = ringOf();
    const owner = result.before.ownerOf(encodeUtf8('user:42'));
    expect(computeKeyTrace(1, { typed: '' }, result).example).toMatchObject({
      key: 'user:42',
      owner,
    });
    const loaded = Array.from({ length: 500 }, (_, i) => `${i}-own`);
    expect(computeKeyTrace(1, { typed: '', loaded }, result).example?.key).toBe('0-own');
    expect(computeKeyTrace(1, { typed: 'a' }, result).example).toBeUndefined();
  });

  it('prefers an example that the what-if moves', () => {
    const { before } = ringOf();
    const loaded = 'abcdefgh'.split('').map((letter) => `${letter}-own-key`);
    const [first, ...others] = loaded.map((key) => before.ownerOf(encodeUtf8(key)));
    const owner = others.find((other) => other !== first) ?? -1;
    const result = ringOf({ ...NOTHING, removed: [before.servers[owner]?.address ?? ''] });
    const { example } = computeKeyTrace(1, { typed: '', loaded }, result);
    expect(example?.owner).toBe(owner);
  });

  describe.each([
    ['ring', []],
    ['ring', Array.from({ length: 2_000 }, (_, i) => `own-${i}`)],
    ['nginx-ip-hash', []],
    ['rendezvous', []],
    ['twemproxy-ketama', []],
  ])('among 50 servers (%s, case %#)', (preset, loaded) => {
    const members = Array.from({ length: 50 }, (_, i) => memberOf(`10.0.0.${i}:80`));
    const ring = ringOf(NOTHING, preset, members);
    const exampleOf = (result: RingResult, server: number, key?: string) =>
      computeKeyTrace(
        1,
        { typed: '', loaded, example: { type: 'exampleKey', key, server } },
        result,
      ).example;

    it('finds an example for whichever server the headline names', () => {
      expect(members.map((_, i) => exampleOf(ring, i)?.owner)).toEqual([...members.keys()]);
    });

    it('finds an example that moves, even if a hot key stays', () => {
      const hot = exampleOf(ring, 49)?.key;
      for (const [i, { address }] of members.slice(0, 3).entries()) {
        const result = ringOf({ ...NOTHING, drained: [address] }, preset, members);
        expect(exampleOf(result, 49, hot)?.owner).toBe(i);
      }
    });
  });

  it('uses an address as the example if the program hashes client addresses, and refuses other keys', () => {
    const result = ringOf(NOTHING, 'nginx-ip-hash');
    expect(computeKeyTrace(1, { typed: '' }, result).example?.owner).toBeGreaterThanOrEqual(0);
    const { typed } = computeKeyTrace(1, { typed: 'user:1' }, result);
    expect(typed).toMatchObject({ owner: -1, answer: 'not an IP address' });
  });
});

describe('membership events', () => {
  it('describes servers that joined, left or changed weight', () => {
    const [a, b, c] = MEMBERS as [RegisteredServer, RegisteredServer, RegisteredServer];
    expect(describeMembershipChange([a, b], [b, c])).toBe(
      '10.0.0.3:11211 joined, 10.0.0.1:11211 left',
    );
    expect(describeMembershipChange([a], [{ ...a, weight: 3 }])).toBe(
      '10.0.0.1:11211 weight 1 → 3',
    );
    expect(describeMembershipChange([], [a, b, c])).toBe('3 servers joined');
    expect(describeMembershipChange([a], [a])).toBeUndefined();
  });
});

describe('ring settings', () => {
  it('applies webview messages', () => {
    const members = { connection: 'a', path: '/' };
    const settings = { members, options: { hash: 'md5' }, whatIf: NOTHING };
    expect(applyMessage(settings, { type: 'setFormat', kind: 'nonsense' }).members).toEqual(
      members,
    );
    const listed = { ...settings, members: { servers: [{ address: 'a:1' }, { address: 'b:1' }] } };
    expect(applyMessage(listed, { type: 'keepIds' }).members).toEqual({
      servers: [
        { address: 'a:1', id: 1 },
        { address: 'b:1', id: 2 },
      ],
    });
    const replicated = applyMessage(settings, { type: 'replicas', count: 3, distinctZones: true });
    expect(replicated).toMatchObject({ replicas: 3, distinctZones: true });
    expect(applyMessage(replicated, { type: 'replicas', count: 1, distinctZones: false })).toEqual(
      settings,
    );
  });
});

it('gives a new server no earlier weight', () => {
  const heavy = MEMBERS.map((member) => ({ ...member, weight: 2 }));
  const { servers } = ringOf({ removed: [], added: ['10.0.0.9:80'] }, 'ring', heavy);
  expect(servers.at(-1)).toMatchObject({ change: 'added', weight: 2, after: { weight: 2 } });
});

it('marks the points of a 31-bit hash around the whole ring', () => {
  const options = { hash: 'fnv_mixed', points: 5 };
  const result = computeRing({ members: MEMBERS, preset: 'ring', options, whatIf: NOTHING });
  expect(!isProblems(result) && result.view.points?.at(-1)?.at).toBeGreaterThan(0.5);
});
