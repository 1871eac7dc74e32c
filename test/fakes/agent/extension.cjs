// @ts-nocheck: It uses proposed APIs, which have no published types.
const { chat, lm, Range, TextEdit, window } = require('vscode');

const MODEL = {
  id: 'stub',
  name: 'Stub',
  family: 'stub',
  version: '1',
  maxInputTokens: 10_000,
  maxOutputTokens: 10_000,
  isDefault: true,
  isUserSelectable: true,
  capabilities: { toolCalling: true },
};

/** Repeats each message. On "set TEXT", it first edits the visible znode through VS Code's chat editing. */
function answer({ prompt }, _context, response) {
  if (prompt.startsWith('set ')) {
    const { document } = window.visibleTextEditors.find((it) => it.document.uri.scheme === 'zk');
    const all = new Range(0, 0, document.lineCount, 0);
    response.textEdit(document.uri, [TextEdit.replace(all, prompt.slice('set '.length))]);
    response.textEdit(document.uri, true);
  }

  response.markdown(`You said: ${prompt}`);
}

exports.activate = () => {
  chat.createChatParticipant('stub.agent', answer);
  lm.registerLanguageModelChatProvider('copilot', {
    provideLanguageModelChatInformation: () => [MODEL],
    provideLanguageModelChatResponse: async () => {},
    provideTokenCount: () => Promise.resolve(1),
  });
};
