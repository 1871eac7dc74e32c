/** A server behind a VPN's delay, and what a task costs there. */

import { afterAll, expect } from 'vitest';
import { formatCount } from '../../src/domain/common/numbers';
import { closeAll, connected } from '../integration/engineSupport';
import { startDistantLink, type Traffic } from '../tools/zookeeper/roundTrips';
import { startStandalone } from '../tools/zookeeper/server.mjs';
import { record, wallMs } from './measure';
import { runZkw } from './programs';

export const ROUND_TRIP_MS = 80;

interface Cost extends Traffic {
  readonly seconds: number;
}

/** Starts a server for the current file. `client` is next to it, and `at` is its distant address. */
export async function startDistantServer() {
  const server = await startStandalone({ heap: '1g', tickTime: 2000 });
  const { client } = await connected(server.connectString);
  const link = await startDistantLink(server, ROUND_TRIP_MS);
  afterAll(async () => {
    link.stop();
    await closeAll().finally(() => server.stop());
  });

  async function measure(task: () => Promise<unknown>): Promise<Cost> {
    link.take();
    const seconds = (await wallMs(task)) / 1_000;
    return { seconds, ...link.take() };
  }

  /** Measures `zkw`, and checks that its output has the expected text. */
  const measureZkw = (expected: string, ...args: string[]): Promise<Cost> =>
    measure(async () => {
      const { stdout, stderr } = await runZkw(args);
      expect((stdout + stderr).includes(expected), `${args[0]}: ${stderr}`).toBe(true);
    });

  return { server, client, at: link.connectString, measure, measureZkw };
}

export const describeCost = (what: string, { seconds, trips, requests }: Cost): string =>
  `${what}: ${seconds.toFixed(1)} s, ${formatCount(trips)} trips, ${formatCount(requests)} requests`;

export function recordBudget(what: string, cost: Cost, unit: keyof Cost, budget: number): void {
  const row = { unit, ours: cost[unit], against: 'its budget', theirs: budget, target: 1 };
  record({ what: describeCost(what, cost), ...row });
}
