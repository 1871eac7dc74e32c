import { expect, it } from 'vitest';
import type { RolloutPreview } from '../../../../src/domain/operations/rollout/progress';
import { joinPreview, listPreviewSteps } from '../../../../src/ui/operations/rollout/questions';
import { plainLines } from '../../../../src/ui/shared/text/plainText';

it('puts a few differences before the steps', () => {
  expect(joinPreview('prod', ['~ 1'], [['a', 'b'], [], ['c']])).toBe('prod\n\n~ 1\n\na\nb\n\nc');
});

it('shows every host, the command and the warnings, however many settings differ', () => {
  const rows = [1, 2, 3, 4, 5, 6, 7, 8].map((id) => ({ id, host: `${'zk.'.repeat(20)}h${id}` }));
  const steps = listPreviewSteps({ rows, remaining: rows } as unknown as RolloutPreview, true);
  const differences = Array.from({ length: 40 }, (_, at) => `log.${at} has changed`);
  differences.push('- server 5');
  const notes = [`Copy it to ${'\n'.repeat(40)}`, 'turns on autopurge'];
  const shown = plainLines(joinPreview('prod', differences, [steps, ['Runs: deploy'], notes]));
  for (const text of [...rows.map(({ host }) => host), 'Runs: deploy', 'turns on autopurge'])
    expect(shown).toContain(text);
  expect(shown).toContain('- server 5');
  expect(shown).toMatch(/\n…$/);
});

it('cuts only settings, however many warnings there are', () => {
  const notes = Array.from({ length: 40 }, (_, at) => `warning ${at}`);
  const shown = plainLines(joinPreview('prod', ['~ server 1', '+ server 4'], [notes]));
  expect(shown).toBe(['prod', '+ server 4', notes.join('\n'), '…'].join('\n\n'));
});
