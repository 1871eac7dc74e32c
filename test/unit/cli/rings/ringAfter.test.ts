import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { RingValues } from '../../../../src/cli/rings/resolveRing';
import { resolveRingChange } from '../../../../src/cli/rings/ringAfter';
import { withSize } from '../../../../src/domain/rings/placement/appliedChanges';
import { zkwInProcess } from '../../../integration/zkwProcess';
import { servers } from '../../domain/rings/placement/place';
import { CONSISTENT_URI, haproxy } from './askHeadroom';

const folder = mkdtempSync(join(tmpdir(), 'zkw-after-'));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, settings: object): string {
  const file = join(folder, `${name}.zkring.json`);
  writeFileSync(file, JSON.stringify({ members: { servers: servers(3) }, ...settings }));
  return file;
}

const nginx = (key: string) => ({ preset: 'nginx-consistent', options: { key } });

it.each([
  [{ preset: 'ring' }, { preset: 'jump' }, /in the order that you gave/],
  [{ preset: 'ring' }, { preset: 'haproxy-consistent' }, /early HAProxy 3/],
  [{ preset: 'ring' }, { preset: 'rendezvous' }, /^Clients differ in details[^.]*\.$/],
  [{ preset: 'modulo' }, { preset: 'jump' }, /^$/],
  [nginx('$uri'), nginx('$request_uri'), /^$/],
  [nginx('$request_uri'), nginx('$uri'), /^$/],
  [nginx('$uri'), nginx('$document_uri'), /^$/],
])('states what a change from %j to %j adds to the conditions', async (before, whatIf, caveats) => {
  const values = { pool: save('before', { ...before, whatIf }) } as RingValues;
  for (const to of [undefined, save('after', whatIf)]) {
    const { state } = await resolveRingChange(values, to);
    expect(state.caveats.join()).toMatch(caveats);
  }
});

it.each([
  [undefined, 5],
  [4, 4],
  [3, 3],
])('adds two servers to three only up to the size %s', async (size, expected) => {
  const pool = save('sized', { whatIf: { added: ['new1:80', 'new2:80'], size } });
  const { after } = await resolveRingChange({ pool } as RingValues, undefined);
  expect(after.servers).toHaveLength(expected);
});

it('ends a stored fix once the pool has other servers', async () => {
  const countAfter = async (madeFor: number): Promise<number> => {
    const whatIf = withSize({ removed: [], added: ['new1:80', 'new2:80'] }, servers(madeFor));
    const pool = save('fixed', { whatIf });
    return (await resolveRingChange({ pool } as RingValues, undefined)).after.servers.length;
  };

  expect([await countAfter(3), await countAfter(2)]).toEqual([5, 3]);
});

it('moves as much for a ring file’s what-if as zkw ring edit does', async () => {
  const config = join(folder, 'haproxy.cfg');
  writeFileSync(config, haproxy(6, CONSISTENT_URI));
  const members = { file: 'haproxy.cfg', pool: 'web' };
  const pool = save('edited', { members, whatIf: { removed: ['s1'] } });
  const move = await zkwInProcess(['ring', 'move', '--pool', pool, '--json']);
  const edit = await zkwInProcess(['ring', 'edit', '--pool', config, '--remove', 's1', '--json']);
  const [previewed, edited] = [move, edit].map((it) => JSON.parse(it.stdout) as { moved: number });
  expect(previewed?.moved).toBeCloseTo(edited?.moved ?? NaN, 6);
  expect(move.stderr).toContain('by hand, 98% of the hash space moves');
});
