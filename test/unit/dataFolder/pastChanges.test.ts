import { rmSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { HistoryReplayer } from '../../../src/dataFolder/historyReplayer';
import { matchesChange, type PastChange, zxidBefore } from '../../../src/dataFolder/pastChanges';
import { OPEN_ACL } from '../../../src/domain/znodes/acl';
import { SubtreeDeletions } from '../../../src/domain/znodes/episodes/subtreeDeletions';
import { formatZxid } from '../../../src/domain/znodes/format';
import { ROOT, type ZPath } from '../../../src/domain/znodes/path';
import { buildChangeRows } from '../../../src/ui/znodes/history/historyRows';
import {
  DATA_FOLDERS,
  readExpectedState,
  unpackDataFolder,
} from '../../tools/recordings/dataFolders';

describe.each(DATA_FOLDERS)('past changes in %s', (name) => {
  const folder = unpackDataFolder(name);
  const { history } = readExpectedState(name);
  const open = (): Promise<HistoryReplayer> =>
    HistoryReplayer.open({ folders: [folder] }, () => {});
  afterAll(() => rmSync(folder, { recursive: true }));

  it("lists a znode's changes, each with its previous value", async () => {
    const past = await open();
    for (const [path, events] of Object.entries(history)) {
      const { all } = await past.changes({ top: path as ZPath });
      const found = all.filter((change) => change.path === path).reverse();
      expect(found.map(({ zxid, type }) => [formatZxid(zxid), type])).toEqual(
        events.map(({ zxid, op }) => [zxid, op]),
      );
      found.forEach(({ before }, i) => expect(before).toEqual(found[i - 1]?.after));
    }
  });

  it('groups a recursive delete under its topmost znode', async () => {
    const past = await open();
    const rows = buildChangeRows((await past.changes({ top: ROOT })).all);
    const subtree = rows.find(({ below }) => below.length > 0) ?? expect.fail();
    await past.goTo({ zxid: zxidBefore(subtree.change) });
    for (const { change } of [subtree, ...subtree.below]) {
      expect(past.recorded.get(change.path)).toBeDefined();
    }
  });
});

it('filters by the address of an instance', () => {
  const data = Buffer.from(
    '{"name":"api","id":"u","address":"10.0.1.11","port":80,"serviceType":"DYNAMIC","registrationTimeUTC":1}',
  );
  const path = '/services/api/u';
  const value = { data, acl: OPEN_ACL };
  for (const event of [
    { change: { type: 'create', path, ...value } },
    { change: { type: 'delete', path }, before: value },
  ]) {
    expect(matchesChange(event as never, '10.0.1.11:80')).toBe(true);
    expect(matchesChange(event as never, '10.0.1.12')).toBe(false);
  }
});

it('does not group unrelated deletes under a deleted parent', () => {
  const deleted = (path: string, zxid: bigint, session: bigint, time: number): PastChange => ({
    zxid,
    time,
    session,
    path: path as ZPath,
    type: 'delete',
    cause: undefined,
    before: { data: new Uint8Array(0), acl: OPEN_ACL },
    after: undefined,
    owned: [],
  });
  const deletions = new SubtreeDeletions();
  const oldestFirst = [
    deleted('/a', 9n, 1n, 20_000),
    deleted('/a/late', 8n, 1n, 19_000),
    deleted('/a/others', 7n, 2n, 18_000),
    deleted('/b', 6n, 1n, 17_000),
    deleted('/a/early', 5n, 1n, 1_000),
  ].reverse();
  const changes = oldestFirst.map((change) => {
    const descendants = deletions.addDelete(change, change.path);
    return { ...change, ...(descendants && { descendants }) };
  });
  const rows = buildChangeRows(changes.reverse());
  const shown = rows.map(({ change, below }) => [
    change.path,
    ...below.map((row) => row.change.path),
  ]);
  expect(shown).toEqual([['/a', '/a/late'], ['/a/others'], ['/b'], ['/a/early']]);
  expect(changes.slice(0, 1).map(zxidBefore)).toEqual([7n]);
});
