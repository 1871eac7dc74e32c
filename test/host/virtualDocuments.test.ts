import * as assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { VirtualDocuments } from '../../src/ui/shared/host/virtualDocuments';
import { until } from './support/waiting';

describe('virtual documents', () => {
  it('serves a text until its document closes', async () => {
    const documents = new VirtualDocuments('zookeeper-test', 'evicted');
    try {
      const uri = documents.add({ path: '/a' }, '{}');
      const find = () => vscode.workspace.textDocuments.find((it) => it.uri.scheme === uri.scheme);
      // Unlike openTextDocument, this does not hold the document open for minutes.
      await vscode.commands.executeCommand('vscode.open', uri);
      assert.equal(find()?.getText(), '{}');

      await documents.closeTabs();
      await until('the document is closed', () => find() === undefined);
      assert.equal((await vscode.workspace.openTextDocument(uri)).getText(), 'evicted');
    } finally {
      documents.dispose();
    }
  });

  it('replaces a text that is still open from before the extension restarted', async () => {
    const earlier = new VirtualDocuments('zookeeper-test-restart');
    await earlier.open({ path: '/1' }, 'old', 'plaintext');
    earlier.dispose();

    const documents = new VirtualDocuments('zookeeper-test-restart');
    try {
      const document = await documents.open({ path: '/1' }, 'new', 'plaintext');
      await until('it has the new text', () => document.getText() === 'new');
    } finally {
      documents.dispose();
    }
  });
});
