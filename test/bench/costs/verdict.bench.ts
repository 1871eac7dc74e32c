/** Compares `zkw ring shares` with rates to the same command without them, for unequal servers. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Random } from '../../../src/base/random';
import { withDirectory } from '../../tools/placement/temporary';
import { nginxLine } from '../../unit/cli/rings/askHeadroom';
import { record } from '../measure';
import { runNode } from './runNode';

const CLI = join(import.meta.dirname, '../../../dist/cli.js');
const CAPACITY = 1_000;
const REQUESTS = 200_000;
const REQUESTS_PER_MINUTE = 2_400;

/** The average server's utilization. The heaviest have 1.7 times that, and need a remedy only at the second. */
const LOADS = { verdict: 0.15, remedy: 0.6 };

interface Proxy {
  readonly file: string;
  readonly configure: (servers: readonly { address: string; weight: number }[]) => string;
  readonly logLine: (uri: string, minute: number) => string;
}

const PROXIES: Record<string, Proxy> = {
  nginx: {
    file: 'nginx.conf',
    configure: (servers) =>
      `upstream web {\n  hash $request_uri consistent;\n${servers.map((it) => `  server ${it.address} weight=${it.weight};\n`).join('')}}\n`,
    logLine: nginxLine,
  },
  HAProxy: {
    file: 'haproxy.cfg',
    configure: (servers) =>
      `defaults\n  mode http\nbackend web\n  balance uri\n  hash-type consistent\n${servers.map((it, i) => `  server s${i} ${it.address} check weight ${it.weight * 10}\n`).join('')}`,
    logLine: nginxLine,
  },
  // It writes no access log, so it gets a list of the same keys.
  twemproxy: {
    file: 'nutcracker.yml',
    configure: (servers) =>
      `web:\n  listen: 127.0.0.1:22121\n  hash: murmur\n  auto_eject_hosts: true\n  timeout: 400\n  servers:\n${servers.map((it) => `   - ${it.address}:${it.weight}\n`).join('')}`,
    logLine: (uri) => `${uri}\n`,
  },
};

function createFiles({ configure, logLine }: Proxy, size: number) {
  const random = new Random(1);
  const servers = Array.from({ length: size }, (_, i) => ({
    address: `10.${Math.floor(i / 250)}.0.${(i % 250) + 1}:8080`,
    weight: 2 ** random.below(3),
  }));
  const lines = Array.from({ length: REQUESTS }, (_, i) =>
    logLine(`/users/${random.below(2 ** 22)}/feed`, Math.floor(i / REQUESTS_PER_MINUTE)),
  );
  return { config: configure(servers), log: lines.join('') };
}

interface Report {
  readonly headroom?: { readonly serversToAdd?: number | null; readonly worstFailure?: object };
}

async function runShares(options: readonly string[]) {
  const args = [CLI, 'ring', 'shares', '--json', ...options];
  const { stdout, cpuMicroseconds } = await runNode(args, [], /^(?:zkw: .*\n)*/);
  return { ...(JSON.parse(stdout) as Report), seconds: cpuMicroseconds / 1e6 };
}

describe.each(Object.entries(PROXIES))('%s', (program, proxy) => {
  it.each<[size: number, hasLog: boolean, Partial<typeof LOADS>]>([
    [100, false, { verdict: 3, remedy: 7 }],
    [100, true, { verdict: 3, remedy: 7 }],
    [1_000, false, { verdict: 3, remedy: 15 }],
    [1_000, true, { verdict: 3 }],
  ])('judges %i servers (with a log: %s)', (size, hasLog, targets) =>
    withDirectory(async (directory) => {
      const { config, log } = createFiles(proxy, size);
      const options = ['--pool', join(directory, proxy.file)];
      await writeFile(join(directory, proxy.file), config);
      if (hasLog) {
        options.push('--keys', join(directory, 'access.log'));
        await writeFile(join(directory, 'access.log'), log);
      }

      const plain = await runShares(options);
      for (const answer of ['verdict', 'remedy'] as const) {
        const target = targets[answer];
        if (target === undefined) continue;

        const rates = [`--requests=${LOADS[answer] * size * CAPACITY}`, `--capacity=${CAPACITY}`];
        const { headroom, seconds } = await runShares([...options, ...rates]);
        expect(headroom?.worstFailure).toBeDefined();
        expect((headroom?.serversToAdd ?? NaN) > 0).toBe(answer === 'remedy');
        record({
          what: `${answer} for ${size} unequal ${program} servers, ${hasLog ? 'with' : 'without'} a log`,
          unit: 's CPU',
          ours: seconds,
          against: 'no rates',
          theirs: plain.seconds,
          target,
        });
      }
    }),
  );
});
