/** The ways in which `zkw drill` ends before its faults. Whole drills are in the long test. */

import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ON_POSIX } from '../../tools/vitest/posix';
import { spawnZkw, zkw } from '../zkwProcess';

const script = (code: string): string[] => ['--', process.execPath, '-e', code, '{zk}'];
const STAY = 'setTimeout(() => {}, 60_000);';
const TLS = `const [host, port] = process.argv[1].split(':');
  require('tls').connect({ host, port }).on('error', () => {}); ${STAY}`;

it.each([
  [
    'is missing',
    ['--', 'no-such-program', '{zk}'],
    3,
    'no-such-program can’t be started: it was not found',
  ],
  [
    'exits at once',
    ['--restart', ...script('process.exit(0)')],
    3,
    'It exited (exit code 0) before the first fault.',
  ],
  ['never connects', ['--wait', '1', ...script(STAY)], 3, 'It didn’t connect within 1 s.'],
  ['speaks TLS', script(TLS), 3, 'It connected with TLS'],
  [
    'would not get the sandbox’s address',
    ['--', process.execPath],
    2,
    `as in “zkw drill -- ${process.execPath} {zk}”`,
  ],
])('explains a program that %s', async (_, args, expectedCode, message) => {
  const { code, stdout, stderr } = await zkw(['drill', ...args]);
  expect(stdout + stderr).toContain(message);
  expect(code).toBe(expectedCode);
});

// Every system lets the sandbox listen beside a server on ::1, where `localhost` may lead.
it.each(['127.0.0.1', '::1'])(
  'does not start the program if its port answers on %s',
  async (host) => {
    const other = createServer().listen(0, host);
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const { code, stderr } = await zkw([
      'drill',
      '--port',
      `${port}`,
      ...script('console.log("started")'),
    ]);
    expect([code, stderr]).toEqual([
      3,
      `zkw: Port ${port} is in use. Choose another one with --port.\n`,
    ]);
  },
);

it('runs no shell, and keeps the program’s output out of its own', async () => {
  const { stdout, stderr } = await zkw([
    'drill',
    '--json',
    ...script('console.log(process.argv[2])'),
    '$HOME; *',
  ]);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'unknown', ending: 'exited' });
  expect(stderr).toContain('$HOME; *\n');
});

it.for(['SIGINT', 'SIGQUIT'] as const)(
  'ends the program and its children on %s',
  ON_POSIX,
  async (signal) => {
    const parent = `const { pid } = require('child_process').spawn(process.execPath, ['-e', '${STAY}'], { stdio: 'inherit' });
    process.on('SIGTERM', () => {}); console.log('child', pid);`;
    const drill = spawnZkw(['drill', ...script(parent)], ['ignore', 'pipe', 'pipe']);
    let output = '';
    drill.stdout?.on('data', (chunk) => (output += String(chunk)));
    drill.stderr?.on('data', (chunk) => String(chunk).includes('child') && drill.kill(signal));
    // The pipe closes only when both programs have ended, since they have inherited it.
    const [code] = (await once(drill, 'close')) as [number];
    expect([code, output]).toEqual([3, expect.stringContaining('The drill was stopped')]);
  },
);
