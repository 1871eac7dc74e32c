import type { ConnectionState } from './client';
import type { ConnectFailure } from './connectFailure';

/** Returns why the SSH login has stopped, if it has. Nothing is retried until the user connects. */
export const findStoppedLogin = (state: ConnectionState | undefined): ConnectFailure | undefined =>
  state && 'failure' in state && state.failure.kind === 'sshLogin' ? state.failure : undefined;
