import { afterAll, expect, it, vi } from 'vitest';
import type * as vscode from 'vscode';
import { labelPlan } from '../../../../../src/ui/shared/znodes/planUri';

// Test files share a module cache, which must not keep the stand-ins.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

vi.mock('vscode', () => ({
  workspace: {
    getWorkspaceFolder: ({ path }: vscode.Uri) => (path.startsWith('/project/') ? {} : undefined),
    asRelativePath: ({ path }: vscode.Uri) => path.replace('/project/', ''),
  },
}));

it.each([
  ['/project/plans/solr.zkplan.json', 'plans/solr.zkplan.json'],
  ['/globalStorage/extension/sample.zkplan.json', 'sample.zkplan.json'],
])('labels the plan %s as %s', (path, label) => {
  expect(labelPlan({ path } as unknown as vscode.Uri)).toBe(label);
});
