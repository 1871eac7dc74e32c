import { describe, expect, it } from 'vitest';
import { poolConfig } from '../../../../../src/domain/capacity/config/targets/pool';
import { isProblems } from '../../../../../src/domain/common/problem';
import { encodeUtf8 } from '../../../../../src/domain/common/textCoding';
import { parseMembers } from '../../../../../src/domain/rings/discovery/parse';
import { withStableIds } from '../../../../../src/domain/rings/placement/members';
import {
  computeMovement,
  groupMovementByServer,
} from '../../../../../src/domain/rings/placement/movement';
import { explainMovement } from '../../../../../src/domain/rings/placement/movementCauses';
import { findNeedlessMovement } from '../../../../../src/domain/rings/placement/needlessMovement';
import { presets } from '../../../../../src/domain/rings/placement/presets';
import type { Server } from '../../../../../src/domain/rings/placement/types';
import { applyWhatIf, tryWhatIf } from '../../../../../src/domain/rings/placement/whatIf';
import { effort } from '../../../../tools/vitest/long';
import { child, inputOf } from '../discovery/children';
import { addresses, ok, place } from './place';

/** Four shards at each of four addresses, a common twemproxy setup. */
const SHARDS: Server[] = Array.from({ length: 16 }, (_, i) => ({
  address: `127.0.0.1:${10_020 + (i % 4)}`,
  name: `master-shard-${i + 1}`,
}));
const KEYS = Array.from({ length: 4000 }, (_, i) => encodeUtf8(`${Math.sin(i)}:user`));
const NOTHING = { removed: [], added: [] };

describe('shards that share an address', () => {
  const now = place('twemproxy-ketama', SHARDS);

  it('reports the shard name as the owner, along with its address', () => {
    const why = now.explain(encodeUtf8('user:42'));
    expect(why.answer).toMatch(/^master-shard-\d+$/);
    expect(why.address).toBe(SHARDS[why.owner]?.address);
    expect(why.sentence).toContain(`server ${why.answer} → next in line master-shard-`);
    const nginx = place('nginx-consistent', SHARDS.slice(0, 4));
    expect(nginx.answerOf(encodeUtf8('user:42'))).toMatch(/^127\.0\.0\.1:/);
  });

  it('removes one shard by name, or all shards at an address', () => {
    const after = ok(tryWhatIf(now, { ...NOTHING, removed: ['master-shard-3'] }) ?? []);
    expect(after.servers).toHaveLength(15);
    const moved = computeMovement(now, after);
    expect(moved.moved).toBeCloseTo(now.shares()[2] ?? 0, 12);
    const rows = groupMovementByServer(now, after, moved);
    expect(rows).toHaveLength(16);
    expect(rows[2]).toMatchObject({ name: 'master-shard-3', address: '127.0.0.1:10022', gains: 0 });
    const gone = applyWhatIf(SHARDS, { ...NOTHING, removed: ['127.0.0.1:10020'] });
    expect(gone).toHaveLength(12);
  });

  it('moves every key when shards change address but keep their names', () => {
    const copy = SHARDS.map(({ name }, i) => ({ address: `10.0.0.1:${i + 1}`, name: name ?? '' }));
    expect(computeMovement(now, place('twemproxy-ketama', copy)).moved).toBeCloseTo(1, 9);
  });

  it('rejects duplicate shard names', () => {
    const [first] = SHARDS;
    const twice = now.withServers([first, first].flatMap((shard) => shard ?? []));
    expect(isProblems(twice) && twice[0]?.message).toMatch(/master-shard-1 is listed twice/);
  });

  it('reads shard names from znodes, but drops a name that all members share', () => {
    const read = (list: readonly Server[]) =>
      parseMembers(
        'json',
        inputOf(
          '/shards',
          list.map((server, i) => child(`n${i}`, JSON.stringify(server))),
        ),
      );
    const { members, problems } = read(SHARDS);
    expect(problems).toEqual([]);
    expect(members.map(({ name }) => name)).toEqual(SHARDS.map(({ name }) => name));
    const payments = read(['a:1', 'b:1'].map((address) => ({ address, name: 'payments' })));
    expect(payments.members.map(({ name }) => name)).toEqual([undefined, undefined]);
  });
});

it('treats server-template servers as distinct even though they share a DNS name', () => {
  const address = 'example.com:80';
  const servers = ['web1', 'web2', 'web3', 'web4'].map((name) => ({ name, address }));
  const before = place('haproxy-consistent', servers.slice(0, 3));
  const after = place('haproxy-consistent', servers);
  expect(computeMovement(before, after).moved).toBeCloseTo(after.shares()[3] ?? 0, 9);
});

