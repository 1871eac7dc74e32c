/** Runs every `zkw` command that writes with the slips of a script, and checks that nothing is lost. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { COMMANDS } from '../../../src/cli/commandTable';
import { childPath, ROOT, type ZPath } from '../../../src/domain/znodes/path';
import type { ZkClient } from '../../../src/zk/api/client';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { emptyServer } from '../emptyServer';
import { bytes, connected, path } from '../engineSupport';
import { nameChange, zkwInProcess } from '../zkwProcess';

/**
 * The arguments of each command that writes. `C` is the connection under test and `OTHER` an intact
 * one. `<` pipes the text after it into the command.
 */
const ROWS: Readonly<Record<string, readonly string[]>> = {
  set: ['C /a/a <new', 'C /a/a - <new', 'C /a/a --file FILE', 'C /a/a --encode --file - <new'],
  create: ['C /a/a - --overwrite <new', '-p C /a/a --overwrite --file FILE'],
  rm: ['-r C /a', '-r C /a/a'],
  cp: ['C /b /a --overwrite', 'OTHER /b/a C /a/a --overwrite', 'C /b/a OTHER /a/a --overwrite'],
  mv: ['C /b /a --overwrite', 'C /b/a /a/a --overwrite'],
  acl: ['-R C /a/a world:anyone:ra --force'],
  undo: ['C --change CHANGE'],
  replace: ['C /a/a --text old new'],
  quota: ['C /a/a count=5'],
  import: ['EXPORT C /a --overwrite --delete', 'FOLDER C /a/a --overwrite --delete'],
  load: ['C --for 1s'],
  rebalance: ['C --apply --run sudo'],
  members: ['C --remove 3 --manual'],
  restart: ['C --manual'],
};
/** These act on the servers, so only their slips are run here. */
const ON_SERVERS = ['load', 'rebalance', 'members', 'restart'];

const folder = mkdtempSync(join(tmpdir(), 'zkw-slips-'));
const words: Record<string, string> = {};
let server: string;
let client: ZkClient;

async function run(line: string, connection = `${server}/a/a`) {
  const [command = '', input = ''] = line.split(' <');
  const stdin = Readable.from([Buffer.from(input)]);
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never);
  return zkwInProcess(
    command.split(' ').map((word) => (word === 'C' ? connection : (words[word] ?? word))),
  );
}

/** Reads the stat of every znode, which any write changes. */
async function readServer(at: ZPath = ROOT): Promise<object> {
  const [{ names }, stat] = await Promise.all([client.getChildren(at), client.exists(at)]);
  const children = await Promise.all(
    names.toSorted().map((name) => readServer(childPath(at, name))),
  );
  return { at, stat, children };
}

async function expectRefused(line: string, connection?: string, reason = /./): Promise<void> {
  const before = await readServer();
  const { code, stderr } = await run(line, connection);
  const what = `zkw ${line} on ${connection}: ${stderr}`;
  expect(await readServer(), what).toEqual(before);
  expect(code, what).not.toBe(0);
  expect(stderr, what).toMatch(reason);
}

beforeAll(async () => {
  server = (await emptyServer()).connectString;
  ({ client } = await connected(server));
  for (const name of ['FILE', 'EXPORT', 'FOLDER', 'EMPTY_FILE', 'EMPTY_FOLDER']) {
    words[name] = join(folder, name);
  }

  words['OTHER'] = `${server}/a/a`;
  mkdirSync(join(folder, 'FOLDER'));
  mkdirSync(join(folder, 'EMPTY_FOLDER'));
  writeFileSync(join(folder, 'FOLDER', 'key'), 'new');
  writeFileSync(join(folder, 'FILE'), 'new');
  writeFileSync(join(folder, 'EMPTY_FILE'), '');
});

