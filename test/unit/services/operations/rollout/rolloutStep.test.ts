import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ON_POSIX } from '../../../../tools/vitest/posix';

const FIRST = 'server.1=0.0.0.0:1:2:participant;3\n';
const FOURTH = 'server.4=[::1]:1:2|b:1:2:observer\n';
const LINES = FIRST + FOURTH;

/** Prepares a host. Its `ssh` runs the command here; the long tests use a real one. */
function prepareHost(more: (root: string) => string) {
  const root = mkdtempSync(join(tmpdir(), 'zkw-step-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (name: string, text: string) =>
    writeFileSync(join(root, name), text, { mode: 0o700 });
  const config = `dataDir = ${root}/data\ndataLogDir=${root}/log\n${more(root)}`;
  for (const name of ['data', 'log']) mkdirSync(join(root, name));
  write('zoo.cfg', config);
  write('lines', LINES);
  write('ssh', '#!/bin/sh\nexec sh -c "$5"\n');
  const env = {
    PATH: `${root}:${process.env['PATH']}`,
    ZK_CONFIG: join(root, 'zoo.cfg'),
    ZK_SERVICE: 'echo "$verb"',
    ZK_SUDO: '',
  };
  const step = (action: string, lines = join(root, 'lines')) =>
    spawnSync('sh', ['media/docs/operations/rollout-step.sh', action, 'zk4', '4', lines], {
      env,
      encoding: 'utf8',
    });
  const read = (name: string) => readFileSync(join(root, name), 'utf8');
  return { root, config, write, read, step };
}

describe('the example script', ON_POSIX, () => {
  it('replaces only the server.N lines, and keeps a backup', () => {
    const { root, config, read, step } = prepareHost(
      () => '# server.9=x\n server.1=a:1:2\nadmin.server.1=x\nserver.2 = b:1:2\nmine=\\t&\n',
    );
    expect(step('restart', '').stdout).toBe('restart\n');
    expect(read('zoo.cfg')).toBe(config);
    expect(step('restart').stdout).toBe('restart\n');
    expect(read('zoo.cfg')).toBe(
      config.replace(' server.1=a:1:2\n', FIRST).replace('server.2 = b:1:2\n', FOURTH),
    );
    expect(
      readdirSync(root)
        .filter((name) => name.endsWith('.bak'))
        .map(read),
    ).toEqual([config]);
  });

  it('leaves each line by its comment, and adds new ones after the last', () => {
    const { config, write, read, step } = prepareHost(
      () => '# b\nserver.10=b\n# a\nserver.1=a\n# c\nserver.2=c\nserver.1=twice\n# end\n',
    );
    write('lines', 'server.1=A\nserver.3=D\nserver.4=E\nserver.10=B\n');
    step('restart');
    expect(read('zoo.cfg')).toBe(
      config.replace(
        /# b[^]*/,
        '# b\nserver.10=B\n# a\nserver.1=A\n# c\nserver.3=D\nserver.4=E\n# end\n',
      ),
    );
  });

  it('edits the dynamic file, and gives a new server one without a version', () => {
    const { config, write, read, step } = prepareHost(
      (root) => `dynamicConfigFile=${root}/zoo.cfg.dynamic.10000000a\n`,
    );
    write('zoo.cfg.dynamic.10000000a', 'server.1=a:1:2\n');
    step('restart');
    expect([read('zoo.cfg'), read('zoo.cfg.dynamic.10000000a')]).toEqual([config, LINES]);
    expect(step('first-start').stdout).toBe('start\n');
    expect(['zoo.cfg', 'zoo.cfg.dynamic', 'data/myid'].map(read)).toEqual([
      config.replace('.10000000a', ''),
      LINES,
      '4\n',
    ]);
  });

  it.each(['data', 'log'])('refuses a first start with old data in the %s folder', (name) => {
    const { root, config, read, step } = prepareHost(() => 'server.1=a:1:2\n');
    mkdirSync(join(root, name, 'version-2'));
    const { status, stdout, stderr } = step('first-start');
    expect([status, stdout, read('zoo.cfg')]).toEqual([1, '', config]);
    expect(stderr).toContain(`${name}/version-2 holds old data`);
    expect(readdirSync(join(root, 'data'))).not.toContain('myid');
  });
});
