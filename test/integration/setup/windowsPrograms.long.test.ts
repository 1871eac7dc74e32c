/** `zkw` in a real PowerShell and console, and the programs that we start on Windows, under Wine. */

import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseProfiles } from '../../../src/domain/znodes/connection/connectionsSetting';
import { installZkw } from '../../../src/ui/terminal/installZkw';
import type { ZkClient } from '../../../src/zk/api/client';
import { ensurePowerShell, ensureWindowsJava } from '../../tools/windows/windowsPrograms.mjs';
import { ensureWindowsNode, toWindowsPath } from '../../tools/windows/wine.mjs';
import { makeRelease } from '../../tools/zookeeper/apacheScripts.mjs';
import { serverMode } from '../../tools/zookeeper/fourLetterWord.mjs';
import { NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { generateFiles, evaluateSample } from '../../unit/domain/capacity/config/configSupport';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path } from '../engineSupport';
import { Terminal } from '../terminal';
import { program } from '../zkwProcess';

vi.setConfig({ testTimeout: 180_000 });
const PATIENCE = { timeout: 60_000, interval: 200 };

let client: ZkClient;
let folder: string;
let env: Record<string, string>;

const at = (name: string): string => join(folder, name);
const valueOf = async (znode: string) => Buffer.from((await client.getData(path(znode))).data);

beforeAll(async () => {
  const windows = await ensureWindowsNode();
  const { connectString } = await emptyServer();
  ({ client } = await connected(connectString));
  // On drive Z:, a program would find Linux's /proc.
  folder = await mkdtemp(join(windows.env['WINEPREFIX'] ?? '', 'drive_c/zkw-'));
  const installation = {
    folder: at('storage'),
    node: toWindowsPath(windows.node),
    program: toWindowsPath(program),
    appRoot: toWindowsPath(folder),
    isWindows: true,
  };
  const saved = parseProfiles([{ id: 'dev', connectString, readOnly: false }], 'user');
  const bin = await installZkw(installation, { connections: saved.profiles, overridden: [] });
  const folders = [bin, dirname(windows.node), dirname(await ensurePowerShell())];
  env = {
    ...(windows.env as Record<string, string>),
    WINEPATH: folders.map(toWindowsPath).join(';'),
    ZKW_PROGRAM: installation.program,
    // .NET needs Wine's mscoree, and can't find ICU there.
    WINEDLLOVERRIDES: 'mshtml=',
    DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1',
    POWERSHELL_TELEMETRY_OPTOUT: '1',
    POWERSHELL_UPDATECHECK: 'Off',
  };
}, 600_000);
afterAll(async () => {
  await closeAll();
  await rm(folder, { recursive: true, force: true });
});

/** Starts a Windows program in a console, given its command line for `sh`. */
function start(line: string, variables: Record<string, string> = {}) {
  const terminal = new Terminal(`exec wine ${line}`, {
    cwd: folder,
    env: { ...env, ...variables },
  });
  onTestFinished(() => terminal.close());
  // Wine's console wraps lines, and may draw a space by moving the cursor.
  const squeeze = (text: string): string => stripVTControlCharacters(text).replace(/\s/g, '');
  const screen = (): string => squeeze(terminal.output);
  return {
    screen,
    exitCode: terminal.exitCode,
    press: (keys: string) => terminal.type(keys, /^/),
    shows: (text: string) => expect.poll(screen, PATIENCE).toContain(squeeze(text)),
  };
}

async function powerShell(...lines: string[]) {
  await writeFile(at('script.ps1'), [...lines, 'exit $LASTEXITCODE'].join('\r\n'));
  return start('pwsh.exe -NoProfile -ExecutionPolicy Bypass -File script.ps1');
}

/** Writes `script.cjs` from JavaScript whose imports are relative to `src`. */
async function bundleScript(contents: string): Promise<void> {
  const stdin = { contents, resolveDir: join(import.meta.dirname, '../../../src') };
  await build({ stdin, bundle: true, platform: 'node', outfile: at('script.cjs') });
}

