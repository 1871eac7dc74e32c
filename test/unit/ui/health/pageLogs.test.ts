import { expect, it } from 'vitest';
import type {
  Failure,
  MemberSample,
} from '../../../../src/domain/health/monitoring/ensembleSample';
import { PageLogs } from '../../../../src/ui/health/pageLogs';

const sample = (kind: MemberSample['kind'], failure?: Failure) => ({
  at: 0,
  members: [{ address: 'zk1:2181', kind, failure } as MemberSample],
});

it.each([
  [true, 'is still down', sample('unreachable', 'closedPort')],
  [false, 'has returned', sample('answered')],
  [false, 'now runs outside the quorum', sample('notServing')],
  [false, 'now hangs', sample('unreachable', 'timeout')],
])('says %s for the logs of a stopped server that %s', (expected, _, later) => {
  const logs = new PageLogs({ logs: [], gaps: [] }, sample('unreachable', 'closedPort'));
  expect(logs.describes(later)).toBe(expected);
});
