import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../../../../src/base/logger';
import { RolloutRun } from '../../../../../src/ui/operations/rollout/rolloutRun';
import { Rollouts } from '../../../../../src/ui/shared/rollouts';
import { ScriptedUser } from '../../../../fakes/scriptedUser';

// Test files share a module cache, which must not keep the stand-ins.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());

const executeCommand = vi.hoisted(() => vi.fn());
vi.mock('vscode', () => ({
  commands: { executeCommand },
  StatusBarAlignment: {},
  window: { createStatusBarItem: () => ({ show() {}, dispose() {} }), tabGroups: { all: [] } },
}));
vi.mock('../../../../../src/services/operations/rollout/rollout', () => ({
  runRollout: () =>
    Promise.resolve({
      ending: 'done',
      rows: [],
      remaining: [],
      finished: 0,
      carriedOut: 0,
      explanation: [],
    }),
}));

async function completeRollout() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [ui, rollouts] = [new ScriptedUser(), new Rollouts()];
  const run = new RolloutRun(
    { ui, log: silentLogger, rollouts },
    {
      connectionId: 'local',
      name: 'Local',
      isPlan: true,
      isResizing: false,
      preview: {
        rows: [],
        remaining: [],
        finished: 0,
        verdict: 'done',
        explanation: [],
        warnings: [],
        state: [],
      },
      pods: undefined,
      resume: () => Promise.resolve(),
      afterwards: () => Promise.reject(new Error('disk full')),
      checkWritable() {},
    },
  );
  await run.start({ sampler: { sampleNow: () => Promise.resolve() } } as never, undefined);
  return { run, ui, rollouts };
}

it('returns to Health after rebalancing, unless that was canceled', async () => {
  const { run, rollouts } = await completeRollout();
  await run.handle({ kind: 'rebalance' });
  expect(rollouts.get('local')).toBe(run);
  executeCommand.mockResolvedValueOnce(true);
  await run.handle({ kind: 'rebalance' });
  expect(rollouts.get('local')).toBeUndefined();
});

it('shows a complete rollout for two minutes, and keeps what is left to do', async () => {
  const { run, ui, rollouts } = await completeRollout();
  expect(run.view).toMatchObject({ ending: 'done', title: 'Local: the plan is applied' });
  expect(run.view.explanation[0]).toContain('disk full');
  expect(rollouts.get('local')).toBe(run);
  vi.advanceTimersByTime(120_000);
  expect(rollouts.get('local')).toBeUndefined();
  expect(ui.notices.at(-1)?.message).toContain('disk full');
});
