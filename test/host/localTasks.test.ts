import * as assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { run, running } from '../../src/ui/capacity/plan/local/tasks';
import { freePorts, listens } from '../tools/zookeeper/ports.mjs';
import { onlyIf } from './support/onlyIf';
import { until } from './support/waiting';

const itWithTerminals = onlyIf(
  process.env['ZKW_VSCODE'] !== 'oldest',
  'the oldest VS Code is installed without terminals',
);

/** Listens on a port, and logs for a second, as a server does that is being monitored. */
const server = (port: number): string => `
  require('node:net').createServer((socket) => socket.destroy()).listen(${port}, '127.0.0.1', () => {
    setTimeout(clearInterval, 1000, setInterval(() => console.log('srvr'), 20));
  });`;

describe('the tasks of a local ensemble', () => {
  itWithTerminals('frees a server’s port before it reports the server as stopped', async () => {
    const [port = 0] = await freePorts(1);
    const folder = vscode.workspace.workspaceFolders?.[0]?.uri.fsPath ?? '';
    const exited = run({
      title: 'Server 1',
      folder,
      ensemble: folder,
      program: process.execPath,
      args: ['-e', server(port)],
      env: { ELECTRON_RUN_AS_NODE: '1' },
    });
    await until('the server listens', async () => Boolean(await listens(port)));

    await Promise.all(running(folder).map(({ end }) => end()));
    assert.equal(await listens(port), false);
    assert.equal(await exited, undefined);
    await vscode.commands.executeCommand('workbench.action.closePanel');
  });
});
