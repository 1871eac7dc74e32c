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