// Each level has the same names, so a chroot or a path that has lost a part still finds a znode.
beforeEach(async () => {
  await emptyServer();
  for (const top of ['', '/a', '/a/a', '/a/a/a', '/a/a/a/a']) {
    for (const at of [`${top}/a`, `${top}/b`, `${top}/b/a`]) {
      await client.create(path(at), bytes(`old ${at}`));
    }
  }

  await run('export C /a -o EXPORT');
  await run('create C /a/later old');
  words['CHANGE'] = nameChange(await run('undo C --dry-run'))[1] ?? '';
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

afterAll(async () => {
  await client.close();
  rmSync(folder, { recursive: true });
});

it('has a row for every command that writes', async () => {
  const writers = [];
  // A command can't write to production without this option.
  for (const { name, load } of COMMANDS) {
    if ('confirm' in (await load()).options) writers.push(name);
  }

  expect(writers.sort()).toEqual(Object.keys(ROWS).sort());
});

/** Returns the line once for each word or part of a path, with that one empty. */
function emptyEachPart(line: string): string[] {
  const parts = line.matchAll(/(?<= )\/\S+|FILE|EXPORT|FOLDER|CHANGE|old|world\S+|(?<=count=)5/g);
  const names = line.matchAll(/(?<=\/)\w/g);
  return [
    ...[...parts, ...names].map(
      ({ 0: part, index }) => line.slice(0, index) + line.slice(index + part.length),
    ),
    line.replace(/FILE|EXPORT/, 'EMPTY_FILE').replace('FOLDER', 'EMPTY_FOLDER'),
    ...['<', '<\n', '<\r\n'].map((input) => line.replace('<new', input)),
  ].filter((other) => other !== line);
}

const LINES = Object.entries(ROWS).flatMap(([name, rows]) => rows.map((row) => [name, row]));

it.each(LINES)('zkw %s %s refuses every slip', async (name, row) => {
  const line = `${name} ${row}`;
  const [host, port] = server.split(':');
  const broken = [
    ...[`:${port}`, `${host}:`, `${host};${port}`, `${server},`].map((hosts) => `${hosts}/a/a`),
    ...[server, 'dev'].flatMap((start) => [`${start}/`, `${start}/a/`, `${start}//a`]),
    `${server}/a/,${server}/a/`,
    'generated',
    'prod',
  ];
  const saved = { connectString: `${server}/a`, readOnly: false };
  saveConnections([
    { ...saved, id: 'dev' },
    { ...saved, id: 'generated', connectString: `${server}/a/` },
    { ...saved, id: 'prod', name: 'prod-old' },
    { ...saved, id: 'prod-2', name: 'Prod', connectString: server },
  ]);

  const reason = /valid address|use one of: prod-old .*, prod-2 |could be full paths/;
  for (const address of ['', ...broken]) await expectRefused(line, address, reason);
  // `ZKW_SERVER` stands in only for a command's first connection.
  for (const address of row.startsWith('OTHER') ? [] : broken) {
    vi.stubEnv('ZKW_SERVER', address);
    await expectRefused(line.replace(' C ', ' '), address, reason);
  }

  // An empty argument must not fall back to the default connection.
  vi.stubEnv('ZKW_SERVER', server);
  await expectRefused(line, '', /saved connection/);
  vi.unstubAllEnvs();

  // Quotas use full paths, and `rm` refuses those that repeat a typed chroot.
  const intact = ['quota', 'rm'].includes(name) ? server : undefined;
  for (const slip of emptyEachPart(line)) await expectRefused(slip, intact);
  if (ON_SERVERS.includes(name)) return;

  const before = await readServer();
  expect(await run(line, intact)).toMatchObject({ code: 0 });
  expect(await readServer()).not.toEqual(before);
});

describe.each(['set', 'create --overwrite'])('zkw %s', (command) => {
  it.each(['', '--null', '- --force <', '--file EMPTY_FILE --force'])(
    'erases a value with %j',
    async (value) => {
      expect(await run(`${command} C /b ${value}`, server)).toMatchObject({ code: 0 });
      expect((await client.getData(path('/b'))).data).toHaveLength(0);
      expect(await run(`${command} C /b - <`, server)).toMatchObject({ code: 0 });
    },
  );
});

it('needs --force to mirror an export into its ancestor, or a folder into the root', async () => {
  const mirror = '--overwrite --delete';
  await run('export C /a/b -o EXPORT', server);
  await expectRefused(`import EXPORT C /a ${mirror}`, server, /export of \/a\/b[^]*add --force/);
  await expectRefused(`import EXPORT C / ${mirror}`, `${server}/a`, /export of \/b\./);
  await expectRefused(`import FOLDER C / ${mirror}`, server, /The path is \/[^]*add --force/);

  await run('create C /a/b/extra', server);
  expect(await run(`import EXPORT C / ${mirror}`, `${server}/a/b`)).toMatchObject({ code: 0 });
  expect(await run(`import EXPORT C /a ${mirror} --force`, server)).toMatchObject({ code: 0 });
  expect(await client.exists(path('/a/b'))).toBeUndefined();
});
