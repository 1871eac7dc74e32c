import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { adler32 } from '../../../src/dataFolder/adler32';
import { FolderProblems } from '../../../src/dataFolder/findings';
import { planRestoredFolder } from '../../../src/dataFolder/restore/planFolder';
import { readSnapshot } from '../../../src/dataFolder/snapshotFile';
import { isPublicAcl } from '../../../src/domain/znodes/acl';
import { ROOT } from '../../../src/domain/znodes/path';
import { isMasked } from '../../../src/zk/api/permission';

function long(value: number): Buffer {
  const buffer = Buffer.alloc(8);
  buffer.writeBigInt64BE(BigInt(value));
  return buffer;
}

const int = (value: number) => long(value).subarray(4);
const string = (text: string) => Buffer.concat([int(text.length), Buffer.from(text)]);
const znode = (path: string, aclKey: number) =>
  Buffer.concat([string(path), string('value'), long(aclKey), Buffer.alloc(60)]);

it('protects a znode whose ACL came into use after the snapshot’s table was written', async () => {
  const header = [Buffer.from('ZKSN'), int(2), long(-1)];
  const noSessionsOrAcls = [int(0), int(0)];
  const znodes = [znode('', -1), znode('/secret', 7), string('/')];
  const content = Buffer.concat([...header, ...noSessionsOrAcls, ...znodes]);
  const seal = [long(adler32(content, 0, content.length)), string('/')];
  const folder = await mkdtemp(join(tmpdir(), 'zkw-missing-acl-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'snapshot.1');
  await writeFile(path, Buffer.concat([content, ...seal]));

  const snapshot = await readSnapshot({ path, name: 'snapshot.1', zxid: 1n }, 1n);
  const aclOf = (at: string) => snapshot?.recorded.tree.get(at)?.acl ?? [];

  expect(isPublicAcl(aclOf('/'))).toBe(true);
  expect(isPublicAcl(aclOf('/secret'))).toBe(false);
  expect(isMasked(aclOf('/secret'))).toBe(true);

  const request = { folders: [folder], isDownload: true, tops: [ROOT], isOnly: false };
  await expect(planRestoredFolder(request, new FolderProblems(() => {}))).rejects.toThrow(
    'lack the ACL of /secret',
  );
});
