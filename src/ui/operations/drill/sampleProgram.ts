/**
 * A small service for trying the drill. It sets its watch again and rejoins its worker group in each
 * new session, but it has the classic bug: it registers its address only at startup.
 */

import { encodeUtf8 } from '../../../domain/common/textCoding';
import { lineage, type ZPath } from '../../../domain/znodes/path';
import type { ClientFactory, ZkClient } from '../../../zk/api/client';

/** The sample never recovers late, so a newcomer needn't wait for a whole minute. */
export const SAMPLE_WAIT_MS = 5_000;
/** The shortest that the sandbox grants, which makes the faults short too. */
const SESSION_TIMEOUT_MS = 4_000;

const CONFIG = '/sample/config' as ZPath;
const REGISTRATION = '/sample/services/orders' as ZPath;
const WORKER = '/sample/workers/worker-1' as ZPath;

/** Starts the program. Close the returned client to end it. */
export function startSampleProgram(createClient: ClientFactory, connectString: string): ZkClient {
  const client = createClient({
    connectString,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    outlastsOutages: true,
  });
  const watchConfig = () => client.getData(CONFIG, { watch: true });
  let lastSession: bigint | undefined;

  async function beginSession(isFirst: boolean): Promise<void> {
    if (isFirst) {
      await create(client, CONFIG, 'persistent', 'timeout=30');
      await create(client, REGISTRATION, 'ephemeral', '10.0.0.1:8080');
    }

    await create(client, WORKER, 'ephemeral', '');
    await watchConfig();
  }

  // A request fails only if a fault or `close` interrupts it, and the drill shows the consequence.
  const ignore = (): void => {};
  client.onDidSeeWatch(() => void watchConfig().catch(ignore));
  client.onDidChangeState((state) => {
    if (state.kind !== 'connected' || state.sessionId === lastSession) return;
    beginSession(lastSession === undefined).catch(ignore);
    lastSession = state.sessionId;
  });
  client.connect().catch(ignore);
  return client;
}

/** Creates a znode and its parents, where they are missing. */
async function create(
  client: ZkClient,
  path: ZPath,
  mode: 'persistent' | 'ephemeral',
  value: string,
): Promise<void> {
  for (const at of lineage(path)) {
    if (await client.exists(at)) continue;
    await (at === path
      ? client.create(at, encodeUtf8(value), { mode })
      : client.create(at, encodeUtf8('')));
  }
}
