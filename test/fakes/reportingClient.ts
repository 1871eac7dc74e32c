import type { ZkClient } from '../../src/zk/api/client';
import { ZkError } from '../../src/zk/api/errors';
import { CONNECTED } from './client';

/**
 * A client of an empty ensemble on machines that a test can't have.
 * @param config the text of `/zookeeper/config`, or undefined if its ACL hides it
 */
export const reportingClient = (config: string | undefined): ZkClient =>
  ({
    state: CONNECTED,
    lastZxid: 1n,
    sync: () => Promise.resolve(),
    statTopLevel: () => Promise.resolve({ stats: [], isComplete: true }),
    getConfig: () =>
      config === undefined
        ? Promise.reject(new ZkError('NoAuth', 'getData'))
        : Promise.resolve({ data: Buffer.from(config) }),
  }) as unknown as ZkClient;
