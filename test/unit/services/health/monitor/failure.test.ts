import { expect, it } from 'vitest';
import { explainSessionError } from '../../../../../src/services/health/monitor/failure';
import type { ConnectionState } from '../../../../../src/zk/api/client';

it('does not blame the address for a session that fails for an unknown reason', () => {
  const failure = { kind: 'other', server: 'zk1:2181', message: 'zk1:2181: session expired' };
  const state = { kind: 'closed', failure } as ConnectionState;
  expect(explainSessionError('zk1:2181', undefined, state)).toEqual({
    reason: 'zk1:2181: session expired.',
  });
});

it('does not doubt the quorum when an address that reports its status hangs up', () => {
  const state = { kind: 'closed', failure: { kind: 'hungUp', server: 'lb:2181' } };
  expect(explainSessionError('lb:2181', undefined, state as never).advice).toBe(
    'If it is a load balancer, a server behind it may not be serving. Otherwise, it may have too many connections from this address.',
  );
});
