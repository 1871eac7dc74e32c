// A user who does exactly what each refusal says must reach the goal, or a reason that nothing can
// fix, and never meet the same refusal twice. Containers let servers listen on 0.0.0.0 in private.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Docker } from '../../tools/docker/docker';
import { findPython } from '../../tools/programs/find.mjs';
import { composeFile, THREE } from '../../unit/domain/capacity/config/lint/composeFiles';
import { findAdvisedCommands } from '../advisedCommands';

const TIMEOUT_MS = 900_000;
const WAIT = { timeout: 180_000, interval: 1_000 };
const ALL = 'localhost:2181,localhost:2182,localhost:2183';
const BALANCER = 'localhost:2180';

/** The hosts are containers, so this `ssh` carries out the suggested commands with Docker. */
const SSH = `#!/bin/bash
container=shop-\${1/localhost/zoo1}-1
case "\${*:2}" in
  'sudo systemctl restart zookeeper') exec docker restart $container;;
  'sudo ss -K '*) exec docker run --rm --cap-add NET_ADMIN --network container:$container with-ss "\${@:3}";;
  *) exit 1;;
esac`;

const HAPROXY = `global
  maxconn 200
defaults
  mode tcp
  timeout connect 10s
  timeout client 2m
  timeout server 2m
listen zk
  bind 127.0.0.1:2180
  balance roundrobin
${[1, 2, 3].map((id) => `  server zoo${id} 127.0.0.1:218${id}`).join('\n')}
listen dead
  bind 127.0.0.1:2179
  server gone 127.0.0.1:2178
`;

const withNames = (more: string): string => composeFile(THREE, [1, 2, 3], more);
const withWildcards = (more: string): string =>
  withNames(more).replace(
    /(ZOO_MY_ID: (\d)\n.*server\.\2=)zoo\d/g,
    (_, start: string) => `${start}0.0.0.0`,
  );

let docker: Docker;
let compose = withNames;

beforeAll(async () => {
  docker = await Docker.start();
  await docker.buildSsImage();
  await writeFile(join(docker.home, 'bin/ssh'), SSH, { mode: 0o755 });
  await writeFile(join(docker.home, 'haproxy.cfg'), HAPROXY);
}, TIMEOUT_MS);
afterAll(() => docker.remove(), TIMEOUT_MS);
afterEach(async () => {
  await docker.run('docker ps -aq | xargs -r docker rm -fv; rm -rf ~/.local ~/.config');
}, TIMEOUT_MS);

/** Starts the servers, or gives them more settings, and waits until they all serve. */
async function up(more = ''): Promise<void> {
  const text = compose(more);
  await writeFile(join(docker.home, 'compose.yml'), text);
  await docker.run('docker compose -p shop up -d');
  const countServing = async () => (await docker.askServers()).match(/^Mode:/gm)?.length;
  await expect.poll(countServing, WAIT).toBe(text.match(/image:/g)?.length);
}

async function startInBackground(command: string): Promise<void> {
  const pid = await docker.run(`${command} >/dev/null 2>&1 & echo $!`);
  onTestFinished(() => void process.kill(Number(pid)));
}

/**
 * Runs a command, and does what its output says, until it succeeds or suggests nothing.
 * @returns the kinds of remedy in order, and the last run
 */
