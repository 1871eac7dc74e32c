/* Interleavings that `concurrentWriters.long.test.ts` only hits by chance. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { ALL_PERMISSIONS, OPEN_ACL, PERMISSIONS } from '../../../src/domain/znodes/acl';
import type { ChangePlan } from '../../../src/services/znodes/changes/changePlan';
import { applyChanges } from '../../../src/services/znodes/changes/changeSet';
import { commitChange, reviewChange } from '../../../src/services/znodes/changes/pipeline';
import { planRestore } from '../../../src/services/znodes/changes/plans/restorePlan';
import { UndoFiles } from '../../../src/services/znodes/undo/undoFiles';
import type { ZkClient } from '../../../src/zk/api/client';
import { ZkError } from '../../../src/zk/api/errors';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { Writer } from '../../../src/zk/api/writer';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path } from '../engineSupport';

const rateLimiter = new RateLimiter({ perSecond: undefined });
let client: ZkClient;
let folder: string;
let journal: UndoFiles;

beforeAll(async () => {
  ({ client } = await connected((await emptyServer()).connectString));
  folder = mkdtempSync(join(tmpdir(), 'interrupted-'));
  journal = new UndoFiles({ folder, isEnabled: () => true, log: silentLogger });
});
afterAll(async () => {
  await closeAll();
  rmSync(folder, { recursive: true });
});

/** Applies a change through a client in which `faults` replace some methods. */
async function commit(drafts: Partial<ChangePlan>, faults: Partial<ZkClient> = {}) {
  const empty = { paths: [], creates: [], updates: [], deletes: [], refused: [] };
  const plan: ChangePlan = { kind: 'sync', ...empty, apply: applyChanges, ...drafts };
  const faulty = Object.assign(Object.create(client) as ZkClient, faults);
  const writer = new Writer('dev', faulty, () => true);
  const target = {
    connectionId: 'dev',
    connectionName: 'Dev',
    client,
    writer,
    chroot: '',
    journal,
  };
  const review = await reviewChange(plan, target, rateLimiter);
  return commitChange(review, review.consents, { rateLimiter });
}

async function undo(journalId: string | undefined): Promise<void> {
  const record = journalId === undefined ? undefined : await journal.read(journalId);
  if (!record) throw new Error('the change was not journaled');
  await commit(await planRestore(client, record, rateLimiter));
}

test('undo removes an interim ACL that a lost connection left in place', async () => {
  const at = path('/interim');
  const permissions = ALL_PERMISSIONS & ~PERMISSIONS.write;
  const readOnly = [{ scheme: 'world', id: 'anyone', permissions }];
  await client.create(at, bytes('old'), { acl: readOnly });
  const { stat: expected } = await client.getData(at);
  const update = { path: at, expected, data: bytes('new'), acl: OPEN_ACL, currentAcl: readOnly };
  const { journalId } = await commit(
    { updates: [{ ...update, journaledBytes: 6 }] },
    { setData: () => Promise.reject(new ZkError('ConnectionLoss', 'setData')) },
  );
  expect((await client.getAcl(at)).acl).toHaveLength(2);
  await undo(journalId);
  expect((await client.getAcl(at)).acl).toEqual(readOnly);
});

test('a transaction without a reply stays journaled if another client has set its first znode', async () => {
  const parent = path('/unanswered');
  const first = path('/unanswered/a');
  const second = path('/unanswered/b');
  await client.create(parent, bytes(''));
  const draft = {
    data: bytes('ours'),
    mode: { kind: 'persistent' },
    sourceAcl: undefined,
  } as const;
  const { outcome, journalId } = await commit(
    { creates: [first, second].map((at) => ({ ...draft, path: at })) },
    {
      async transaction(steps) {
        await client.transaction(steps);
        await client.setData(first, bytes('theirs'), -1);
        throw new ZkError('ConnectionLoss', 'multi');
      },
    },
  );
  expect(outcome.isUnknown).toBe(true);
  await undo(journalId);
  expect((await client.getChildren(parent)).names).toEqual(['a']);
});
