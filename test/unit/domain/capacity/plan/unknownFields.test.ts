import { expect, it } from 'vitest';
import { readPlan } from '../../../../../src/domain/capacity/plan/document';
import { isProblems } from '../../../../../src/domain/common/problem';
import { TOOLS } from '../../../../../src/services/assistant/tools';

function listMessages(plan: object): string[] {
  const result = readPlan({ version: 2, ...plan });
  return isProblems(result) ? result.map(({ message }) => message) : [];
}

it.each([
  ['zone', 'zones'],
  ['obsrevers', 'observers'],
  ['runson', 'runsOn'],
])('takes %s for a typo of %s', (typed, meant) => {
  expect(listMessages({ ensemble: { [typed]: 3 } })).toEqual([
    `ensemble.${typed} is not recognized. Did you mean ${meant}?`,
  ]);
});

it.each([
  [{ cache: {} }, 'uses'],
  [{ ensemble: { servers: 5 } }, 'voters'],
  [{ ensemble: { failures: 2 } }, 'survives'],
])('lists the fields for %j, which is no typo', (plan, field) => {
  const [message] = listMessages(plan);
  expect(message).toMatch(new RegExp(`The fields here are .*\\b${field}\\b`));
  expect(message).not.toContain('Did you mean');
});

it('accepts the example that a language model gets', () => {
  const [example = ''] = /\{.*\}/.exec(TOOLS.zookeeper_evaluate_plan.description) ?? [];
  const plan = JSON.parse(example) as object;
  expect(Object.keys(plan)).toEqual(['uses', 'ownLoad', 'ensemble']);
  expect(listMessages(plan)).toEqual([]);
});
