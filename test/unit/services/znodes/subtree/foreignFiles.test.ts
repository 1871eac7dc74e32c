import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { openTree } from '../../../../../src/services/znodes/subtree/openTree';
import { OPEN, readSaved, useTemporaryFolder } from './savedTrees';

const { write, at } = useTemporaryFolder();

/** Sample exports in each tool's own format. */
const NAVIGATOR =
  '[{"h":{"acl":[{"scheme":"world","id":"anyone","permissions":["read","write","create","delete","admin"]}],"path":"/app","data":"djE="},"t":[{"h":{"acl":[{"scheme":"digest","id":"ann:Zm9v","permissions":["read"]}],"path":"/app/db","data":""},"t":[]}]}]';
const VIEWER =
  '{"format":"zk-viewer-node-data","version":1,"rootPath":"/app","recursive":true,"nodes":[{"path":"/app","data":"v1","encoding":"utf8"},{"path":"/app/k","data":"AP8=","encoding":"base64"}]}';
const SHELL =
  '{"/x/n":{"content":null,"acls":[]},"/x":{"content":"djE=","acls":[{"perms":31,"id":{"scheme":"world","id":"anyone"}}]}}';
const CREEPER =
  '{"/app":{"aversion":0,"ctime":1700000000000,"cversion":0,"czxid":5,"ephemeralOwner":0,"mtime":1700000000000,"mzxid":5,"numChildren":0,"pzxid":5,"version":0,"data":null,"acls":[{"id":"anyone","scheme":"world","perms":31}]}}';
const ZKUI = `#App Config Dashboard (ACD) dump created on :…
/appconfig/dev/app1=db.url=jdbc:mysql://h:3306/x?a=1&b=2
/appconfig/dev/app1=greeting=hi\\nyou
/appconfig/dev/app1=password=SOPA/PIPA BLACKLISTED VALUE
-/appconfig/dev/old
`;
const XML =
  '<root path="/app"><zknode name="db" value="v1"><zknode name="tmp" ignore="yes"/><zknode name="e" ephemeral="true"/></zknode></root>';

it.each([
  ['ZooNavigator', gzipSync(NAVIGATOR), [`/=v1 ${OPEN}`, '/db= digest:ann:Zm9v:r']],
  ['ZooKeeper Viewer', VIEWER, ['/=v1', '/k=\u0000\u00ff']],
  ['zk_shell', SHELL, [`/=v1 ${OPEN}`, `/n=null ${OPEN}`]],
  [
    'zkui',
    ZKUI,
    [
      '/=?',
      '/appconfig=?',
      '/appconfig/dev=?',
      '/appconfig/dev/app1=?',
      '/appconfig/dev/app1/db.url=jdbc:mysql://h:3306/x?a=1&b=2',
      '/appconfig/dev/app1/greeting=hi\nyou',
      '/appconfig/dev/app1/password=? closed',
    ],
  ],
] as const)('reads an export of %s', async (name, content, expected) => {
  const file = await write(name, content);
  expect(await readSaved(file)).toEqual(expected);
  expect((await openTree(file)).isComplete).toBe(false);
});

it('reads zkui deletions and treats all other znodes as unknown', async () => {
  expect((await openTree(await write('zkui', ZKUI))).deletes).toEqual(['/appconfig/dev/old']);
  expect(await readSaved(await write('zkui', '-/old\n'))).toEqual(['/=? closed']);
});

it('distinguishes zkui from YAML by the colon after the path', async () => {
  expect(await readSaved(await write('zkui', '/h:80=a=b\n'))).toContain('/h:80/a=b');
  expect(await readSaved(await write('yaml', '/h: a=b=c\n'))).toContain('/h=a=b=c');
});

it('treats the children of a non-recursive export as unknown', async () => {
  const single = VIEWER.replace('true', 'false').replace(/,\{"path":"\/app\/k".*?\}/, '');
  expect(await readSaved(await write('single', single))).toEqual(['/=v1 closed']);
});

it.each([
  ['ZooCreeper', gzipSync(CREEPER)],
  ['zktreeutil', XML],
  ['zeke', '["/app/db","value"]\n["/app","x"]\n'],
  ['burry', 'PK\u0003\u0004....1700000000/.burrymeta'],
])('names %s when rejecting its unsupported export', async (name, content) => {
  await expect(openTree(await write('other', content))).rejects.toThrow(
    `Exports of ${name} are not supported`,
  );
});

it('names burry when rejecting its unpacked export', async () => {
  await write('burry/1700000000/.burrymeta', '{}');
  await expect(openTree(at('burry'))).rejects.toThrow('Exports of burry are not supported');
});

it.each([
  ['{"a":1}', 'format is not recognized'],
  ['{"/a":"x"}', 'format is not recognized'],
  ['[1]', 'format is not recognized'],
  ['{"/a":{"acls":[]}}', 'format is not recognized'],
  ['<html/>', 'format is not recognized'],
  ['{"/a":{"content":"?","acls":[]}}', 'The value of /a is not valid Base64'],
  [NAVIGATOR.slice(0, -1), 'The JSON is truncated or damaged'],
])('rejects the invalid export %s', async (text, message) => {
  await expect(openTree(await write('other', text))).rejects.toThrow(message);
});
