import { describe, expect, it } from 'vitest';
import { PROFILES } from '../../../../../src/domain/capacity/load/profiles/profiles';
import { listLeaves, valueAt } from '../../../../../src/domain/capacity/plan/paths';
import { listAssumptions } from '../../../../../src/domain/capacity/report/answer';
import { getInitialValue } from '../../../../../src/domain/capacity/report/inputs/editableInputs';
import { formatPlan } from '../../../../../src/domain/capacity/report/planText';
import { findFile, generateFiles } from '../config/configSupport';
import { evaluateOrThrow, inputOf } from '../plan/planSupport';

const exampleOf = (use: string) => getInitialValue(`uses.${use}`) as object;

describe("an application's assumptions", () => {
  it.each(Object.keys(PROFILES))('name every input of %s that the wizard omits', (use) => {
    const plan = { uses: { [use]: exampleOf(use) } };
    const evaluated = evaluateOrThrow(inputOf(plan));
    const omitted = listLeaves()
      .filter(({ path }) => path[1] === use && valueAt(plan, path) === undefined)
      .map(({ field }) => field.label);
    for (const text of [
      formatPlan('', evaluated, { hasDetails: true }),
      findFile(generateFiles(evaluated), 'PLAN.md').text,
    ]) {
      expect(omitted.filter((label) => !text.includes(` ${label}: `))).toEqual([]);
    }
  });

  it('say whose they are, and leave out what was entered', () => {
    const uses = {
      clickhouse: { ...exampleOf('clickhouse'), deduplicationWindow: 1000 },
      pulsar: exampleOf('pulsar'),
      dubbo: { ...exampleOf('dubbo'), majorVersion: 2 },
    };
    const listed = listAssumptions(evaluateOrThrow(inputOf({ uses })));
    expect(listed.filter((text) => /^(ClickHouse|Pulsar|Dubbo)/.test(text))).toEqual([
      'ClickHouse: Deduplication time: 1 h.',
      'Pulsar: Namespaces: 1. Ledgers kept per topic: 3.',
    ]);
  });
});
