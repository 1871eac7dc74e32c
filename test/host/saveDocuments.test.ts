import * as assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { saveDocuments } from '../../src/ui/shared/host/saveFile';
import { closeEditors, until } from './support/waiting';

/** VS Code closes the oldest documents without an editor once there are this many. */
const MAX_DOCUMENTS = 60;

describe('saving documents', () => {
  let folder: string;
  before(async () => (folder = await mkdtemp(join(tmpdir(), 'zkw-documents-'))));
  after(async () => {
    await closeEditors();
    await rm(folder, { recursive: true });
  });

  const create = async (name: string): Promise<vscode.TextDocument> => {
    await writeFile(join(folder, name), 'old');
    return vscode.workspace.openTextDocument(join(folder, name));
  };

  it('saves a document that VS Code closed just before the edit', async () => {
    const document = await create('first.txt');
    await saveDocuments([document], async () => {
      for (let i = 0; i < MAX_DOCUMENTS; i++) await create(`${i}.txt`);
      await until('the document is closed', () => document.isClosed);

      const edit = new vscode.WorkspaceEdit();
      edit.replace(document.uri, new vscode.Range(0, 0, 1, 0), 'new');
      assert.ok(await vscode.workspace.applyEdit(edit));
    });
    assert.equal(await readFile(document.fileName, 'utf8'), 'new');
  });
});
