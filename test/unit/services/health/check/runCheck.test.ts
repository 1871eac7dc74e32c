import { expect, it } from 'vitest';
import { Emitter } from '../../../../../src/base/event';
import type { Reading } from '../../../../../src/domain/health/monitoring/ensembleWindow';
import { LiveCheck } from '../../../../../src/services/health/check/liveCheck';
import { runCheck } from '../../../../../src/services/health/check/runCheck';
import type { EnsembleSampler } from '../../../../../src/services/health/monitor/sampler';
import { electing } from '../../../domain/health/monitoring/samples';
import { INTERVAL_MS, observeThree, type Script } from '../../../domain/health/rules/observations';

/** Replays samples, since no real election can be timed to the end of a check. */
function replay(script: Script, intervalMs = INTERVAL_MS): EnsembleSampler {
  const samples = observeThree(40, script).samples.map((one, index) => ({
    ...one,
    at: index * intervalMs,
  }));
  const sampled = new Emitter<Reading>();
  const readings = [] as Reading[];
  return {
    readings,
    servers: [],
    client: {},
    route: { connectString: 's1,s2,s3' },
    readOptions: { now: () => readings.at(-1)?.sample.at ?? 0 },
    onDidSample: sampled.event,
    readSelfReports: () => Promise.resolve(false),
    sampleNow() {
      const reading = { sample: samples[readings.length] ?? expect.fail(), window: undefined };
      readings.push(reading);
      sampled.fire(reading);
      return Promise.resolve(reading);
    },
  } as unknown as EnsembleSampler;
}

it.concurrent.each([
  ['a leader', 3, []],
  ['a lost quorum', Infinity, ['error quorum-lost']],
])('watches an election until it ends with %s', async (_, end, alarms) => {
  const sampler = replay((index, id) =>
    index > 0 && index < end ? electing(`s${id}`) : undefined,
  );
  const { findings } = await runCheck({ sampler, durationMs: 0 });
  const serious = findings.filter(({ severity }) => severity !== 'info');
  expect(serious.map(({ severity, rule }) => `${severity} ${rule}`)).toEqual(alarms);
});

it('reports an outage from the start of a check that lasts an hour', async () => {
  const sampler = replay(
    (index, id) => (index > 0 && index < 5 ? electing(`s${id}`) : undefined),
    120_000,
  );
  const check = runCheck({ sampler, durationMs: 0 });
  while (sampler.readings.length < 30) void sampler.sampleNow();
  expect((await check).findings[0]).toMatchObject({ rule: 'quorum-lost', isOver: true });
  await sampler.sampleNow();
  expect(LiveCheck.of(sampler).report.findings).toEqual([]);
});
