import { expect, it } from 'vitest';
import { findMissingFlags, type ChangeContext } from '../../../../src/cli/znodes/runChange';
import type { Review, Consent } from '../../../../src/services/znodes/changes/pipeline';

const FLAGS = ['force', 'allow-data-loss', 'no-undo'];

function findMissing(consent: Consent, flags: readonly string[]): string {
  const values = Object.fromEntries(FLAGS.map((flag) => [flag, flags.includes(flag)]));
  const review: Partial<Review> = { consents: [consent] };
  return findMissingFlags(review as Review, { ensemble: {}, values } as unknown as ChangeContext);
}

it.each(
  Object.entries({
    dataLoss: 'allow-data-loss',
    valueLoss: 'force',
    noUndo: 'no-undo',
    denied: 'force',
    hazard: 'force',
    unverifiedDelete: 'force',
    aclOpened: 'force',
    disclosure: 'force',
    aclRevoked: 'force',
    lockout: 'force',
    syntaxError: 'force',
  } satisfies Record<Consent, string>) as [Consent, string][],
)('grants the consent %s with --%s, and with no other flag', (consent, flag) => {
  const others = FLAGS.filter((other) => other !== flag);
  expect(findMissing(consent, others)).toBe(`--${flag}`);
  expect(findMissing(consent, [flag])).toBe('');
});
