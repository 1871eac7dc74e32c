import { expect, it } from 'vitest';
import { Emitter } from '../../../../../src/base/event';
import type { Reading } from '../../../../../src/domain/health/monitoring/ensembleWindow';
import { runCheck } from '../../../../../src/services/health/check/runCheck';
import type { EnsembleSampler } from '../../../../../src/services/health/monitor/sampler';
import { electing } from '../../../domain/health/monitoring/samples';
import { observeThree, type Script } from '../../../domain/health/rules/observations';

/** Replays samples, since no real election can be timed to the end of a check. */
function replay(script: Script): EnsembleSampler {
  const { samples } = observeThree(30, script);
  const [sampled, readings] = [new Emitter<Reading>(), [] as Reading[]];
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
