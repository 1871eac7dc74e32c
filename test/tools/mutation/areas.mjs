// @ts-check

const CHANGES = 'services/znodes/changes';

/**
 * The code that decides safety. `sources` are globs below `src/`, and `tests` are globs below
 * `test/unit/`; both omit the extension. List fast tests first: a mutant's run ends at its first failure.
 * @type {Record<string, { sources: string[], tests: string[] }>}
 */
export const AREAS = {
  consents: {
    sources: [`${CHANGES}/{pipeline,accessChanges,lockout}`, 'domain/znodes/connection/protection'],
    tests: [
      'domain/znodes/connection/protection',
      `${CHANGES}/{lockout,accessChanges}`,
      `${CHANGES}/pipeline`,
      `${CHANGES}/consents`,
    ],
  },
  undo: {
    sources: [`${CHANGES}/plans/undoRules`],
    tests: [`${CHANGES}/plans/undoRules`],
  },
  claims: {
    sources: ['domain/health/rules/claims/*'],
    tests: ['domain/health/rules/claims/{evidence,findings,claims}'],
  },
  planner: {
    sources: ['domain/rollout/*'],
    tests: ['domain/rollout/{nextStep,steps}'],
  },
  rollout: {
    sources: ['domain/operations/rollout/{decide,liveState,disturbance}'],
    tests: ['domain/operations/rollout/{decide,liveState,disturbance}'],
  },
  heap: {
    sources: ['domain/capacity/ensemble/heap', 'domain/capacity/plan/machine'],
    tests: [
      'domain/capacity/ensemble/heap',
      'domain/capacity/plan/machineSizes',
      'domain/capacity/plan/machine',
    ],
  },
};
