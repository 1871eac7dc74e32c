import * as assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { closeEditors, until } from './support/waiting';

const POOL = `backend cache
  balance uri
  hash-type consistent
  server a 10.0.0.1:80
  server b 10.0.0.2:80
  server c 10.0.0.3:80
`;

describe('pools in configuration files', () => {
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri.fsPath ?? '';
  const file = join(folder, 'haproxy.cfg');
  const git = (...args: string[]) => execFileSync('git', args, { cwd: folder });

  const lensesOf = async (): Promise<vscode.Command[]> => {
    const lenses = await vscode.commands.executeCommand<vscode.CodeLens[]>(
      'vscode.executeCodeLensProvider',
      vscode.Uri.file(file),
      10,
    );
    return lenses.flatMap(({ command }) => command ?? []);
  };

  before(async () => {
    await vscode.extensions.getExtension('zookeeper-workbench.zookeeper-workbench')?.activate();
    await writeFile(file, POOL);
    git('init', '-q');
    git('add', 'haproxy.cfg');
    git('-c', 'user.name=a', '-c', 'user.email=a@b', 'commit', '-qm', 'Begin');
  });
  afterEach(closeEditors);
  after(async () => {
    await rm(file);
    await rm(join(folder, '.git'), { recursive: true });
  });

  it('say how even their ring is, and what moves since the last commit', async () => {
    const document = await vscode.workspace.openTextDocument(file);
    await vscode.window.showTextDocument(document);
    const [ring] = await lensesOf();
    assert.match(ring?.title ?? '', /^Hash ring · 3 servers · max\/mean 1\.\d+$/);
    const edit = new vscode.WorkspaceEdit();
    edit.delete(document.uri, document.lineAt(3).rangeIncludingLineBreak);
    await vscode.workspace.applyEdit(edit);
    const [now, move] = await lensesOf();
    assert.match(now?.title ?? '', /^Hash ring · 2 servers/);
    assert.match(move?.title ?? '', /^moves [\d.]+ % of the keys, [\d.]+ % unnecessarily$/);
  });

  it('open as rings', async () => {
    await vscode.window.showTextDocument(vscode.Uri.file(file));
    const [ring] = await lensesOf();
    assert.ok(ring);
    const args = (ring.arguments ?? []) as unknown[];
    await vscode.commands.executeCommand(ring.command, ...args);
    const labels = () =>
      vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map((t) => t.label));
    await until('the ring is there', () => labels().includes('Ring of cache'));
  });
});
