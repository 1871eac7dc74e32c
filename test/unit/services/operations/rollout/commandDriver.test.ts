import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RolloutStep } from '../../../../../src/domain/rollout/state';
import {
  commandDriver,
  exampleCommand,
  listTouchedHosts,
} from '../../../../../src/services/operations/rollout/commandDriver';
import type { ServerChange } from '../../../../../src/services/operations/rollout/driver';

const list = [1, 2].map((id) => ({ id, isVoter: true }));
const RESTART = { action: 'restart', id: 1, label: '1', list } as const;
const { signal } = new AbortController();
/** Fails with its arguments, so that the error shows them. */
const ECHO = `'${process.execPath}' -e 'console.log(JSON.stringify(process.argv.slice(1))); process.exit(1)'`;

function check(
  command: string,
  hosts: string[],
  remaining: RolloutStep[] = [],
  changesLists = false,
) {
  const rows = hosts.map(
    (host, at) => ({ id: at + 1, label: '', host, phase: 'pending', text: '' }) as const,
  );
  return () =>
    commandDriver({ command, confirmed: rows }).check?.({
      rows,
      remaining,
      changesLists,
      finished: 0,
    });
}

const act = (command: string, host: string, change?: ServerChange) =>
  commandDriver({ command, confirmed: [{ id: 1, host: 'zk1' }] }).act(
    { step: RESTART, host, change },
    signal,
  );

it('lists only the hosts that the command would run for', () => {
  const rows = [1, 2, 3].map(
    (id) => ({ id, label: '', host: `zk${id}`, phase: 'pending', text: '' }) as const,
  );
  const remaining = [RESTART, { ...RESTART, action: 'reconfig', id: 2 }] as RolloutStep[];
  expect(listTouchedHosts({ rows, remaining, finished: 0 })).toEqual(['zk1']);
});

it('fills in each placeholder, without a shell', async () => {
  await expect(act(`${ECHO} {action} zk-{id} {host} {servers} '$HOME'`, 'zk1')).rejects.toThrow(
    'failed: ["restart","zk-1","zk1","","$HOME"]',
  );
});

it('hands over the lines in a file that it then removes, and names a first start', async () => {
  const script = 'const [, a, f] = process.argv; console.log(a, fs.readFileSync(f, "utf8"), f)';
  const command = `'${process.execPath}' -e '${script}; process.exit(1)' {action} {servers} {id}`;
  const change = { lines: ['server.1=a:1:2;3', 'server.2=b:1:2;3'], isFirstStart: true };
  const message = await act(command, 'zk1', change).then(String, String);
  const [, shown, file = ''] = /failed: (.*;3) (.+)$/.exec(message) ?? [];
  expect(shown).toBe('first-start server.1=a:1:2;3 server.2=b:1:2;3');
  expect(existsSync(file)).toBe(false);
});

it.each(['-oProxyCommand=x', 'zk1;reboot', '$(reboot)', 'zk1 zk2', '0.0.0.0', ''])(
  'refuses the host %j before the first step',
  (host) => {
    const later = { ...RESTART, id: 2 };
    expect(check('ssh {host} x', ['zk1', host], [RESTART, later])).toThrow('not a plain host');
  },
);

it('runs nothing for a host that was not shown', async () => {
  await expect(act(`${ECHO} {host}`, 'zk9')).rejects.toThrow('zk9, which you have not confirmed');
});

it('refuses a command that cannot tell the servers or the actions apart', () => {
  const start = { ...RESTART, action: 'start' } as const;
  expect(check('systemctl restart zookeeper', ['a', 'b'])).toThrow('{host} or {id}');
  expect(check('docker restart zk', ['a'], [RESTART])).not.toThrow();
  expect(check('ssh {host} x', ['a', 'a'], [RESTART])).toThrow('must contain {id}');
  expect(check('ssh {host} x', ['a', 'b'], [{ action: 'stop', id: 2, label: '2' }])).toThrow(
    'can only restart',
  );
  expect(check('ssh {host} x', ['a', 'b'], [start])).not.toThrow();
  expect(check('x {host} {servers}', ['a', 'b'], [start], true)).toThrow('can only restart');
  expect(check('ssh {host} x', ['a', 'b'], [RESTART], true)).toThrow('must contain {servers}');
});

it('refuses shell operators, which would stop a server and never start it', () => {
  expect(check('docker stop zk{id} && docker start zk{id}', ['a'])).toThrow('&& has no effect');
  expect(check('zk stop {id}; zk start {id}', ['a'])).toThrow('; has no effect');
  expect(check(`ssh {host} 'zk stop && zk start' "a|b"`, ['a'])).not.toThrow();
});

it('says so if the program does not exist', async () => {
  await expect(act('no-such-program {id}', 'zk1')).rejects.toThrow(
    /failed: .*no-such-program (ENOENT|EACCES|was not found)/,
  );
});

it.each([
  ['docker compose -p shop logs --tail 5000', 'docker compose -p shop restart {host}'],
  ['docker-compose -f /a/b.yml logs zoo1 zoo2', 'docker-compose -f /a/b.yml restart {host}'],
  ['docker compose -p shop logs -t zoo{id}', 'docker compose -p shop restart zoo{id}'],
  ['docker logs --tail 5000 zk', 'docker restart zk'],
  ['ssh {host} sudo docker logs zk --since=1h', 'ssh {host} sudo docker restart zk'],
  ["sh -c 'docker logs zk | tail'", 'ssh {host} sudo systemctl {action} zookeeper'],
  ['ssh {host} journalctl', 'ssh {host} sudo systemctl {action} zookeeper'],
])('suggests a restart that fits the log command %s', (logCommand, expected) => {
  expect(exampleCommand(false, { logCommand })).toBe(expected);
});
