import { expect, it } from 'vitest';
import { describeUnknownLimit } from '../../../../../src/domain/health/limits/limitText';

it('does not let the use of an unknown limit read as the limit', () => {
  expect(describeUnknownLimit('Throughput', { text: '260/s', basis: 'estimated' })).toBe(
    'Throughput: limit unknown. Using 260/s (estimated).',
  );
});
