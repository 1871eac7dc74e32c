import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  getPromptedInputs,
  USE_NAMES,
  ZONES,
} from '../../../../../src/domain/capacity/report/inputs/uses';
import { formatPlan } from '../../../../../src/domain/capacity/report/planText';
import { buildReport } from '../../../../../src/domain/capacity/report/report';
import { setLanguage, type Texts } from '../../../../../src/domain/common/language';
import { GIB, MIB } from '../../../../../src/domain/common/numbers';
import { findFile, generateFiles } from '../config/configSupport';
import { factsOf, inputOf, sample } from '../plan/planSupport';

const SOLR = { uses: { solr: { nodes: 6, collections: 20, shards: 2, replicas: 2 } } };
const MEASURED = { measuredReadsPerServerPerSecond: 5000, measuredWritesPerSecond: 1000 };

/** 100 writes/s reach half of the measured 1,000/s at just under five times the load. */
const WRITES = { ownLoad: { writesPerSecond: 100 }, ensemble: MEASURED };
const MACHINE = { cores: 4, memoryBytes: 8 * GIB, diskBytes: 80 * GIB };

function report(plan: object, now?: number) {
  const { outcome } = buildReport(JSON.stringify({ version: 2, ...plan }), now);
  if (outcome.kind !== 'plan') throw new Error(JSON.stringify(outcome));
  return outcome;
}

describe('the answer of a plan', () => {
  it.each([
    [{}, 'Run 3 servers with 2 cores, 4 GiB and a 20 GiB SSD each'],
    [
      {
        voters: 1,
        zones: 1,
        outageGoalMinutesPerYear: 100_000,
        logDevice: 'hdd',
        writeGoalMs: 100,
      },
      'Run 1 server with 2 cores, 4 GiB and a 20 GiB HDD',
    ],
    [
      { networkBytesPerSecond: 1250e6 },
      'Run 3 servers with 2 cores, 4 GiB and a 20 GiB SSD each, on a 10 Gbit/s network',
    ],
    [MACHINE, 'These machines are enough: 3 servers with 4 cores, 8 GiB and an 80 GiB SSD each'],
    [
      { ...MACHINE, cores: 1, memoryBytes: 64 * MIB },
      'These machines are too small: 3 servers with 1 core, 64 MiB and an 80 GiB SSD each',
    ],
    [
      { ...MACHINE, writeGoalMs: 1 },
      'Not all goals are met by 3 servers with 4 cores, 8 GiB and an 80 GiB SSD each',
    ],
  ])('names the machine for %o', (ensemble, headline) => {
    expect(report({ ...SOLR, ensemble }).answer.headline).toBe(headline);
  });

  it('rounds the headroom down, and names what runs out', () => {
    expect(report(WRITES).answer.headroom).toBe(
      'Holds 4.9× this load without margins; request throughput runs out first.',
    );
  });

  it.each([
    // log 5 / log 2 is 2.32 years, or 27 whole months.
    [1, new Date(2030, 11, 31).getTime(), 'until 2033-03'],
    [1, undefined, 'about 2 years'],
    [0.5, undefined, 'about 3.5 years'],
    [4, undefined, 'about 11 months'],
    [0.1, 0, 'over 10 years'],
  ])('says how long it lasts at a growth of %d, from %s', (growthPerYear, now, text) => {
    const { answer } = report({ ...WRITES, ensemble: { ...MEASURED, growthPerYear } }, now);
    expect(answer.headroom).toContain(`growth per year, it lasts ${text}.`);
  });

  it('promises no headroom if a goal is missed, and marks the size that is too small', () => {
    const { answer, tiles } = report({ ...SOLR, ensemble: { memoryBytes: 64 * MIB } });
    expect(answer.headroom).toMatch(/^Misses 1 of \d+ goals\.$/);
    expect(tiles.filter(({ used = 0 }) => used > 1).map(({ id }) => id)).toEqual(['memory']);
  });

  it('passes a machine between need and recommendation, with a caution', () => {
    const { answer, missed } = report({ ...SOLR, ensemble: { memoryBytes: GIB } });
    expect(missed).toEqual([]);
    expect(answer.caution).toContain('large transactions');
    expect(report(SOLR).answer.caution).toBe('');
  });

  it('fills the CPU bar with the busy cores that its text names', () => {
    const solr = { nodes: 60, collections: 1000, shards: 4, replicas: 3 };
    const cpu = report({ uses: { solr } }).tiles.find(({ id }) => id === 'cpu');
    const shown = (cpu?.used ?? 0) * parseFloat(cpu?.value ?? '');
    expect(shown / parseFloat(cpu?.reason ?? '')).toBeCloseTo(1, 1);
  });

  it('keeps every size when the tiles’ values are entered', () => {
    const { tiles } = report(SOLR);
    const stated = tiles.map(
      ({ input }) => [input.path.replace('ensemble.', ''), input.value] as const,
    );
    const checked = report({ ...SOLR, ensemble: Object.fromEntries(stated) }).tiles;
    expect(checked.map(({ value, input }) => [value, input.isSet])).toEqual(
      tiles.map(({ value }) => [value, true]),
    );
  });

  it.each([
    [123, '12.3%, goal: at most 50%'],
    [499.96, '49.996%, goal: at most 50%'],
  ])('shows all digits only near a limit: %d writes/s', (writesPerSecond, text) => {
    const { goals } = report({ ownLoad: { writesPerSecond }, ensemble: MEASURED });
    expect(goals.map((goal) => goal.text)).toContain(text);
  });

  it('lists the assumptions until they are measured', () => {
    expect(report(SOLR).assumptions).toHaveLength(3);
    expect(report(SOLR).assumptions.at(-1)).toContain('only for the transaction log');
    expect(
      report({ ensemble: { ...MEASURED, fsyncMs: 2, dedicatedLogDevice: false } }).assumptions,
    ).toEqual([]);
  });

  it('prints about 15 lines, and the rest on request', () => {
    const facts = factsOf(sample('cache').input);
    const [brief, full] = [formatPlan('T', facts), formatPlan('T', facts, { hasDetails: true })];
    expect(brief.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
    expect(full.startsWith(brief)).toBe(true);
    for (const { label } of [...facts.plan.goals, ...facts.plan.results]) {
      expect(full).toContain(label);
    }
  });

  it('has the page’s headline in PLAN.md, which stays English', () => {
    const facts = factsOf(inputOf(SOLR));
    const { headline } = report(SOLR).answer;
    const bundle = join(import.meta.dirname, '../../../../../l10n/bundle.l10n.zh-cn.json');
    setLanguage(JSON.parse(readFileSync(bundle, 'utf8')) as Texts);
    onTestFinished(() => setLanguage({}));
    const written = findFile(generateFiles(facts), 'PLAN.md').text;
    expect(written).toContain(headline);
    expect(written).not.toMatch(/\p{Script=Han}/u);
  });
});

it('has a complete question for each step of the wizard', () => {
  const leaves = [...USE_NAMES.flatMap(getPromptedInputs), ZONES];
  expect(leaves.filter(({ field }) => !field.question?.includes('?'))).toEqual([]);
});
