import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { beforeAll, expect, it, vi } from 'vitest';
import { Emitter } from '../../../../../src/base/event';
import type { Reading } from '../../../../../src/domain/health/monitoring/ensembleWindow';
import { checkEnsemble } from '../../../../../src/services/assistant/checkEnsemble';
import type { ReadRequest } from '../../../../../src/services/assistant/tool';
import {
  surveyEnsemble,
  type SurveyOptions,
} from '../../../../../src/services/health/check/surveyEnsemble';
import type { EnsembleSampler } from '../../../../../src/services/health/monitor/sampler';
import { ClientReader } from '../../../../../src/services/operations/balance/clientReader';
import { measureTop } from '../../../../../src/services/operations/balance/top';
import { observe } from '../../../domain/health/rules/claims/ensembles';

// The samples carry their own times, so there is nothing to wait for. `vi.mock` would miss the
// modules that an earlier file has loaded into this worker.
beforeAll(() => {
  const sleep = vi.spyOn(timers, 'setTimeout').mockResolvedValue(undefined);
  syncBuiltinESMExports();
  return () => {
    sleep.mockRestore();
    syncBuiltinESMExports();
  };
});

const UNCHECKED = 'Servers 1, 2, 3 could not be checked through a shared address.';

/** Replays a load balancer, which passes for server 1 until sessions have been opened there. */
function sampleBalancer(): EnsembleSampler {
  const sampled = new Emitter<Reading>();
  const readings = [] as Reading[];
  let isShared = false;
  return {
    readings,
    servers: [],
    client: {},
    route: { connectString: 's1' },
    readOptions: { now: () => readings.at(-1)?.sample.at ?? 0 },
    onDidSample: sampled.event,
    readSelfReports() {
      isShared = true;
      return Promise.resolve(false);
    },
    sampleNow() {
      const count = 1_000 * readings.length;
      const values = {
        znode_count: 500,
        packets_received: count,
        cnt_readlatency: count,
        sum_readlatency: count,
      };
      const [sample = expect.fail()] = observe(() => ({ values, address: { isShared } }), {
        asked: [1],
        seconds: [2 * readings.length],
      });
      const reading = { sample, window: undefined };
      readings.push(reading);
      sampled.fire(reading);
      return Promise.resolve(reading);
    },
  } as unknown as EnsembleSampler;
}

it('gives the assistant the unchecked voters, and no limits', async () => {
  const result = await checkEnsemble({
    session: { client: { state: { kind: 'closed' } }, options: { connectString: 's1' } },
    input: {},
    usageFolder: 'unused',
    getSampler: () => Promise.resolve(sampleBalancer()),
    findPrometheus: () => Promise.resolve(undefined),
  } as unknown as ReadRequest);
  expect(result).toHaveProperty('limits', []);
  expect(result).toHaveProperty('answer', expect.not.stringMatching(/healthy/i));
  expect(JSON.stringify(result)).toContain(UNCHECKED);
});

it('saves no plan from a part of the ensemble', async () => {
  const options = { sampler: sampleBalancer(), signal: new AbortController().signal };
  await expect(surveyEnsemble(options as SurveyOptions)).rejects.toThrow(UNCHECKED);
});

it('names every unchecked voter instead of the busiest clients', async () => {
  const top = measureTop(new ClientReader(sampleBalancer()), { durationMs: 0, withOwners: false });
  await expect(top).rejects.toThrow(UNCHECKED);
});
