import * as assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { extension } from './support/tools';
import { until } from './support/waiting';

interface Manifest {
  readonly contributes: { readonly commands: readonly { readonly command: string }[] };
}

const manifest = (): Manifest => extension().packageJSON as Manifest;

describe('activation', () => {
  it('starts without being asked', () =>
    until('the extension is active', () => extension().isActive));

  it('registers every command that the manifest contributes', async () => {
    const registered = new Set(await vscode.commands.getCommands(true));
    const contributed = manifest().contributes.commands.map(({ command }) => command);
    assert.deepEqual(
      contributed.filter((command) => !registered.has(command)),
      [],
    );
    assert.ok(contributed.length > 15);
  });
});