async function startScript(contents: string, variables: Record<string, string> = {}) {
  await bundleScript(contents);
  return start('node.exe script.cjs', variables);
}

describe('PowerShell', () => {
  it('passes every byte through --file and --output', async () => {
    const text = 'jdbc:mysql://db/shop?a=1&b=%PATH%^ {"a":"b c"} 订单';
    const binary = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    await client.create(path('/text'), bytes('old'));
    await writeFile(at('订 单.bin'), binary);
    const shell = await powerShell(
      `zkw create dev /value --file '订 单.bin'`,
      'zkw get dev /value --output copy.bin',
      // This is the manual's advice.
      `New-Item value.txt -Force -Value '${text}'`,
      'zkw set dev /text --file value.txt',
    );
    expect(await shell.exitCode, shell.screen()).toBe(0);
    expect(await readFile(at('copy.bin'))).toEqual(binary);
    expect(String(await valueOf('/text'))).toBe(text);
  });

  // Wine's cmd.exe has no CMDCMDLINE, so the script sets it to the line that Windows would build.
  it.each([
    ['^old', 'before'],
    ['a&mkdir,ran', 'before'],
    ['%OS%', 'before'],
    ['"^a&b"', '^a&b'],
  ])('stores %s as typed, or not at all', async (word, stored) => {
    const znode = `/typed-${Buffer.from(word).toString('hex')}`;
    await client.create(path(znode), bytes('before'));
    const shell = await powerShell(
      `$env:CMDCMDLINE = 'C:\\Windows\\system32\\cmd.exe /c ""C:\\zkw.cmd" set dev ${znode} ${word}"'`,
      `zkw set dev ${znode} '${word}'`,
    );
    expect(await shell.exitCode, shell.screen()).toBe(stored === 'before' ? 2 : 0);
    expect(shell.screen().includes('--file')).toBe(stored === 'before');
    expect(String(await valueOf(znode))).toBe(stored);
    expect([at('ran'), at(',ran')].filter(existsSync)).toEqual([]);
  });

  it('garbles a redirected export, which is then refused', async () => {
    await client.create(path('/orders'), bytes('订单'));
    const shell = await powerShell(
      // This is what > does in Windows PowerShell 5.1.
      'zkw export dev /orders | Out-File -Encoding unicode orders.yaml',
      'zkw import orders.yaml dev /garbled',
    );
    expect(await shell.exitCode, shell.screen()).not.toBe(0);
    expect(await readFile(at('orders.yaml'), 'utf16le')).not.toContain('订单');
    await shell.shows('has garbled');
    await expect(valueOf('/garbled')).rejects.toThrow();
  });

  it('is told that create ignores a pipe', async () => {
    const shell = await powerShell(`'hello' | zkw create dev /piped`);
    expect(await shell.exitCode, shell.screen()).toBe(0);
    expect(shell.screen()).toMatch(/standard.?input.?is.?not.?read/i);
  });

  it('gets Chinese messages on a Chinese system', async () => {
    const script = '$env:LC_ALL = $env:LC_MESSAGES = $env:LANG = $null; zkw get dev /missing';
    const shell = start(`pwsh.exe -NoProfile -Command '${script}'`, { LC_ALL: 'zh_CN.UTF-8' });
    await shell.exitCode;
    // Unless Linux has that locale too, Wine draws Chinese as question marks.
    expect(shell.screen()).toMatch(/不存在|missing:\?{8}/);
  });

  it('undoes its last change', async () => {
    await client.create(path('/timeout'), bytes('30'));
    const shell = await powerShell('zkw set dev /timeout 60', 'zkw undo dev');
    await expect.poll(shell.screen, PATIENCE).toMatch(/y\/N|--change/);
    expect(shell.screen()).toContain('(y/N)');
    await shell.press('y\r');
    expect(await shell.exitCode, shell.screen()).toBe(0);
    expect(String(await valueOf('/timeout'))).toBe('30');
  });
});

