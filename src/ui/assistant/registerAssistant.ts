import * as vscode from 'vscode';
import { AssistantTools, type AssistantToolName } from '../contributions';
import type { AssistantPorts } from './tools';

/** What the editor's assistant can read: znodes of open connections, and where keys go. */
export function registerAssistant(ports: AssistantPorts): vscode.Disposable {
  const register = (name: AssistantToolName): vscode.Disposable =>
    vscode.lm.registerTool<unknown>(name, {
      prepareInvocation: async ({ input }) => (await import('./tools')).prepare(name, input, ports),
      invoke: async ({ input }, token) =>
        (await import('./tools')).invoke(name, input, token, ports),
    });
  return vscode.Disposable.from(...Object.values(AssistantTools).map(register));
}
