// The editor's half of this test is `ui/secrets.long.test.ts`.

import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { COMMANDS } from '../../../src/cli/commandTable';
import { PROVIDERS, SECRET, secretAddresses, secretName } from '../../fixtures/plantedSecrets';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import { emptyServer } from '../emptyServer';
import { zkwInProcess as zkw } from '../zkwProcess';

const pathOf = (host: string): string => `${PROVIDERS}/${secretName(host)}`;
let address = '';
let folder = '';

beforeAll(async () => {
  address = (await emptyServer()).connectString;
  folder = await mkdtemp(join(tmpdir(), 'zkw-secrets-'));
  vi.stubEnv('XDG_STATE_HOME', folder);
  const kazoo = await startKazoo(address);
  await kazoo.create(pathOf('live'), 'a', { makepath: true, ephemeral: true });
  await kazoo.create(`${pathOf('parent')}/child`, 'a', { makepath: true });
  await kazoo.create(pathOf('closed'), 'a');
  await kazoo.setAcl(pathOf('closed'), [{ scheme: 'ip', id: '192.0.2.1', perms: 'cdrwa' }]);
  return async () => {
    vi.unstubAllEnvs();
    await kazoo.delete(pathOf('closed'));
    await kazoo.close();
    await rm(folder, { recursive: true });
  };
});

/** Runs each command line, and returns the lines of output that have a secret. */
async function findLeaks(commandLines: string[][], stream?: 'stderr'): Promise<string[]> {
  const leaks: string[] = [];
  for (const words of commandLines) {
    const { stdout, stderr } = await zkw(words);
    const lines = (stream ? stderr : stdout + stderr).split('\n');
    leaks.push(
      ...lines.filter((line) => line.includes(SECRET)).map((line) => `${words[0]}: ${line}`),
    );
  }

  return leaks;
}

describe('zkw, with planted secrets', () => {
  it('never prints the password in an address, as any argument of any command', async () => {
    for (const { name, load } of COMMANDS) {
      const { arguments: parameters } = await load();
      const lines = secretAddresses('127.0.0.1:1').flatMap((secret) => {
        const inPlace = parameters.map((parameter) =>
          parameter.name === 'connection' ? secret : '/a',
        );
        const everywhere = [secret, ...parameters.map(() => secret)];
        return [everywhere, ...(inPlace.includes(secret) ? [inPlace, [...inPlace, '--json']] : [])];
      });
      expect
        .soft(await findLeaks(lines.map((words) => [...name.split(' '), ...words])))
        .toEqual([]);
    }
  });

  it('never stores the password in an address', async () => {
    for (const [at, given] of [address, ...secretAddresses(address)].entries()) {
      await zkw(['create', given, `/made${at}`, 'a']);
      await zkw(['export', given, '/made0', '--output', join(folder, `${at}.yaml`)]);
    }

    const entries = await readdir(folder, { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile());
    expect(files.length).toBeGreaterThan(1);
    for (const { parentPath, name } of files) {
      const file = join(parentPath, name);
      expect(file + (await readFile(file, 'utf8'))).not.toContain(SECRET);
    }
  });

  it('masks names in its reports', async () => {
    const reports = [
      ['check', address],
      ['check', address, '--json'],
      ['ring', 'shares', address, PROVIDERS],
    ];
    expect(await findLeaks(reports)).toEqual([]);

    // The first column is the exact path, for the next command in a pipe.
    const { stdout } = await zkw(['find', address, PROVIDERS, '--name', '*live*']);
    expect(stdout).toBe(`${pathOf('live')}\t0\tdubbo://live:20880/a.B?side=provider&token=•••\n`);
  });

  it('masks names in every message', async () => {
    const lines = ['live', 'closed', 'missing', 'parent']
      .map(pathOf)
      .flatMap((path) => [
        ...['ls', 'get', 'stat', 'acl', 'sizes', 'quota', 'export'].map((name) => [
          name,
          address,
          path,
        ]),
        ['ls', '-R', address, path],
        ['get', address, `${path}/`],
        ['find', address, path, '--text', 'a'],
        ['diff', address, path, address, '/made0'],
        ['ring', 'shares', address, path],
        ['create', address, `${path}/a/b`],
        ['set', address, path, 'b'],
        ['undo', address, '--dry-run'],
        ['replace', address, path, '--text', 'a', 'b'],
        ['cp', address, path, `${path}/copy`],
        ['mv', address, path, PROVIDERS],
        ['rm', address, path, '--dry-run'],
      ]);
    expect(await findLeaks(lines, 'stderr')).toEqual([]);
    expect((await zkw(['get', address, pathOf('missing')])).stderr).toContain('token=•••');
  });
});
