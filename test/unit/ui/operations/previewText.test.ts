import { expect, it } from 'vitest';
import type { RolloutPreview } from '../../../../src/domain/operations/rollout/progress';
import { joinPreview, listPreviewSteps } from '../../../../src/ui/operations/rollout/questions';
import { plainLines } from '../../../../src/ui/shared/text/plainText';

it('keeps each text on one line, and leaves out empty paragraphs', () => {
  expect(joinPreview([['a', 'b'], [], ['c\nd']])).toBe('a\nb\n\nc d');
});

it('shows every host, however many steps there are', () => {
  const rows = [1, 2, 3, 4, 5, 6, 7, 8].map((id) => ({ id, host: `${'zk.'.repeat(20)}h${id}` }));
  const steps = listPreviewSteps({ rows, remaining: rows } as unknown as RolloutPreview, true);
  for (const { host } of rows) expect(plainLines(joinPreview([steps]))).toContain(host);
});
