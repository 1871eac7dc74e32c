import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { ON_POSIX } from '../tools/vitest/posix';

let folder: string;
const file = (path: string): string => join(folder, path);
const read = (path: string): string => readFileSync(file(path), 'utf8');

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'zkw-interrupted-'));
  for (const name of ['bin', 'tmp', 'cache']) mkdirSync(file(name));
  return () => rmSync(folder, { recursive: true, force: true });
});

/** A real installer can't be made to hang on demand, and would change this machine. */
function stub(name: string, script: string): void {
  writeFileSync(file(`bin/${name}`), `#!/bin/sh\ncd '${folder}'\n${script}\n`, { mode: 0o755 });
}

const environment = () => ({
  PATH: `${file('bin')}:/usr/bin:/bin`,
  TMPDIR: file('tmp'),
  ZKW_CACHE: file('cache'),
});

describe.each([
  ['npm start', ['scripts/start.mjs']],
  ['npm test', ['test/tools/runner/test.mjs', 'lint']],
])('the first %s', (_, args) => {
  it.each(['SIGINT', 'SIGKILL'] as const)(
    'leaves no installer or file after %s',
    ON_POSIX,
    async (signal) => {
      for (const path of [
        'package.json',
        'package-lock.json',
        'scripts',
        'test/tools',
        'test/sample',
      ]) {
        cpSync(path, file(`clone/${path}`), { recursive: true });
      }

      // The pipe stays open for as long as `npm ci` lives, which ignores the signals that it can.
      spawnSync('mkfifo', [file('alive')]);
      stub('npm', `trap '' INT TERM; [ $1 != ci ] || exec >alive; echo; exec sleep 100`);
      stub('micromamba', 'exit 1');
      const reader = spawn('cat', [file('alive')]);
      const run = spawn(process.execPath, args, {
        cwd: file('clone'),
        env: environment(),
        stdio: 'ignore',
      });
      await once(reader.stdout, 'data');

      run.kill(signal);
      await once(reader, 'exit');
      await expect
        .poll(() => [...readdirSync(file('tmp')), ...readdirSync(file('cache'))])
        .toEqual([]);
    },
  );
});

describe('installing Debian packages', ON_POSIX, () => {
  const install = () =>
    spawnSync('sh', ['test/tools/programs/apt.sh', file('policy'), 'install'], {
      env: environment(),
    });

  it('starts no service, and leaves no policy', () => {
    stub('apt-get', './policy');
    expect(install().status).toBe(101);
    expect(existsSync(file('policy'))).toBe(false);
  });

  it('keeps the system’s own policy', () => {
    writeFileSync(file('policy'), 'theirs');
    stub('apt-get', 'true');
    install();
    expect(read('policy')).toBe('theirs');
  });

  it('denies nothing to others after a power failure, and then finishes the install', () => {
    stub('apt-get', 'cp -p policy leftover');
    install();
    cpSync(file('leftover'), file('policy'));
    expect(spawnSync('sh', [file('policy')]).status).toBe(0);

    stub('dpkg', 'echo "$@" >repair');
    install();
    expect(read('repair')).toBe('--configure -a\n');
    expect(existsSync(file('policy'))).toBe(false);
  });
});