describe('a restart step', () => {
  let address: string;
  beforeAll(async () => {
    const ensemble = await startEnsemble();
    address = ensemble.connectString;
    return () => ensemble.stop();
  }, 180_000);
  const restart = (command: string) =>
    start(
      `node.exe "$ZKW_PROGRAM" restart ${address} 1 --apply --confirm ${address} --run '${command}'`,
    );

  it.each([
    ['.\\fail.cmd {id}', 'Put cmd /c in front'],
    ['cmd /c .\\fail.cmd {id}', 'failed: no server 1'],
    ['pwsh -NoProfile -ExecutionPolicy Bypass -File fail.ps1 {id}', 'no service 1'],
    ['.\\missing.exe {id}', 'ENOENT'],
  ])('says why %s fails', async (command, reason) => {
    await writeFile(at('fail.cmd'), '@echo no server %1\r\n@exit 3\r\n');
    await writeFile(at('fail.ps1'), '"no service $args"; exit 3');
    const zkw = restart(command);
    await zkw.shows(reason);
    expect(await zkw.exitCode).not.toBe(0);
  });

  it('outlives Ctrl+C, and zkw itself', async () => {
    const step = `const fs = require('fs');
      fs.writeFileSync('stopped', '');
      setInterval(() => {
        if (fs.existsSync('stopped')) return;
        console.log('starting');
        fs.writeFileSync('started', '');
        process.exit();
      }, 50);`;
    await writeFile(at('step.cjs'), step);
    const zkw = restart('node step.cjs {id}');
    await expect.poll(() => existsSync(at('stopped')) || zkw.screen(), PATIENCE).toBe(true);
    await zkw.press('\x03');
    await zkw.shows('after this step');
    await zkw.press('\x03');
    await zkw.exitCode;
    await rm(at('stopped'));
    await expect.poll(() => existsSync(at('started')), PATIENCE).toBe(true);
  });
});

it('asks on the console, although Electron has left it no usable streams', async () => {
  await client.create(path('/electron'), bytes('30'));
  await writeFile(at('electron.cjs'), `process.versions.electron = '41.0.0';`);
  const zkw = 'node -r .\\electron.cjs storage\\start.cjs';
  const lines = [`${zkw} set dev /electron 60`, `${zkw} undo dev <NUL >NUL 2>NUL`];
  await writeFile(at('electron.cmd'), lines.join('\r\n'));
  const shell = start('cmd /c electron.cmd');
  await shell.shows('(y/N)');
  await shell.press('y\r');
  expect(await shell.exitCode, shell.screen()).toBe(0);
  expect(String(await valueOf('/electron'))).toBe('30');
});

it('reads the console as standard input, although Electron has none', async () => {
  const contents = `import { reopenElectronConsole } from './cli/electronConsole';
    process.versions.electron = '41.0.0';
    reopenElectronConsole();
    require('readline').createInterface(process.stdin).on('line', (line) => process.exit(Number(line)));
    console.log('type a number');`;
  await bundleScript(contents);
  await writeFile(at('input.cmd'), 'node script.cjs <NUL\r\nexit %errorlevel%\r\n');
  const shell = start('cmd /c input.cmd');
  await shell.shows('type a number');
  await shell.press('7\r');
  expect(await shell.exitCode, shell.screen()).toBe(7);
});

it('drills a program that a batch file starts', async () => {
  await writeFile(at('service.cmd'), '@node service.cjs %*\r\n');
  await writeFile(at('service.cjs'), 'console.log(JSON.stringify(process.argv.slice(3)))');
  const drill = start(`node.exe "$ZKW_PROGRAM" drill -- '.\\service' {zk} 'a&b' 'c|d e'`);
  await drill.shows('["a&b","c|d e"]');
  expect(await drill.exitCode).toBe(3);
});

