import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startSshServers } from '../../tools/access/ssh.mjs';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { zkw } from '../zkwProcess';

it(
  'reads over ssh why a server won’t start, but only on request',
  { timeout: 180_000 },
  async () => {
    const ssh = await startSshServers();
    onTestFinished(ssh.stop);
    const server = await startStandalone();
    onTestFinished(() => server.stop());
    await server.kill();
    await writeFile(join(server.dataDir, 'myid'), 'one');
    await expect(server.start('serving')).rejects.toThrow('serverid one is not a number');
    const { connectString, logFile } = server;
    const logCommand = `ssh {host} tail -n 500 ${logFile}`;
    saveConnections([{ id: 'prod', name: 'prod', connectString, logCommand }]);
    const check = (...args: string[]) => zkw(['check', ...args, '--for', '1s']);

    expect((await check('prod')).stdout).not.toContain('myid');
    expect(ssh.bastion.log).not.toContain('Accepted');
    const runs = [check(connectString, '--log-command', logCommand), check('prod', '--read-logs')];
    for (const { code, stdout } of await Promise.all(runs)) {
      expect([code, stdout]).toEqual([1, expect.stringContaining('myid')]);
    }
  },
);