async function follow(command: string, firstAddress: string, firstFlags = '') {
  const remedies: string[] = [];
  let address = firstAddress;
  let flags = firstFlags;
  for (;;) {
    const line = `zkw ${command} ${address} ${flags}`;
    const { code, stdout, stderr } = await docker.attempt(`${line} </dev/null`);
    const output = `${line}\n${stdout}${stderr}`;
    const commands = findAdvisedCommands(output);
    const flag =
      /to make the change, add .*(--apply --run 'ssh[^']+')/.exec(stderr)?.[1] ??
      /, add (--(?:confirm|on|allow|clients).*?)(?: or --| \(see |\.?$)/m.exec(output)?.[1];
    let remedy;
    if (/own\s+address\s+in\s+the\s+connect/.test(output)) {
      remedy = 'addresses';
      address = ALL;
    } else if (commands && code !== 0) {
      remedy = 'whitelist';
      await up(`      ZOO_CFG_EXTRA: 4lw.commands.whitelist=${commands}`);
    } else if (flag) {
      remedy = flag.replace(/ .*/, '');
      flags += ` ${flag}`;
    } else return { remedies, code, output };

    expect(remedies, output).not.toContain(remedy);
    remedies.push(remedy);
  }
}

async function expectWayOut(remedies: string[], ...args: Parameters<typeof follow>) {
  const result = await follow(...args);
  expect([result.remedies, result.code], result.output).toEqual([remedies, 0]);
}

describe('doing what a refusal says', { timeout: TIMEOUT_MS }, () => {
  it('works on a standalone server, or ends at once', async () => {
    compose = () => composeFile('', [1]).replace(/ +environment:[^]*/, '');
    await up();
    await expectWayOut(['--apply', '--allow-outage'], 'restart', 'localhost', '--stable-for 1s');

    // zkw takes this address for another machine, so a change would need --confirm.
    for (const [command, flags, reason] of [
      ['rebalance', '--apply --run env', 'at least two servers'],
      ['members', '--add zoo2 --manual', 'From or to one server'],
    ] as const) {
      const { remedies, code, output } = await follow(command, '0.0.0.0', flags);
      expect([remedies, code, output]).toEqual([[], 1, expect.stringContaining(reason)]);
    }

    const { stderr } = await docker.attempt('zkw check localhost --read-logs');
    const flag = /--log-command '.+'/.exec(stderr)?.[0].replace('CONTAINER', 'shop-zoo1-1');
    await expectWayOut([], 'check', 'localhost', `--for 2s --fail-on error ${flag}`);
  });

  it.for([
    ['with default settings, through one port', withNames, 'localhost:2181'],
    ['behind HAProxy', withWildcards, BALANCER],
    ['on servers that list themselves as 0.0.0.0', withWildcards, ALL],
  ] as const)('works %s', async ([, file, address]) => {
    compose = file;
    if (address === BALANCER) await startInBackground('haproxy -db -f haproxy.cfg');
    await up();

    const first = address === ALL ? [] : ['addresses'];
    const previews = ['restart $ 2', 'restart $ --manual', 'members $ --remove 3'];
    for (const args of address === ALL ? [] : previews) {
      const { stdout } = await docker.attempt(`zkw ${args.replace('$', address)} --json`);
      expect(JSON.parse(stdout)).toMatchObject({
        explanation: [expect.stringContaining('own address')],
      });
    }

    const logs = "--log-command 'docker compose -p shop logs {host}'";
    await expectWayOut(
      [...first, '--on'],
      'check',
      address,
      `--for 2s --fail-on error --on zoo1 ${logs}`,
    );
    await expectWayOut(
      [...first, '--apply', '--confirm', '--on'],
      'restart',
      address,
      '--stable-for 1s --on zoo1',
    );

    // Each of these two commands gets to meet the default whitelist.
    if (address === ALL) await expectWayOut(['whitelist'], 'members', address, '--remove 3');
    else await expectWayOut([...first, 'whitelist'], 'rebalance', address);

    const crowd = `from kazoo.client import KazooClient as K; import time
for _ in range(15): K("${ALL}", randomize_hosts=False).start()
time.sleep(900)`;
    await startInBackground(`${await findPython('kazoo')} -c '${crowd}'`);
    const countFirst = async () =>
      Number(/Connections: (\d+)/.exec(await docker.askServers('2181'))?.[1]);
    await expect.poll(countFirst, WAIT).toBeGreaterThan(15);
    await expectWayOut(
      [...first, '--apply', '--confirm', '--on'],
      'rebalance',
      address,
      '--on zoo1,zoo2,zoo3',
    );
    expect(await countFirst()).toBeLessThan(15);

    // `members.long.test.ts` carries out resizes. Here, it is enough that the command gets to run.
    const resize = await follow(
      'members',
      address,
      "--remove 3 --apply --run 'false {action} {host} {servers}'",
    );
    expect(resize.remedies, resize.output).toEqual([...first, '--confirm', '--clients-moved']);
    expect(resize.output).toMatch(/“false (restart|stop) zoo\d/);
  });

  it('works whichever server answers behind HAProxy, and if none does', async () => {
    compose = withWildcards;
    await startInBackground('haproxy -db -f haproxy.cfg');
    await up();
    for (const name of ['a', 'b', 'c']) {
      await expectWayOut(['--confirm'], 'create', BALANCER, `/${name}`);
    }

    const { stdout } = await docker.attempt('zkw check localhost:2179 --for 1s');
    expect(stdout).toMatch(/server (is|may be) down/);
  });

  it('reads the logs without a quorum, and suggests no placeholder that would fail', async () => {
    compose = withNames;
    await up();
    await docker.run('docker compose -p shop stop zoo2 zoo3');
    const check = async (flag = '') =>
      (await docker.attempt(`zkw check ${ALL} --for 2s ${flag}`)).stdout;
    expect(await check("--log-command 'docker compose -p shop logs zoo{id}'")).not.toContain(
      '{host}',
    );

    const flag = /--log-command '.+'/.exec(await check())?.[0].replace('PROJECT', 'shop');
    expect(await check(flag)).not.toMatch(/could not be read|--log-command/);
  });
});
