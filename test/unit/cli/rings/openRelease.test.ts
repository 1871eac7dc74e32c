/** HAProxy has two consistent rings, and its file doesn't say which applies. */

import { describe, expect, it } from 'vitest';
import { parseJsonLines, zkwInProcess } from '../../../integration/zkwProcess';
import {
  ask,
  askShares,
  CONSISTENT_URI,
  findHighest,
  haproxy,
  times,
  writeFile,
} from './askHeadroom';

const POOL = haproxy(4, CONSISTENT_URI);
const KEYS = times(40, (i) => `/item/${i}`);
const USUAL = '--set=release=usual';
const EARLY = '--set=release=early-3';
const RELEASES = [USUAL, EARLY];

const place = (...flags: string[]) =>
  zkwInProcess(['ring', 'place', '--pool', writeFile('haproxy.cfg', POOL), ...flags, ...KEYS]);
const listOwners = ({ stdout }: { stdout: string }): string[] =>
  stdout.split('\n', KEYS.length).map((line) => line.split('\t')[1] ?? '');

describe('zkw ring place', () => {
  it('keeps its two columns, and counts the keys that depend on the release', async () => {
    const usual = await place(USUAL);
    const early = await place(EARLY);
    const earlyOwners = listOwners(early);
    const open = await place();
    const differing = listOwners(open).filter((owner, i) => owner !== earlyOwners[i]);

    expect(open.stdout).toBe(usual.stdout);
    expect(differing.length).toBeGreaterThan(10);
    expect(open.stderr).toContain(`${differing.length} of 40 keys go to another server`);
    expect(`${usual.stderr}${early.stderr}`).not.toContain('HAProxy 3');
  });

  it('gives both owners as JSON, which is exact only with a release', async () => {
    type Row = { answer: string; otherAnswer?: string; state: string };
    const open = parseJsonLines(await place('--json')) as Row[];
    const early = parseJsonLines(await place('--json', EARLY)) as Row[];

    expect(open.map((row) => row.otherAnswer ?? row.answer)).toEqual(early.map((it) => it.answer));
    expect(open.filter((row) => row.otherAnswer === row.answer)).toEqual([]);
    expect(new Set(open.map(({ state }) => state))).toEqual(new Set(['hypothetical']));
    expect(new Set(early.map(({ state }) => state))).toEqual(new Set(['exact']));
  });
});

describe('the verdict', () => {
  it.each(times(8, (i) => 1_500 + 100 * i))(
    'is "Yes" only if both rings pass at %d requests/s',
    async (requests) => {
      const passes = [];
      for (const flag of RELEASES) {
        passes.push((await ask(POOL, requests, undefined, flag)).verdict === 'enough');
      }

      const { code, headroom } = await askShares(POOL, requests);
      expect(code).toBe([1, 3, 0][passes.filter(Boolean).length]);
      expect(headroom.lines[0]).not.toContain('assumption');
    },
  );

  it('names the ring that it depends on', async () => {
    const { lines } = await ask(POOL, 1_850);
    expect(lines[0]).toContain('your HAProxy isn’t an early release');
    expect(lines.join()).toContain(
      'With an early HAProxy 3 release, the busiest server would reach',
    );
  });

  it.each([2, 3, 4, 5, 6, 7, 8])(
    'has a count that holds on both rings of %d servers',
    async (size) => {
      const requests = 600 * size;
      const { serversToAdd, setting } = await ask(haproxy(size, CONSISTENT_URI), requests);
      const grown = haproxy(
        size + (serversToAdd ?? 0),
        CONSISTENT_URI,
        `check ${setting?.line ?? ''}`,
      );
      for (const flag of RELEASES) {
        expect(findHighest(await ask(grown, requests, undefined, flag))).toBeLessThan(0.705);
      }
    },
  );
});
