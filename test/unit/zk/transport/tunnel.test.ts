import { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { getTunnel } from '../../../../src/zk/transport/tunnel';

it('stops waiting and reports the error when the program exits', async () => {
  let over: AbortSignal | undefined;
  const tunnel = getTunnel({
    name: 'a program that ends',
    prepare: () => ({
      command: [
        process.execPath,
        '-e',
        'console.error("no such host\\ndebug1: exiting"); process.exitCode = 1',
      ],
      waitForEndpoint: (_output, signal) => {
        over = signal;
        return new Promise(() => undefined);
      },
    }),
  });
  const connecting = tunnel.connect(() => expect.fail());
  await expect(connecting).rejects.toThrow('a program that ends: no such host');
  expect(over?.aborted).toBe(true);
});

it('explains how to fix a missing command', async () => {
  const tunnel = getTunnel({
    name: 'a missing program',
    prepare: () => ({
      command: ['no-such-command'],
      waitForEndpoint: () => new Promise(() => undefined),
    }),
  });
  const connecting = tunnel.connect(() => expect.fail());
  await expect(connecting).rejects.toThrow('The command no-such-command was not found. Install it');
});

it('retries a program that failed to start', async () => {
  let tries = 0;
  const tunnel = getTunnel({
    name: 'a program that the system refuses',
    prepare: () => ({
      command: [`\0${++tries}`],
      waitForEndpoint: () => new Promise(() => undefined),
    }),
  });
  await expect(tunnel.connect(() => expect.fail())).rejects.toThrow();
  await expect(tunnel.connect(() => expect.fail())).rejects.toThrow();
  expect(tries).toBe(2);
});

it('drops a connection that was opened after the program had exited', async () => {
  const tunnel = getTunnel({
    name: 'a program that exits after binding',
    prepare: () => ({
      command: [process.execPath, '-e', ''],
      waitForEndpoint: () => Promise.resolve({ port: 0 }),
    }),
  });
  const socket = new Socket();
  const connecting = tunnel.connect(async () => {
    await expect.poll(() => tunnel.isActive).toBe(false);
    return socket;
  });
  await expect(connecting).rejects.toThrow('the process exited');
  expect(socket.destroyed).toBe(true);
});
