import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { startSshServers } from '../../tools/access/ssh.mjs';
import { classArchive } from '../../tools/zookeeper/classArchive.mjs';
import { ensembleLines, SUPERUSER } from '../../tools/zookeeper/config.mjs';
import { ensureZooKeeper } from '../../tools/zookeeper/install.mjs';
import { planServers, prepareServer } from '../../tools/zookeeper/prepare.mjs';
import { type RunRequest, startRunCommand } from '../rolloutSupport';

const TICK_MS = 2_000;
const SCRIPT = join(process.cwd(), 'media/docs/operations/rollout-step.sh');

/** An operator's tuning. */
const TUNING = {
  'autopurge.purgeInterval': 0,
  'autopurge.snapRetainCount': 100,
  snapCount: 500_000,
  commitLogCount: 5_000,
  globalOutstandingLimit: 5_000,
  preAllocSize: 1_024,
};

/**
 * Starts tuned servers on some of five hosts, and gives the others a copy of the first one's
 * configuration. The shipped script changes their files over a real `sshd`, and this process is their
 * service manager. All end with the test.
 */
export async function startSite({ reconfig = false, voters = 3, words = 'srvr,conf,mntr' } = {}) {
  const root = await mkdtemp(join(tmpdir(), 'zkw-members-'));
  const [install, plans] = await Promise.all([ensureZooKeeper(), planServers(5)]);
  const archive = await classArchive(install);
  const homeOf = (id: number) => plans[id - 1]?.directory ?? '';
  const servers = await Promise.all(
    plans.map(async (plan) => {
      await symlink(plan.directory, join(root, `server.${plan.id}`));
      const lines = ensembleLines(plan, plans.slice(0, voters), TICK_MS, false);
      // The test tools need ruok.
      const allowed = { '4lw.commands.whitelist': `${words},ruok` };
      const tuned = { ...lines, ...TUNING, ...allowed, reconfigEnabled: reconfig };
      return prepareServer(install, plan, tuned, { jvmFlags: [archive] });
    }),
  );
  /** The servers whose IDs have passed to a spare host, and the number of that host. */
  const moved = new Map<number, number>();
  const server = (id: number) => servers[(moved.get(id) ?? id) - 1] ?? expect.unreachable();
  const hooks: Partial<Record<'before' | 'whileDown', (request: RunRequest) => unknown>> = {};
  const command = await startRunCommand(async (request) => {
    const { action, id } = request;
    await hooks.before?.(request);
    await server(id).kill('SIGTERM');
    await hooks.whileDown?.(request);
    if (action !== 'stop') await server(id).start('listening');
  });
  const ssh = await startSshServers();
  onTestFinished(async () => {
    await command.close();
    await Promise.all([ssh.stop(), ...servers.map((one) => one.stop())]);
    await rm(root, { recursive: true, force: true });
  });
  await Promise.all(servers.slice(0, voters).map((one) => one.start('serving')));

  const readInstalled = (id: number, name: string) => readFile(join(homeOf(id), name), 'utf8');
  for (const { id } of plans.slice(voters)) {
    await rm(join(server(id).dataDir, 'myid'));
    for (const name of (await readdir(homeOf(1))).filter((one) =>
      /^zoo\.cfg(?:\.dynamic\.\d+)?$/.test(one),
    )) {
      const text = await readInstalled(1, name);
      await writeFile(join(homeOf(id), name), text.replaceAll(homeOf(1), homeOf(id)));
    }
  }

  const all = ensembleLines(plans[0] ?? expect.unreachable(), plans, TICK_MS, false);
  const lineOf = (id: number, host = id) => `server.${id}=${all[`server.${host}`]}`;
  const run = `env 'ZK_CONFIG=${root}/server.{id}/zoo.cfg' '${SCRIPT}' {action} {host} {id} {servers}`;
  const connectString = servers.map((one) => one.connectString).join();
  const original = connectString.split(',').slice(0, voters).join();
  const preview = (...flags: string[]) => ['members', original, ...flags];
  const env = {
    XDG_STATE_HOME: join(root, 'state'),
    ZKW_AUTH: SUPERUSER,
    ZK_SUDO: '',
    ZK_SERVICE: command.run.replace('{action} {id}', '"$verb" "$id"'),
  };
  const acting = ['--apply', '--run', run, '--step-timeout', '60s', '--stable-for', '1s'];
  return {
    hooks,
    lineOf,
    server,
    /** Every host's server, whichever ID it has now. */
    hosts: servers,
    connectString,
    /** The connect string of the first members. */
    original,
    requests: command.requests,
    env,
    /** These return the arguments of zkw. */
    preview,
    apply: (...flags: string[]) => preview(...flags, ...acting),
    restart: (...names: string[]) => ['restart', original, ...names, ...acting],
    add: (...ids: number[]) => ids.flatMap((id) => ['--add', lineOf(id)]),
    /** Leads the commands for a server to a spare host. */
    async move(id: number, host: number) {
      moved.set(id, host);
      await rm(join(root, `server.${id}`));
      await symlink(homeOf(host), join(root, `server.${id}`));
    },
    async leader(): Promise<number> {
      const find = async () =>
        (await Promise.all(servers.map((one) => one.mode(2_000)))).indexOf('leader') + 1;
      await expect.poll(find, { timeout: 30_000 }).toBeGreaterThan(0);
      return find();
    },
    /** Returns the list in each running server's files, such as `1 2 3 4o`, by ID. */
    async lists() {
      const running = servers.filter(({ isRunning }) => isRunning);
      const lists = running.map(async ({ id }) => {
        const main = await readInstalled(id, 'zoo.cfg');
        const dynamic = /^dynamicConfigFile=(.*)/m.exec(main)?.[1];
        const text = dynamic === undefined ? main : await readFile(dynamic, 'utf8');
        const members = [...text.matchAll(/^server\.(\d)=(.*observer)?/gm)];
        return [
          id,
          members
            .map(([, member, role]) => member + (role ? 'o' : ''))
            .sort()
            .join(' '),
        ];
      });
      return Object.fromEntries(await Promise.all(lists)) as Record<number, string>;
    },
    readInstalled,
    /** Replaces the `server.N` lines in a server's zoo.cfg, as a person would. */
    async writeLines(id: number, lines: readonly string[]) {
      const file = join(homeOf(server(id).id), 'zoo.cfg');
      const settings = (await readFile(file, 'utf8')).replace(/^server\..*\n/gm, '');
      await writeFile(file, `${settings}${lines.join('\n')}\n`);
    },
    /** Returns the environment of a user who has never run zkw. */
    async newUser() {
      const home = await mkdtemp(join(root, 'home-'));
      return { ...env, HOME: home, XDG_STATE_HOME: home, XDG_CONFIG_HOME: home };
    },
  };
}

export type Site = Awaited<ReturnType<typeof startSite>>;
