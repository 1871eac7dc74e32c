import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, open, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { OPEN_ACL } from '../../../src/domain/znodes/acl';
import { parseProfiles } from '../../../src/domain/znodes/connection/connectionsSetting';
import { installZkw, NODE_VARIABLE, needsNodeVariable } from '../../../src/ui/terminal/installZkw';
import type { ZkClient } from '../../../src/zk/api/client';
import { ensureWindowsNode } from '../../tools/windows/wine.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path } from '../engineSupport';
import { zkwInProcess, type Outcome } from '../zkwProcess';

const PROGRAM = fileURLToPath(new URL('../../../dist/cli.js', import.meta.url));
const NAMES = ['UPPER', 'upper', 'é', 'É', 'COM¹', 'CONIN$', 'nul', 'a:b', 'a\\b', 'dot.'];

let windows: Awaited<ReturnType<typeof ensureWindowsNode>>;
let client: ZkClient;
let address: string;
let folder: string;

beforeAll(async () => {
  windows = await ensureWindowsNode();
  address = (await emptyServer()).connectString;
  ({ client } = await connected(address));
  folder = await mkdtemp(join(tmpdir(), 'zkw-windows-'));
  await client.create(path('/app'), bytes('top'));
  for (const name of [...NAMES, 'x'.repeat(300)]) {
    await client.create(path(`/app/${name}`), bytes(name));
    await client.create(path(`/app/${name}/${name}`), bytes(`below ${name}\n`));
  }

  const acl = [...OPEN_ACL, { scheme: 'ip', id: '10.0.0.1', permissions: 1 }];
  await client.setAcl(path('/app/upper'), acl, 0);
}, 600_000);
afterAll(async () => {
  await closeAll();
  await rm(folder, { recursive: true, force: true });
});

/** Runs `zkw` with the Windows build of Node.js. */
const zkw = (...args: string[]): Promise<Outcome> => wine([windows.node, `Z:${PROGRAM}`, ...args]);

/** Under Wine, the standard streams of Node.js must be files. */
async function wine(args: string[], variables: NodeJS.ProcessEnv = {}): Promise<Outcome> {
  const stdout = join(folder, 'stdout');
  const stderr = join(folder, 'stderr');
  const files = await Promise.all([open(PROGRAM), open(stdout, 'w'), open(stderr, 'w')]);
  const options = {
    cwd: folder,
    env: { ...windows.env, ...variables },
    stdio: files.map(({ fd }) => fd),
  };
  const child = spawn('wine', args, options);
  const [code] = (await once(child, 'exit')) as [number];
  await Promise.all(files.map((file) => file.close()));
  return { code, stdout: await readFile(stdout, 'utf8'), stderr: await readFile(stderr, 'utf8') };
}

it.each(['exports\\folder\\', 'app.yaml'])('round-trips a subtree through %s', async (output) => {
  const copy = `/copy-${output.length}`;
  const exported = await zkw('export', address, '/app', '--output', output);
  expect(exported).toEqual({ code: 0, stdout: '', stderr: '' });
  const imported = await zkw('import', output, address, copy, '--confirm', address);
  expect(imported.code, imported.stderr).toBe(0);
  const differences = await zkwInProcess(['diff', address, '/app', address, copy]);
  expect(differences).toEqual({ code: 0, stdout: '', stderr: '' });
  expect((await readdir(folder)).filter((name) => name.endsWith('.part'))).toEqual([]);
});

// With any other code page, the export is garbled; see windowsPrograms.long.test.ts.
it('reads an export that PowerShell 5 redirected in a UTF-8 console', async () => {
  const { stdout } = await zkw('export', address, '/app');
  await writeFile(join(folder, 'ps.yaml'), `\ufeff${stdout.replaceAll('\n', '\r\n')}`, 'utf16le');
  expect(await zkw('diff', 'ps.yaml', address, '/app')).toEqual({
    code: 0,
    stdout: '',
    stderr: '',
  });
});

it.each(['Program Files (x86) 100%', '软件 é'])(
  'runs the launcher with VS Code in %s',
  async (name) => {
    const toWindows = (file: string): string => `Z:${file.replaceAll('/', '\\')}`;
    const node = join(folder, name, 'Code.exe');
    await mkdir(join(folder, name));
    await symlink(windows.node, node);
    const installation = {
      folder: join(folder, `张三 & ${name.length}`),
      node: toWindows(node),
      program: toWindows(PROGRAM),
      appRoot: toWindows(join(folder, name)),
      isWindows: true,
    };
    const saved = parseProfiles([{ id: 'dev', connectString: address, readOnly: false }], 'user');
    const bin = await installZkw(installation, { connections: saved.profiles, overridden: [] });
    const terminal = {
      WINEPATH: toWindows(bin),
      ...(needsNodeVariable(installation) && { [NODE_VARIABLE]: installation.node }),
    };
    const run = (...args: string[]) => wine(['cmd', '/c', 'zkw', ...args], terminal);
    const znode = `/a b ${name.length}`;
    expect(await run('create', 'dev', znode, 'two  words & more!')).toMatchObject({ code: 0 });
    expect(await run('get', 'dev', znode)).toEqual({
      code: 0,
      stdout: 'two  words & more!',
      stderr: '',
    });
    expect(await run('get', 'dev', '/missing')).toMatchObject({ code: 4 });
    expect(await run('get', '--nonsense')).toMatchObject({ code: 2 });
  },
);
