import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { checkBatchArguments } from '../../../../src/cli/shared/batchArguments';
import { BATCH_LAUNCHER } from '../../../../src/domain/common/batchLauncher';
import { installZkw } from '../../../../src/ui/terminal/installZkw';
import { onlyIf } from '../../../tools/vitest/onlyIf';

const CMD = String.raw`C:\WINDOWS\system32\cmd.exe`;
const LAUNCHER = String.raw`"C:\Users\Ann B\zkw\bin\zkw.cmd"`;
const { lastArgument } = BATCH_LAUNCHER;

const check = (line: string, ...args: string[]) =>
  checkBatchArguments([...args, lastArgument], line);
const fromPowerShell = (words: string): string => `${CMD} /c "${LAUNCHER} ${words}"`;

it.each<[string, string[]]>([
  ['', []],
  ['set dev /a 100% 订单', ['set', 'dev', '/a', '100%', '订单']],
  ['"^old" "a&b | c" ""', ['^old', 'a&b | c', '']],
  [String.raw`{\"a\":1} "say \"b\""`, ['{"a":1}', 'say "b"']],
  [String.raw`C:\out\ "C:\my out\\"`, ['C:\\out\\', 'C:\\my out\\']],
])('accepts what arrives unchanged from %s', (words, args) => {
  expect(check(fromPowerShell(words), ...args)).toEqual({ kind: 'intact', args });
});

it.each<[string, string[]]>([
  ['--regex ^old new', ['--regex', 'old', 'new']],
  ['/cfg db?ssl=true&user=app', ['/cfg', 'db?ssl=true']],
  ['/cfg a>b', ['/cfg', 'a']],
  ['"in %TEMP%"', ['in C:\\Temp']],
  ['{"a":"b"}', ['{a:b}']],
  ['"{"a": 1}"', ['{a: 1}']],
  ['one\ntwo', ['one']],
])('refuses what cmd.exe makes of %s, and ends it', (words, args) => {
  expect(check(fromPowerShell(words), ...args)).toEqual({ kind: 'changed', isOwnShell: true });
});

it('refuses to be the left side of a pipe that was in an argument', () => {
  const line = `${CMD}  /S /D /c" ${LAUNCHER} --regex a"`;
  expect(check(line, '--regex', 'a')).toEqual({ kind: 'changed', isOwnShell: true });
});

it.each([
  `"${CMD}"`,
  `${CMD}  /S /D /c" zkw ls "`,
  `${CMD} /d /s /c "zkw ls && echo %CD%"`,
  `${CMD} /d /s /c "${LAUNCHER} ^"ls^""`,
  String.raw`${CMD} /c ""C:\deploy.cmd" ^a"`,
])('leaves the syntax of %s to its user, unless the arguments are cut short', (line) => {
  expect(check(line, 'ls')).toEqual({ kind: 'intact', args: ['ls'] });
  expect(checkBatchArguments(['ls'], line)).toEqual({ kind: 'changed', isOwnShell: false });
});

// CI runs this on Windows. Wine can't, because its cmd.exe has no CMDCMDLINE.
describe.each(['powershell', 'pwsh'])('zkw.cmd in %s', (shell) => {
  const ON_WINDOWS = onlyIf(process.platform === 'win32', 'needs Windows');
  let folder: string;
  let bin: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'zkw launcher-'));
    const contents = `import { checkBatchArguments } from './src/cli/shared/batchArguments';
      const result = checkBatchArguments(process.argv.slice(2), process.env.${BATCH_LAUNCHER.lineVariable});
      require('fs').writeFileSync('report.json', JSON.stringify(result));
      process.exitCode = result.isOwnShell ? ${BATCH_LAUNCHER.abortCode} : 0;`;
    const program = join(folder, 'report.cjs');
    await build({
      stdin: { contents, resolveDir: process.cwd() },
      bundle: true,
      platform: 'node',
      outfile: program,
    });
    const installation = {
      folder,
      node: process.execPath,
      program,
      appRoot: folder,
      isWindows: true,
    };
    bin = await installZkw(installation, { connections: [], overridden: [] });
    return () => rm(folder, { recursive: true });
  });

  async function run(typed: string) {
    const script = `$env:Path = '${bin};' + $env:Path; zkw ${typed}; exit $LASTEXITCODE`;
    await writeFile(join(folder, 'typed.ps1'), script);
    await rm(join(folder, 'report.json'), { force: true });
    const args = ['-NoProfile', '-ExecutionPolicy', 'Bypass', '-File', 'typed.ps1'];
    const { status, stdout } = spawnSync(shell, args, { cwd: folder, encoding: 'utf8' });
    const report: unknown = JSON.parse(await readFile(join(folder, 'report.json'), 'utf8'));
    return { status, stdout, report };
  }

  it.for([`'^old'`, `'a&ver'`, `'a|sort'`, `'%OS%'`, `'{"a":"b"}'`])(
    'refuses %s',
    ON_WINDOWS,
    async (typed) => {
      const { stdout, report } = await run(typed);
      expect(report).toEqual({ kind: 'changed', isOwnShell: true });
      expect(stdout).not.toContain('Microsoft Windows'); // which `ver` would print
    },
  );

  it('passes on ^, &, | and % where cmd.exe leaves them alone', ON_WINDOWS, async () => {
    const { status, report } = await run(`'"^old"' '"a&b"' 'a | b' 100%`);
    expect(report).toEqual({ kind: 'intact', args: ['^old', 'a&b', 'a | b', '100%'] });
    expect(status).toBe(0);
  });
});
