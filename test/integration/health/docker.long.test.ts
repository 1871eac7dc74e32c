import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ReportJson } from '../../../src/domain/findings/reportText';
import { suggestLogCommands } from '../../../src/services/health/check/serverLogs';
import { exampleCommand } from '../../../src/services/operations/rollout/commandDriver';
import { Docker } from '../../tools/docker/docker';
import { findPython } from '../../tools/programs/find.mjs';
import {
  BROKEN_FILES,
  composeFile,
  THREE,
} from '../../unit/domain/capacity/config/lint/composeFiles';
import { findAdvisedCommands } from '../advisedCommands';

const TIMEOUT_MS = 600_000;
const WAIT = { timeout: 180_000, interval: 1_000 };
const ALL = 'localhost:2181,localhost:2182,localhost:2183';
const PROJECT = 'shop';

let docker: Docker;
let folder: string;

beforeAll(async () => {
  docker = await Docker.start();
  folder = join(docker.home, PROJECT);
  await mkdir(folder);
}, TIMEOUT_MS);
afterAll(() => docker.remove(), TIMEOUT_MS);
afterEach(async () => {
  // zkw remembers what each address held.
  await docker.run('docker ps -aq | xargs -r docker rm -fv; rm -rf ~/.local ~/.config');
}, TIMEOUT_MS);

const fill = (command: string): string =>
  command.replace('PROJECT', PROJECT).replace('CONTAINER', 'zk').replace('IMAGE', 'with-ss');

/** Returns a command from the manual's table, for one container (0) or for Compose (1). */
async function readManual(task: string, column: number): Promise<string> {
  const manual = await readFile('media/docs/operations/ensembles-in-docker.md', 'utf8');
  const row = manual.split('\n').find((line) => line.startsWith(`| ${task} |`)) ?? '';
  return fill(/`(.+)`/.exec(row.split('|')[column + 2] ?? '')?.[1] ?? 'false');
}

/** Returns the log command that we suggest first, which the manual must have too. */
async function suggestLogCommand(connectString: string, column: number): Promise<string> {
  const command = fill(suggestLogCommands({ connectString })[0] ?? '');
  expect(command).toBe(await readManual('read the logs', column));
  return `--log-command '${command}'`;
}

/** Returns the restart that we suggest once the log command is saved, which the manual must have too. */
async function suggestRestart(column: number): Promise<string> {
  const command = exampleCommand(false, { logCommand: await readManual('read the logs', column) });
  expect(command).toBe(await readManual('restart', column));
  return command;
}

async function check(args: string): Promise<ReportJson & { code: number }> {
  const { code, stdout, stderr } = await docker.attempt(`zkw check ${args} --for 4s --json`);
  expect(stdout, stderr).not.toBe('');
  return { ...(JSON.parse(stdout) as ReportJson), code };
}

async function up(text: string): Promise<void> {
  await writeFile(join(folder, 'compose.yml'), text);
  await docker.run('docker compose up -d', folder);
}

const awaitServing = (count: number, ports?: string) =>
  expect
    .poll(async () => (await docker.askServers(ports)).match(/^Mode:/gm)?.length, WAIT)
    .toBe(count);

const readStarts = (): Promise<string> =>
  docker.run(`docker inspect -f '{{.State.StartedAt}}' $(docker ps -q) | sort`);

async function expectAllRestarted(restart: string): Promise<void> {
  const before = (await readStarts()).trim().split('\n');
  await docker.run(restart);
  const after = await readStarts();
  expect(before.filter((start) => after.includes(start))).toEqual([]);
}

describe('one container', { timeout: TIMEOUT_MS }, () => {
  it('has its log read, running or stopped, and is restarted', async () => {
    await docker.run('docker run -d --name zk -p 2181:2181 zookeeper');
    await awaitServing(1, '2181');
    const logs = await suggestLogCommand('localhost', 0);
    expect(await check(`localhost ${logs}`)).toMatchObject({ code: 0 });

    const command = await suggestRestart(0);
    await expectAllRestarted(
      `zkw restart localhost --apply --run '${command}' --stable-for 1s --allow-outage`,
    );

    await docker.run('docker stop zk');
    const { code, findings } = await check(`localhost ${logs}`);
    expect(code).toBe(1);
    expect(JSON.stringify(findings)).not.toContain('Read the log');
  });
});

