/** Edits many configurations in each way, and lets the real programs judge the files. */

import { beforeAll, describe, expect, it } from 'vitest';
import { isUp, nameOf } from '../../../src/domain/rings/placement/members';
import type { Placement } from '../../../src/domain/rings/placement/placement';
import type { WhatIf } from '../../../src/domain/rings/placement/whatIf';
import type { PoolRing } from '../../../src/domain/rings/proxies/pool';
import { withDirectory } from '../../tools/placement/temporary';
import { CONFIGS } from './editedConfigs';
import { prepare, startMocks } from './editedProxies';

const KEYS = 100;
/** A user's own server takes over a removed one's line. Those of a fix, such as `new1`, go last. */
const SPARE = 'spare:80';
const OTHER_ALGORITHM: Readonly<Record<string, string>> = {
  'haproxy-consistent': 'haproxy-map',
  'haproxy-map': 'haproxy-consistent',
  'nginx-consistent': 'nginx-hash',
  'nginx-hash': 'nginx-consistent',
  'nginx-ip-hash': 'nginx-consistent',
  'twemproxy-ketama': 'twemproxy-modula',
  'twemproxy-modula': 'twemproxy-ketama',
};

beforeAll(startMocks);

function listChanges({ servers, preset }: PoolRing, program: string): [string, Partial<WhatIf>][] {
  const [first = '', second = '', third = ''] = servers.map(nameOf);
  const changes: [string, Partial<WhatIf>][] = [
    ['remove the first', { removed: [first] }],
    ['remove the third', { removed: [third] }],
    ['add two', { added: ['new1:80', 'new2:80=2'] }],
    ['replace the second', { removed: [second], added: [SPARE] }],
    ['replace one with two', { removed: [first], added: [SPARE, 'new2:80'] }],
    ['drain', { drained: [first] }],
    ['reweight', { weights: { [first]: 5, [third]: 7 } }],
  ];
  const other = OTHER_ALGORITHM[preset];
  if (other) changes.push(['switch the algorithm', { preset: other }]);
  if (other && program !== 'nginx') {
    changes.push(['change the hash', { options: { hash: 'crc32' } }]);
  }

  return changes;
}

/** The keys differ at their start, or FNV would send them all to one server. */
const listKeys = ({ keyKind }: Placement, length = KEYS): string[] =>
  Array.from({ length }, (_, i) =>
    keyKind === 'address' ? `10.${i}.${(i * 7) % 256}.1` : `/${(i * 7_919) % 10_007}/item`,
  );

/** In one full round, a policy gives each server as many requests as its weight. */
const listTurns = ({ servers }: Placement): string[] =>
  servers.filter(isUp).flatMap(({ address, weight = 1 }) => Array<string>(weight).fill(address));

it('has at least 30 configurations', () => {
  expect(Object.keys(CONFIGS).length).toBeGreaterThanOrEqual(30);
});

it.each(Object.entries(CONFIGS))('%s', { timeout: 300_000 }, (_, config) =>
  withDirectory(async (directory) => {
    const { pool, edit, ask } = prepare(config, directory);
    for (const [change, whatIf] of listChanges(pool, config.program)) {
      const refusal = config.refusals?.[change];
      if (refusal) {
        expect(() => edit(whatIf), change).toThrow(refusal);
        continue;
      }

      const { text, after } = edit(whatIf);
      const context = `${change}:\n${text}`;
      expect(text, context).not.toMatch(/new\d|spare:80/);
      if (after.preset.policy) {
        const turns = listTurns(after);
        const real = await ask(text, listKeys(after, turns.length));
        expect(real.sort(), context).toEqual(turns.sort());
      } else {
        const keys = listKeys(after);
        const owners = keys.map((key) => after.servers[after.ownerOf(Buffer.from(key))]?.address);
        expect(await ask(text, keys), context).toEqual(owners);
      }
    }
  }),
);

describe('in the real program', { timeout: 120_000 }, () => {
  it.each([
    ['HAProxy with implicit IDs', [], 0.14],
    ['HAProxy with some IDs', [], 0.25],
    ['HAProxy map-based', [SPARE], 0.25],
    ['nginx ip_hash', [SPARE], 0.25],
    ['twemproxy without names', [SPARE], 0.25],
    ['twemproxy modula', [SPARE], 0.25],
  ])('only the keys of the first server move: %s', (name, added, share) =>
    withDirectory(async (directory) => {
      const { source, pool, edit, ask } = prepare(CONFIGS[name] ?? expect.unreachable(), directory);
      const first = pool.servers[0] ?? expect.unreachable();
      const { text, after, moved = 0 } = edit({ removed: [nameOf(first)], added });
      const keys = listKeys(after, 250);
      const old = await ask(source.text, keys);
      const losers = (await ask(text, keys)).flatMap((owner, i) =>
        owner === old[i] ? [] : old[i],
      );
      expect(new Set(losers)).toEqual(new Set([first.address]));
      expect(Math.abs(moved - share)).toBeLessThan(0.1);
      expect(Math.abs(moved - losers.length / keys.length)).toBeLessThan(0.1);
    }),
  );

  it('each cookie returns to its server', () =>
    withDirectory(async (directory) => {
      const { edit, ask } = prepare(
        CONFIGS['HAProxy with cookies'] ?? expect.unreachable(),
        directory,
      );
      const { text, after } = edit({ added: ['new1:80', 'new2:80'] });
      const visits = after.servers.flatMap((server) => [server, server]);
      expect(await ask(text, visits.map(nameOf))).toEqual(visits.map(({ address }) => address));
    }));
});
