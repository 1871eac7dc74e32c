import { readdirSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join, relative } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { prepareCommand, findProgram } from '../../../../src/zk/transport/findProgram';

it('looks for a Windows program only in the absolute folders of PATH', async () => {
  const root = await mkdtemp(join(tmpdir(), 'zkw-path-'));
  onTestFinished(() => rm(root, { recursive: true }));
  await mkdir(join(root, 'bin', 'git.exe'), { recursive: true });
  for (const file of ['ssh.exe', 'kubectl.exe', 'bin/ssh.exe']) {
    await writeFile(join(root, file), '');
  }

  // On Windows, there is no relative path to another drive.
  const nearby = process.platform === 'win32' ? '.' : relative('.', root);
  vi.stubEnv('PATH', ['', nearby, `"${join(root, 'bin')}"`].join(delimiter));
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of ['ssh', 'ssh.exe']) {
    expect(await findProgram(name, 'win32')).toBe(join(root, 'bin', 'ssh.exe'));
  }

  for (const name of ['kubectl', 'git']) {
    await expect(findProgram(name, 'win32')).rejects.toThrow(`The command ${name} was not found`);
  }

  expect(await findProgram('.\\deploy', 'win32')).toBe('.\\deploy');
  expect(await findProgram('kubectl', 'linux')).toBe('kubectl');
});

it('starts a batch file through cmd.exe, unless that would change an argument', async () => {
  const bin = await mkdtemp(join(tmpdir(), 'zkw path-'));
  onTestFinished(() => rm(bin, { recursive: true }));
  for (const file of ['cmd.exe', 'npm', 'npm.cmd', 'gradlew.bat', 'java.exe', 'java.cmd']) {
    await writeFile(join(bin, file), '');
  }

  vi.stubEnv('PATH', bin);
  onTestFinished(() => void vi.unstubAllEnvs());
  const find = (...words: string[]) => prepareCommand(words, 'win32');
  expect(await find('npm', 'start', '127.0.0.1:2181', 'a&b ^c', '', 'd e\\')).toEqual({
    program: join(bin, 'cmd.exe'),
    args: [
      '/d',
      '/v:off',
      '/s',
      '/c',
      `""${join(bin, 'npm.cmd')}" start 127.0.0.1:2181 "a&b ^c" "" "d e\\\\""`,
    ],
    options: { windowsVerbatimArguments: true },
  });
  expect((await find(join(bin, 'gradlew'))).args.at(-1)).toBe(`""${join(bin, 'gradlew.bat')}""`);
  expect(await find('java', '%a"')).toEqual({ program: join(bin, 'java.exe'), args: ['%a"'] });
  for (const word of ['%PATH%', 'a"&b', 'a\nb']) {
    await expect(find('npm', word)).rejects.toThrow('a batch file can’t be given');
  }
});

it('is used wherever a program is started', () => {
  const others = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => {
    const code = file.endsWith('.ts') ? readFileSync(join('src', file), 'utf8') : '';
    return code.includes('child_process') && !/await (findProgram|prepareCommand)\(/.test(code);
  });
  expect(others).toEqual([]);
});
