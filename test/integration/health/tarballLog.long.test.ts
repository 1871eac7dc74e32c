import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { suggestLogCommands } from '../../../src/services/health/check/serverLogs';
import { startSshServers } from '../../tools/access/ssh.mjs';
import { makeRelease } from '../../tools/zookeeper/apacheScripts.mjs';
import { NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { zkw } from '../zkwProcess';

const USUAL_HOME = '/opt/zookeeper';

it('reads the log of zkServer.sh with the suggested command', { timeout: 300_000 }, async () => {
  const ssh = await startSshServers();
  onTestFinished(ssh.stop);
  const home = await mkdtemp(join(tmpdir(), 'zkw-tarball-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  await makeRelease(home, NEWEST_RELEASE);
  const [port] = await freePorts(1);
  await writeFile(join(home, 'conf/zoo.cfg'), `dataDir=${home}\nclientPort=${port}\n`);
  await writeFile(join(home, 'myid'), 'one');
  // The server inherits descriptor 3, so the call ends when it exits. The script's own exit code
  // depends on whether that takes more than a second.
  await promisify(execFile)('sh', ['-c', 'bash bin/zkServer.sh start 3>&1 || true'], {
    cwd: home,
    env: { ...process.env, SERVER_JVMFLAGS: '-XX:TieredStopAtLevel=1' },
  });

  const suggested = suggestLogCommands({ connectString: 'zk1' }).find((one) =>
    one.includes(USUAL_HOME),
  );
  const command = (suggested ?? expect.unreachable()).replace(USUAL_HOME, home);
  const address = `127.0.0.1:${port}`;
  const flags = ['--for', '0', '--timeout', '1', '--details', '--log-command', command];
  const { code, stdout } = await zkw(['check', address, ...flags]);
  expect(stdout).toMatch(new RegExp(`^Error: ${address} is out: .*myid`));
  expect(stdout).toContain('serverid one is not a number');
  expect(code).toBe(1);
});