it('starts a local server with the Java in JAVA_HOME', async () => {
  const [port = 0, admin = 0] = await freePorts(2);
  const localPorts = () => ({ client: port, admin, quorum: 0, election: 0 });
  const evaluated = evaluateSample('cache', { voters: 1 });
  for (const file of generateFiles(evaluated, { targets: new Set(['local']), localPorts })) {
    await mkdir(dirname(at(file.path)), { recursive: true });
    await writeFile(at(file.path), file.text);
  }

  await makeRelease(at('Apache ZooKeeper'), NEWEST_RELEASE);
  // This stands in for the task that VS Code runs.
  const contents = `import { findInstallations } from './services/capacity/local/programs';
    findInstallations(process.env).then(([{ command }]) => {
      const cwd = require('path').resolve('local/server.1');
      const { program, args } = command(cwd + '/zoo.cfg');
      require('child_process').spawn(program, args, { cwd, stdio: 'inherit' });
    });`;
  const task = await startScript(contents, {
    ZOOKEEPER_HOME: toWindowsPath(at('Apache ZooKeeper')),
    JAVA_HOME: toWindowsPath(await ensureWindowsJava()),
  });
  const mode = async () =>
    (await serverMode('127.0.0.1', port, 2_000)) ?? task.screen().slice(-1_500);
  await expect.poll(mode, PATIENCE).toBe('standalone');
  await task.shows('os.name=Windows');
  expect(task.screen()).not.toContain('DEBUG');
  await task.press('\x03');
  await task.exitCode;
});

it('says what to do if a local server has no Java', async () => {
  const script =
    await startScript(`import { installationAt } from './services/capacity/local/programs';
    installationAt('C:/zk/bin/zkServer.sh', {}).then(({ command }) => command('zoo.cfg'));`);
  await script.shows('set JAVA_HOME');
});

it('finishes a file that is still held open, as by a virus scanner', async () => {
  const script =
    await startScript(`import { writeFileAtomically } from './services/files/privateFile';
    const fs = require('fs');
    const held = fs.openSync('held', 'w');
    const { rename } = fs.promises;
    fs.promises.rename = (...paths) => rename(...paths).catch((error) => {
      fs.closeSync(held);
      throw error;
    });
    writeFileAtomically('held', 'new');`);
  expect(await script.exitCode, script.screen()).toBe(0);
  expect(await readFile(at('held'), 'utf8')).toBe('new');
});

it('ends a step whose server keeps running, and kills a read that is canceled', async () => {
  const hold = `const fs = require('fs');
    fs.writeFileSync(process.argv[2], String(process.pid));
    setInterval(() => fs.existsSync(process.argv[2]) || process.exit(), 50);`;
  await writeFile(at('hold.cjs'), hold);
  const daemon = `child_process.spawn(process.execPath, ['hold.cjs', 'server'], { detached: true, stdio: 'inherit' }).unref()`;
  const script =
    await startScript(`import { runServerCommand } from './services/health/check/serverCommand';
    const fs = require('fs');
    const stop = new AbortController();
    const run = (args, isAction) => runServerCommand(['node', ...args], stop.signal, { folder: '.', isAction });
    const isAlive = (name) => {
      try { return process.kill(Number(fs.readFileSync(name, 'utf8')) || NaN, 0); } catch { return false; }
    };
    const until = async (isDone) => { while (!isDone()) await new Promise((next) => setTimeout(next, 50)); };
    run(['-e', ${JSON.stringify(daemon)}], true).then(async () => {
      run(['hold.cjs', 'read'], false).catch(() => {});
      await until(() => isAlive('read'));
      stop.abort();
      await until(() => isAlive('server') && !isAlive('read'));
      console.log('only the server runs');
    });`);
  await script.shows('only the server runs');
});
