import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import type { ServerOptions } from '../../tools/zookeeper/prepare.mjs';
import { startEnsemble, startStandalone } from '../../tools/zookeeper/server.mjs';
import { zkwInProcess } from '../zkwProcess';

export type Site = Awaited<ReturnType<typeof startSite>>;

/** ZooKeeper's defaults, apart from the word that the test tools need. */
const DEFAULTS = {
  '4lw.commands.whitelist': 'srvr,ruok',
  extendedTypesEnabled: false,
};

/**
 * Starts three servers that allow everything, or a standalone one with ZooKeeper's defaults, which
 * refuses more of our requests. Kazoo is the judge of what they hold.
 */
export async function startSite(size: 1 | 3, options: ServerOptions & { release: string }) {
  const all = { ...options, tickTime: 2_000, startLimitMs: 90_000 };
  const servers =
    size === 1
      ? [await startStandalone({ ...all, extraConfig: DEFAULTS })]
      : (await startEnsemble(size, all)).servers;
  const addresses = servers.map(({ connectString }) => connectString);
  const address = addresses.join();
  const kazoo = await startKazoo(address, { timeoutSeconds: 40 });
  const folder = await mkdtemp(join(tmpdir(), 'zkw-releases-'));
  const isBefore = (release: string) =>
    options.release.localeCompare(release, 'en', { numeric: true }) < 0;

  /** Runs `zkw`, expects an exit code, and returns all that it printed. */
  async function exits(code: number, ...args: string[]): Promise<string> {
    const outcome = await zkwInProcess(args);
    const text = outcome.stdout + outcome.stderr;
    expect(outcome.code, `zkw ${args.join(' ')}\n${text}`).toBe(code);
    return text;
  }

  // Without a member list, zkw can't tell that all servers are on this machine.
  const consent = isBefore('3.5') ? ['--confirm', addresses[0] ?? ''] : [];

  return {
    servers,
    address,
    kazoo,
    folder,
    isBefore,
    exits,
    consent,
    isStandalone: size === 1,
    logs: servers.flatMap(({ logFile }) => ['--log', logFile]),
    /** These two run a command on the servers, and expect it to succeed. */
    read: (command: string, ...args: string[]) => exits(0, command, address, ...args),
    change: (command: string, ...args: string[]) => exits(0, command, address, ...args, ...consent),
    /** Returns a znode's current value, or undefined if it doesn't exist. */
    valueAt: async (path: string) => {
      await kazoo.call('sync', ['/']);
      return (await kazoo.exists(path)) && String((await kazoo.get(path)).data);
    },
    async stop() {
      await kazoo.kill();
      await Promise.all(servers.map((server) => server.stop()));
      await rm(folder, { recursive: true });
    },
  };
}

/** Runs `zkw check`, and returns its findings about logs, except the note that they have no error. */
export async function findInLogs(...args: string[]): Promise<unknown[]> {
  const { stdout } = await zkwInProcess(['check', '--json', ...args]);
  const { findings } = JSON.parse(stdout) as { findings: { system: string; rule: string }[] };
  return findings.filter(({ system, rule }) => system === 'log' && rule !== 'no-error');
}
