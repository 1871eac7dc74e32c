import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PlanInput } from '../../../../../src/domain/capacity/inputs/inputFields';
import { PROFILES } from '../../../../../src/domain/capacity/load/profiles/profiles';
import { evaluate } from '../../../../../src/domain/capacity/plan/evaluate';
import type { EvaluatedPlan } from '../../../../../src/domain/capacity/report/plan';
import type { NumberField } from '../../../../../src/domain/common/fields/fields';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/vitest/long';
import { findFile, generateFiles } from '../config/configSupport';
import { evaluateOrThrow, inputOf } from './planSupport';

/** Generates answers from a tenth of the wizard's example to 30 times it. */
const anyAnswer = ({ example, default: usual, minimum, maximum }: NumberField) =>
  fc
    .constantFrom(1, 1, 0.1, 3, 30)
    .map((factor) => Math.ceil(factor * (example ?? usual ?? 1)))
    .map((value) => Math.min(maximum, Math.max(minimum, value)));

const anyApplication = fc.oneof(
  ...Object.entries(PROFILES).map(([name, { asks }]) => {
    const answers = Object.entries<NumberField>(asks).map(
      ([key, field]) => [key, anyAnswer(field)] as const,
    );
    return fc.tuple(fc.constant(name), fc.record(Object.fromEntries(answers)));
  }),
);
const anyApplications = fc.uniqueArray(anyApplication, {
  minLength: 2,
  maxLength: 4,
  selector: ([name]) => name,
});
const anyEnsemble = fc.record(
  {
    zones: fc.constantFrom(1, 3),
    survives: fc.constant('failureDuringMaintenance'),
    logDevice: fc.constantFrom('hdd', 'nvme'),
    growthPerYear: fc.constant(0.3),
    tls: fc.boolean(),
  },
  { requiredKeys: [] },
);

/** Reads what a server would grant with a plan's files. The defaults are from the Administrator's Guide. */
function readSettings(evaluated: EvaluatedPlan) {
  const files = generateFiles(evaluated, { targets: new Set(['zoo', 'java'] as const) });
  const text = ['zoo.cfg', 'java.env'].map((path) => findFile(files, path).text).join('\n');
  const read = (key: string, usual = NaN): number =>
    Number(new RegExp(`^[^#\\n]*\\b${key}=(\\d+)`, 'm').exec(text)?.[1] ?? usual);
  const tick = read('tickTime');
  return {
    minSessionTimeout: read('minSessionTimeout', 2 * tick),
    maxSessionTimeout: read('maxSessionTimeout', 20 * tick),
    maxClientCnxns: read('maxClientCnxns', 60) || Infinity,
    maxBuffer: read('jute.maxbuffer', 0xfffff),
    snapCount: read('snapCount', 100_000),
    initMs: read('initLimit') * tick,
    syncMs: read('syncLimit') * tick,
    heapBytes: read('ZK_SERVER_HEAP') * 2 ** 20,
  };
}

/** Lists a plan's problems, or else the goals that it misses. */
function listMisses(input: PlanInput): object[] {
  const result = evaluate(input);
  return isProblems(result) ? result : result.goals.filter(({ isMet }) => !isMet);
}

it('a combined plan satisfies the plan of each of its applications', () => {
  const property = fc.property(anyApplications, anyEnsemble, (applications, ensemble) => {
    const input = inputOf({ uses: Object.fromEntries(applications), ensemble });
    fc.pre(listMisses(input).length === 0);
    const combined = evaluateOrThrow(input);
    const granted = readSettings(combined);
    const { machine } = combined.computed.resources;
    const { voters, observers } = combined.computed.design.topology;
    const servers = {
      voters,
      observers,
      cores: machine.cores.size,
      memoryBytes: machine.memory.size,
      heapBytes: granted.heapBytes,
      diskBytes: machine.disk.size,
      networkBytesPerSecond: machine.network.size,
    };
    for (const [name, answers] of applications) {
      const uses = { [name]: answers };
      const own = evaluateOrThrow(inputOf({ uses, ensemble }));
      const wanted = readSettings(own);
      expect(granted.minSessionTimeout, name).toBeLessThanOrEqual(wanted.minSessionTimeout);
      for (const key of ['maxSessionTimeout', 'maxClientCnxns', 'maxBuffer', 'syncMs'] as const) {
        expect(granted[key], `${key} for ${name}`).toBeGreaterThanOrEqual(wanted[key]);
      }

      // A follower replays as many transactions as the shared `snapCount` allows.
      const { snapCount } = granted;
      const { resources } = evaluateOrThrow(
        inputOf({ uses, ensemble: { ...ensemble, snapCount } }),
      ).computed;
      expect(granted.initMs, name).toBeGreaterThan(resources.timeouts.followerStartMs);

      const missed = listMisses(inputOf({ uses, ensemble: { ...ensemble, ...servers } }));
      expect(missed, `${name} on the shared servers`).toEqual([]);
    }
  });
  fc.assert(property, { numRuns: effort(10, 300) });
});

it.each([20, 600])(
  'many small writes don’t shrink the disk for a restart of %i large Solr collections',
  (collections) => {
    const uses = { solr: { nodes: 6, collections, shards: 6, replicas: 60 } };
    const { load, resources } = evaluateOrThrow(inputOf({ uses })).computed;
    const ownLoad = { sessions: 10, writesPerSecond: 100 };
    const { disk } = evaluateOrThrow(inputOf({ uses, ownLoad })).computed.resources;
    expect(disk.used).toBeGreaterThan(load.burstWrites * load.dataBytes);
    expect(disk.recommended).toBeGreaterThanOrEqual(resources.disk.needed);
  },
);
