import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { isPosix } from '../../tools/vitest/posix';
import { closeAll, connected, path, until } from '../engineSupport';
import { zkw, zkwInProcess } from '../zkwProcess';

const program = fileURLToPath(new URL('../../../dist/cli.js', import.meta.url));

async function expectCleanExit(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  child.kill(signal);
  // On Windows, a process can't handle a signal that another one sends.
  expect(await once(child, 'close')).toEqual(isPosix ? [0, null] : [null, signal]);
}

describe('zkw sandbox', () => {
  afterEach(closeAll);

  it('prints its address, serves clients and exits when interrupted', async () => {
    const child = spawn(process.execPath, [program, 'sandbox']);
    const [address] = (await once(createInterface(child.stdout), 'line')) as [string];
    expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
    const { client } = await connected(address);
    await client.create(path('/a'), Buffer.from('x'));
    expect((await client.getData(path('/a'))).stat.version).toBe(0);
    const { code, stdout } = await zkwInProcess(['ls', '-R', address, '/a']);
    expect([code, stdout]).toEqual([0, '/a\n']);
    const port = address.split(':')[1] ?? '';
    const second = await zkw(['sandbox', '--port', port]);
    expect(second.code).toBe(1);
    expect(second.stderr).toContain(`Port ${port} is in use`);
    await closeAll();
    await expectCleanExit(child, 'SIGINT');
  });

  it('loads the sample and keeps changing it with --sample=churn', async () => {
    const child = spawn(process.execPath, [program, 'sandbox', '--sample=churn']);
    const [address] = (await once(createInterface(child.stdout), 'line')) as [string];
    const { client, events } = await connected(address);
    await client.addWatch(path('/'), 'recursive');
    const [holder = ''] = (await client.getChildren(path('/locks/nightly-report'))).names.sort();
    const stat = await client.exists(path(`/locks/nightly-report/${holder}`));
    expect(stat?.ephemeralOwner).not.toBe(0n);
    await until('something changes', () => events.length > 0);
    await closeAll();
    await expectCleanExit(child, 'SIGTERM');
  });

  it.each([['-5'], ['70000'], ['x']])('rejects %s as a port', async (port) => {
    const { stderr } = await zkwInProcess(['sandbox', `--port=${port}`]);
    expect(stderr).toContain(`${port} is not a port`);
  });
});
