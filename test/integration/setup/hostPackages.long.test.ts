import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../../scripts/release/run.mjs';
import { unpack } from '../../tools/vscode/npm.mjs';
import { HOSTS, listHostPackages, NODE_CHECKSUMS } from '../../tools/vscode/versions.mjs';

const MACHINES = Object.values(HOSTS).flatMap((pin) =>
  ['darwin', 'linux'].flatMap((os) => ['x64', 'arm64'].map((cpu) => ({ pin, os, cpu }))),
);

it.each(MACHINES)(
  'finds every package of VS Code $pin.version for $os on $cpu in the registry',
  async ({ pin, os, cpu }) => {
    for (const spec of Object.values(listHostPackages(pin, os, cpu))) {
      if (!spec) continue;

      const { stdout } = await run('npm', ['view', spec, '--json'], {});
      const [found] = [JSON.parse(stdout)].flat() as Partial<Record<string, string | string[]>>[];
      expect([found?.['name'], found?.['version']].join('@')).toBe(spec);
      expect(found?.['os'] ?? os, spec).toContain(os);
      expect(found?.['cpu'] ?? cpu, spec).toContain(cpu);
    }
  },
);

it.each(MACHINES)(
  'pins the checksum of Node.js for VS Code $pin.version, $os and $cpu',
  async ({ pin, os, cpu }) => {
    const spec = listHostPackages(pin, os, cpu).node;
    const { stdout } = await run('npm', ['view', spec, 'dist.integrity'], {});
    expect(NODE_CHECKSUMS[spec]).toBe(stdout.trim());
  },
);

it('unpacks a copy of Node.js only if it has the pinned checksum', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-node-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const specFor = (cpu: string) => listHostPackages(HOSTS.oldest, 'linux', cpu).node;
  const unpackWithChecksumOf = (cpu: string) =>
    unpack(specFor('x64'), 'bin/node', 1, folder, { checksum: NODE_CHECKSUMS[specFor(cpu)] ?? '' });

  await expect(unpackWithChecksumOf('arm64')).rejects.toThrow('pinned checksum');
  expect(existsSync(join(folder, 'bin/node'))).toBe(false);
  await unpackWithChecksumOf('x64');
  expect(existsSync(join(folder, 'bin/node'))).toBe(true);
});
