/* Each alias must succeed, print and change what it does in the tool that it comes from. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { ZPath } from '../../../src/domain/znodes/path';
import type { ZkClient } from '../../../src/zk/api/client';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import {
  type AliasCase,
  SAMPLE,
  UNIX_CASES,
  WAIT_LINE,
  WATCH_LINE,
  ZKCLI_CASES,
} from '../../tools/zkw/aliasCases';
import { SERVER_LOGGING } from '../../tools/zookeeper/prepare.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { runZkCli, startZkCli } from '../../tools/zookeeper/zkCli.mjs';
import { program, zkwInProcess } from '../zkwProcess';

const SLOW = { timeout: 180_000 };
let server: ZkServer;
let client: ZkClient;
let copies = 0;

const toArguments = (line: string) => [
  '-server',
  server.connectString,
  ...line.replace('%', server.connectString).split(' '),
];
const zkw = (line: string) => zkwInProcess(toArguments(line));
const create = (path: string, value = '') => client.create(path as ZPath, Buffer.from(value));

async function createSample(): Promise<string> {
  const root = `/copy${copies++}`;
  for (const [path, value] of Object.entries(SAMPLE)) await create(root + path, value);
  return root;
}

async function readZnodes(root: string, withAcls: boolean, below = ''): Promise<object> {
  const path = (root + below) as ZPath;
  const value = Buffer.from((await client.getData(path)).data).toString();
  const tree = { [below]: withAcls ? [value, (await client.getAcl(path)).acl] : value };
  for (const name of (await client.getChildren(path)).names) {
    Object.assign(tree, await readZnodes(root, withAcls, `${below}/${name}`));
  }

  return tree;
}

function listFacts({ facts, isOrdered }: AliasCase, output: string): string[] {
  if (!facts) return [];
  expect(output).toMatch(facts);
  const found = [...new Set(output.match(facts))];
  return isOrdered ? found : found.toSorted();
}

async function runOurs(alias: AliasCase, withAcls: boolean) {
  const root = await createSample();
  const { code, stdout, stderr } = await zkw(alias.line.replaceAll('@', root));
  expect(stderr).not.toMatch(/Unknown|Usage/);
  return {
    ok: code === 0,
    facts: listFacts(alias, stdout),
    tree: await readZnodes(root, withAcls),
  };
}

/** Returns a function that gives what a process has printed so far. */
function follow(child: ChildProcess): () => string {
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (data) => (output += String(data)));
  }

  onTestFinished(() => void child.kill());
  return () => output;
}

beforeAll(async () => {
  // A standalone server has no members to list, so the test writes one despite the ACL.
  server = await startStandalone({
    jvmFlags: ['-Dzookeeper.skipACL=yes'],
    startLimitMs: SLOW.timeout,
  });
  client = createNodeClient({ connectString: server.connectString });
  await client.connect();
  await client.setData('/zookeeper/config' as ZPath, Buffer.from('server.1=127.0.0.1:1:2'), -1);
  await create('/divider', 'divider');
  await create('/limited');
  await zkw('quota /limited count=777');
}, SLOW.timeout);

afterAll(async () => {
  await client.close();
  await server.stop();
});

test.for(UNIX_CASES)('Unix: $line', SLOW, async (alias) => {
  const root = await mkdtemp(join(tmpdir(), 'alias'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const [path, value] of Object.entries(SAMPLE)) {
    await (value ? writeFile(root + path, value) : mkdir(root + path, { recursive: true }));
  }

  const [command = '', ...args] = (alias.original ?? alias.line)
    .split(' ')
    .map((word) => word.replace('@', root));
  const { status, stdout, error } = spawnSync(command, args, { encoding: 'utf8' });
  expect(error).toBeUndefined();
  const tree: Record<string, string> = { '': '' };
  for (const name of await readdir(root, { recursive: true })) {
    const file = join(root, name);
    tree[`/${name}`] = (await stat(file)).isFile() ? await readFile(file, 'utf8') : '';
  }

  expect(await runOurs(alias, false)).toEqual({
    ok: status === 0,
    facts: listFacts(alias, stdout),
    tree,
  });
});

describe.each(Object.entries(ZKCLI_CASES))('zkCli %s', (release, cases) => {
  let roots: string[];
  let sections: string[];

  beforeAll(async () => {
    roots = await Promise.all(cases.map(createSample));
    // One JVM runs them all. These mark the start of a case on stderr and on stdout.
    const dividers = ['get /no-divider', 'get /divider'];
    const lines = cases.flatMap(({ line }, at) => [
      ...dividers,
      line.replaceAll('@', roots[at] ?? ''),
    ]);
    const output = await runZkCli(server.connectString, [...lines, ...dividers], release);
    sections = output
      .join('\n')
      .split(/^.*divider$/m)
      .slice(1);
    expect(sections).toHaveLength(2 * (cases.length + 1));
  }, SLOW.timeout);

  test.for(cases)('$line', SLOW, async (alias) => {
    const at = cases.indexOf(alias);
    const errors = sections[cases.length + 1 + at]?.replace(
      /^(?:Created|absolute path) .*|.*deprecated.*/gm,
      '',
    );
    expect(await runOurs(alias, true)).toEqual({
      ok: errors?.trim() === '',
      facts: listFacts(alias, sections[at] ?? ''),
      tree: await readZnodes(roots[at] ?? '', true),
    });
  });
});

test('addWatch sees a subtree that does not exist yet', SLOW, async () => {
  const zkCli = await startZkCli(['-server', server.connectString], '3.9.6');
  const theirs = follow(zkCli);
  const ours = follow(spawn(process.execPath, [program, ...toArguments(`${WATCH_LINE} --json`)]));
  zkCli.stdin.write(`${WATCH_LINE}\nget /divider\n`);
  await expect.poll(theirs, SLOW).toMatch(/^divider$/m);
  await expect.poll(ours, SLOW).toContain('watching');
  for (const path of ['/later', '/later/a', '/later/a/b']) await create(path);
  for (const output of [theirs, ours]) {
    await expect.poll(output, SLOW).toMatch(/created.*\/later\/a\/b/i);
  }
});

test('-waitforconnection and --timeout wait for a server to start', SLOW, async () => {
  await client.close();
  await server.kill();
  const dials = vi.spyOn(Socket.prototype, 'connect');
  onTestFinished(() => dials.mockRestore());
  expect(await zkw('ls /')).toMatchObject({ code: 3 });
  expect(dials).toHaveBeenCalledOnce();
  const start = performance.now();
  expect(await zkw('ls / --timeout 1')).toMatchObject({ code: 3 });
  expect(performance.now() - start).toBeGreaterThanOrEqual(1_000);

  const zkCli = await startZkCli(toArguments(WAIT_LINE), '3.9.6', SERVER_LOGGING);
  const theirs = follow(zkCli);
  const exited = once(zkCli, 'close');
  dials.mockClear();
  const ours = zkw(WAIT_LINE);
  await expect.poll(theirs, SLOW).toContain('Connection refused');
  await expect.poll(() => dials.mock.calls.length, SLOW).toBeGreaterThan(1);
  await server.start('serving');
  expect([(await exited)[0], (await ours).code]).toEqual([0, 0]);
  for (const output of [theirs(), (await ours).stdout]) expect(output).toContain('limited');
});