it('places keys alike in a copy of a pool whose servers are named after the production addresses', () => {
  const production = addresses(...[1, 2, 3, 4].map((i) => `192.168.0.${i}:11211`));
  const copy = [1, 2, 3, 4].map((i) => ({ address: `127.0.0.1:${i}`, name: `192.168.0.${i}` }));
  const preset = 'twemproxy-ketama';
  expect(place(preset, copy).ownersOf(KEYS)).toEqual(place(preset, production).ownersOf(KEYS));
});

describe('named servers that get other addresses', () => {
  const at = (...hosts: number[]): Server[] =>
    hosts.map((host, i) => ({ name: `s${i + 1}`, address: `10.0.0.${host}:80` }));
  const named = presets.filter(({ names, assignment }) => names && !assignment).map(({ id }) => id);

  it.each(named)('%s moves the keys whose machine changes', (preset) => {
    const before = place(preset, at(1, 2, 3, 4));
    for (const servers of [at(2, 1, 3, 4), ...effort([], [at(7, 2, 3, 4), at(2, 2, 3, 4)])]) {
      const after = place(preset, servers);
      const moved = KEYS.filter(
        (key) =>
          before.servers[before.ownerOf(key)]?.address !== servers[after.ownerOf(key)]?.address,
      );
      expect(computeMovement(before, after).moved).toBeCloseTo(moved.length / KEYS.length, 1);
    }
  });

  it.each(['twemproxy-ketama', 'haproxy-consistent'])('%s tells equal names apart', (preset) => {
    const before = place(preset, at(1, 2));
    const after = place(preset, at(1, 7));
    const movement = explainMovement(before, after);
    expect(movement.causes.map(({ text }) => text)).toEqual(['all from s2 (10.0.0.2:80)']);
    expect(movement.needless).toBeUndefined();
    const names = groupMovementByServer(before, after, movement).map(({ name }) => name);
    expect(names).toEqual(['s1', 's2 (10.0.0.2:80)', 's2 (10.0.0.7:80)']);
  });
});

describe('HAProxy without ids', () => {
  const list = ['alpha', 'beta', 'gamma', 'delta'].map((name, i) => ({
    name,
    address: `10.0.0.${i + 1}:80`,
  }));
  const now = place('haproxy-consistent', list);
  const after = ok(tryWhatIf(now, { ...NOTHING, removed: ['beta'] }) ?? []);

  it('reports unnecessary movement and suggests the ids that prevent it', () => {
    const { moved } = computeMovement(now, after);
    const lost = now.shares()[1] ?? 0;
    const needless = findNeedlessMovement(now, after, moved);
    expect(moved - (needless?.share ?? 0)).toBeCloseTo(lost, 9);
    expect(needless?.share).toBeGreaterThan(0.2);
    expect(needless?.cure).toContain('alpha id 1, gamma id 3, delta id 4');
  });

  it('keeps the original names and ids in the generated configuration', () => {
    const servers = withStableIds(now.servers, [...after.servers, { address: '10.0.0.9:80' }]);
    const config = poolConfig({ servers, preset: 'haproxy-consistent' });
    const text = 'text' in config ? config.text : '';
    expect(text.match(/server .* weight/g)).toEqual([
      'server alpha 10.0.0.1:80 id 1 weight',
      'server gamma 10.0.0.3:80 id 3 weight',
      'server delta 10.0.0.4:80 id 4 weight',
      'server s5 10.0.0.9:80 id 5 weight',
    ]);
  });

  it('does not renumber servers when one is drained with weight 0', () => {
    const drained = list.map((server, i) => (i === 1 ? { ...server, weight: 0 } : server));
    const { moved } = computeMovement(now, ok(now.withServers(drained)));
    expect(moved).toBeCloseTo(now.shares()[1] ?? 0, 9);
  });
});

describe('adding a server in a what-if', () => {
  const now = place('nginx-consistent', addresses('10.0.0.1:80', '10.0.0.2:80'));

  it('parses its address, weight and zone', () => {
    const after = ok(tryWhatIf(now, { ...NOTHING, added: ['10.0.0.3:80=3@east'] }) ?? []);
    expect(after.servers[2]).toEqual({ address: '10.0.0.3:80', weight: 3, zone: 'east' });
  });

  it('rejects text that is not host:port', () => {
    const after = tryWhatIf(now, { ...NOTHING, added: ['nonsense'] });
    expect(isProblems(after) && after[0]?.message).toBe('"nonsense" is not a host:port.');
  });
});
