// What users wait for over a VPN: each task runs with every default, 80 ms from the server. The
// budgets are in round trips and requests, which carry over to other machines and distances.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { ReportJson } from '../../src/domain/findings/reportText';
import { readTreeInBatches } from '../../src/services/znodes/subtree/readTree';
import { RateLimiter } from '../../src/zk/api/rateLimiter';
import { connected, path } from '../integration/engineSupport';
import { nameChange, zkw } from '../integration/zkwProcess';
import {
  listFolders,
  listInstances,
  openRows,
  openSession,
  searchNames,
  showRing,
} from '../integration/znodes/editorReads';
import { startDistantLink } from '../tools/zookeeper/roundTrips';
import { createZnodes } from './createZnodes';
import { describeCost, recordBudget, ROUND_TRIP_MS, startDistantServer } from './distantServer';
import { median, record, wallMs } from './measure';
import { runZkw } from './programs';

const { server, client, at, measure, measureZkw } = await startDistantServer();
const folder = mkdtempSync(join(tmpdir(), 'zkw-remote-'));
afterAll(() => rmSync(folder, { recursive: true }));

await createZnodes(client, [
  ...listFolders('/large', { folders: 50, children: 1_000 }),
  ...listFolders('/medium', { folders: 20, children: 100 }),
  ...listFolders('/flags', { folders: 1, children: 200, bytes: 20 }),
  ['/services'],
  ...listInstances('/services/web', 200),
]);

it('browses', async () => {
  const session = await openSession(at);
  const expand = await openRows(session);
  await expand(path('/flags'));
  const rows = await measure(async () => expect((await expand(path('/flags/t0'))).size).toBe(200));
  recordBudget('Expand 200 rows with values', rows, 'trips', 6);

  const ring = await measure(async () => {
    const { members } = await showRing(session, path('/services/web'));
    expect(await members).toHaveLength(200);
  });
  recordBudget('A ring of 200 instances', ring, 'trips', 10);

  const wanted = path('/services/web');
  const whole = await measure(() => searchNames(session, wanted, () => {}));
  recordBudget('Go to by name', whole, 'trips', 11);
  let search: Promise<unknown> | undefined;
  const findMatch = () =>
    new Promise<void>((found) => void (search = searchNames(session, wanted, found)));
  recordBudget('Go to, a match two levels down', await measure(findMatch), 'trips', 4);
  await search;
});

it('reads 50,000 znodes, beside the same read nearby', async () => {
  const file = join(folder, 'large.yaml');
  /** `@` stands for the server's address. */
  const compare = async (what: string, expected: string, ...args: string[]): Promise<void> => {
    const measureAt = (address: string) =>
      measureZkw(expected, ...args.map((arg) => (arg === '@' ? address : arg)));
    const nearby = await measureAt(server.connectString);
    const far = await measureAt(at);
    const peer = { against: 'the same nearby', theirs: nearby.seconds, target: 2 };
    record({ what: describeCost(what, far), unit: 's', ours: far.seconds, ...peer });
  };

  const last = '/large/t49/part_999';
  await compare('Find in 50,000 znodes', last, 'find', '@', '/large', '--text', 'id=49.999;');
  await compare('Sizes of them', '50051\t', 'sizes', '@', '/large');
  await compare('Export them', '', 'export', '@', '/large', '-o', file);
  await compare('Compare them with the export', '', 'diff', file, '@', '/large');
  await compare('Preview its import', '', 'import', file, '@', '/large', '--dry-run');
});

it('opens a value during Find', async () => {
  const { client: far } = await connected(at);
  const top = path('/large');
  const click = () => wallMs(() => far.getData(top));
  const idle = [await click(), await click(), await click()];

  const clicks: Promise<number>[] = [];
  // This interval doesn't divide the round trip, so that the clicks meet every phase.
  const timer = setInterval(() => clicks.push(click()), 203);
  const options = { rateLimiter: new RateLimiter({ perSecond: 'adaptive' }), data: true };
  let znodes = 0;
  for await (const batch of readTreeInBatches(far, top, options)) znodes += batch.length;
  clearInterval(timer);
  expect(znodes).toBe(50_051);

  const peer = { against: 'a round trip', theirs: median(idle), target: 1.3 };
  const ours = median(await Promise.all(clicks));
  record({ what: 'A click during Find', unit: 'ms, median', ours, ...peer });
});

it('checks 50,000 znodes, twice as far away', async ({ onTestFinished }) => {
  const far = await startDistantLink(server, 2 * ROUND_TRIP_MS);
  // The scan reaches this znode last.
  const last = path('/large/t49/zz');
  await client.create(last, new Uint8Array(1_000_000));
  onTestFinished(async () => {
    far.stop();
    await client.delete(last, 0);
  });

  let stdout = '';
  const ms = await wallMs(
    async () => ({ stdout } = await zkw(['check', far.connectString, '/large', '--json'])),
  );
  const { findings, notChecked } = JSON.parse(stdout) as ReportJson;
  expect(notChecked.filter(({ paths }) => paths.length > 0)).toEqual([]);
  expect(findings).toContainEqual(
    expect.objectContaining({ rule: 'large-value', severity: 'warning', paths: [last] }),
  );
  const cost = { seconds: ms / 1_000, ...far.take() };
  recordBudget('zkw check of them at 160 ms', cost, 'seconds', 37);
});

it('changes 2,000 znodes', async () => {
  const change = async (what: string, budget: number, ...args: string[]): Promise<void> =>
    recordBudget(what, await measureZkw('', ...args), 'trips', budget);
  const lastChange = async () => nameChange(await runZkw(['undo', at, '--dry-run']));
  await change('Copy 2,000 znodes', 60, 'cp', at, '/medium', '/copy');
  await change('Copy them again', 60, 'cp', at, '/medium', '/copy', '--overwrite');
  await change('Move them', 90, 'mv', at, '/copy', '/moved');
  await change('Undo the move', 90, 'undo', at, ...(await lastChange()));
  await change('Delete them', 60, 'rm', '-r', at, '/copy');
  await change('Undo the deletion', 60, 'undo', at, ...(await lastChange()));
  expect(await client.countDescendants(path('/copy'))).toBe(2_020);
});