describe('a Compose project', { timeout: TIMEOUT_MS }, () => {
  it('takes the setting that we advise, and keeps its data', async () => {
    await up(composeFile(THREE, [1, 2, 3]));
    await awaitServing(3);
    await docker.run(`zkw create ${ALL} /kept 1 --confirm zoo1:2181`);
    const advice = await docker.run(`zkw check ${ALL} --for 4s --details`);
    expect(advice.split('ZOO_CFG_EXTRA')).toHaveLength(2);

    const line = `4lw.commands.whitelist=${findAdvisedCommands(advice) ?? expect.unreachable(advice)}`;
    const text = composeFile(THREE, [1, 2, 3], `      ZOO_CFG_EXTRA: ${line}`);
    await writeFile(join(folder, 'compose.yml'), text);
    const command = (await readManual('create a container again', 1)).replace(
      'FILE',
      join(folder, 'compose.yml'),
    );
    await docker.run(
      `zkw restart ${ALL} --apply --confirm zoo1:2181 --on zoo1,zoo2,zoo3 --run '${command}' --stable-for 1s`,
    );

    expect(await docker.run(`zkw check ${ALL} --for 4s --details`)).not.toContain(line);
    expect(await docker.run(`zkw get ${ALL} /kept`)).toMatch(/^1$/m);
  });

  it('is restarted and rebalanced', async () => {
    await up(composeFile(THREE, [1, 2, 3], '      ZOO_4LW_COMMANDS_WHITELIST: "*"'));
    await docker.buildSsImage();
    await awaitServing(3);
    const options = '--apply --confirm zoo1:2181 --on zoo1,zoo2,zoo3';
    const refused = await docker.attempt(`zkw restart ${ALL} ${options} --run 'docker restart zk'`);
    expect(refused.stdout).toContain('must contain {host} or {id}');
    const command = await suggestRestart(1);
    await expectAllRestarted(`zkw restart ${ALL} ${options} --run '${command}' --stable-for 1s`);

    // All clients start on the first server, and move on when their connection closes.
    const crowd = `from kazoo.client import KazooClient as K; import time
for _ in range(30): K("${ALL}", randomize_hosts=False).start()
time.sleep(600)`;
    const python = await findPython('kazoo');
    const pid = await docker.run(`${python} -c '${crowd}' >/dev/null 2>&1 & echo $!`);
    onTestFinished(() => void process.kill(Number(pid)));
    const countFirst = async () =>
      Number(/Connections: (\d+)/.exec(await docker.askServers('2181'))?.[1]);
    await expect.poll(countFirst, WAIT).toBeGreaterThan(30);
    const listeners = 'zoo1:2181,zoo2:2181,zoo3:2181';
    const prefix = await readManual('rebalance', 1);
    await docker.run(
      `zkw rebalance ${ALL} --apply --confirm zoo1:2181 --on ${listeners} --run '${prefix}'`,
    );
    expect(await countFirst()).toBeLessThan(20);
  });

  it('has each cause named from the combined log, with and without a quorum', async () => {
    const logs = await suggestLogCommand(ALL, 1);
    await up(composeFile(THREE, [1, 2, 3]));
    await awaitServing(3);
    expect(await check(`${ALL} ${logs}`)).toMatchObject({ code: 0 });

    await docker.run(`docker exec ${PROJECT}-zoo3-1 sh -c 'echo initLimit=x >>/conf/zoo.cfg'`);
    await docker.run('docker compose restart zoo3; docker compose wait zoo3 || true', folder);
    await awaitServing(2);
    const [first] = (await check(`${ALL} ${logs}`)).findings;
    expect(first?.title).toMatch(/(?:3|2183)\b.*configuration/);
    expect(new Set(first?.quotes?.map(({ file }) => file))).toEqual(new Set(['zoo3-1']));

    await docker.run('docker compose stop zoo2', folder);
    const { code, findings } = await check(`${ALL} ${logs}`);
    expect(code).toBe(1);
    expect(findings[0]?.title).toContain('configuration');
    expect(findings[0]?.title).not.toMatch(/218[12].*configuration/);
  });
});

describe('the errors that we mark in a Compose file', { timeout: TIMEOUT_MS }, () => {
  const PROOFS: Record<keyof typeof BROKEN_FILES, RegExp> = {
    missingClientPort: /clientPort is not set[^]*LEADING/,
    badServer: /Invalid config, exiting abnormally/,
    repeatedAddress: /zoo3-1.*BindException/,
    unlistedId: /My id 4 not in the peer list/,
    loopbackPeer: /zoo3-1.*Cannot open channel to \d at election address localhost/,
    repeatedId: /zoo3-1.*BindException/,
  };

  it.each(Object.entries(BROKEN_FILES))(
    'keep a real server from serving: %s',
    async (code, text) => {
      await up(text);
      const proof = PROOFS[code as keyof typeof PROOFS];
      await expect.poll(() => docker.run('docker compose logs', folder), WAIT).toMatch(proof);
      expect(await docker.askServers('2183')).not.toContain('Mode:');
    },
  );
});
