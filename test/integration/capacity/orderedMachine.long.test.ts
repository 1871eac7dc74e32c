// Installs a plan's files, unchanged, on a machine with exactly the memory that the plan orders.

import { expect, it } from 'vitest';
import { MIB } from '../../../src/domain/common/numbers';
import { MACHINE_TIMEOUT_MS, runOnMachine } from '../../tools/machine/virtualMachine';
import { generateFiles, PINNED_RELEASE } from '../../unit/domain/capacity/config/configSupport';
import { evaluateOrThrow, inputOf } from '../../unit/domain/capacity/plan/planSupport';

/** One server is a whole deployment, and has the same `java.env` as a member of an ensemble. */
const planFor = (memoryBytes: number) =>
  evaluateOrThrow(inputOf({ ownLoad: { sessions: 10 }, ensemble: { voters: 1, memoryBytes } }));

const SCRIPTS = ['status', 'cli', 'cleanup', 'snapshot', 'log', 'one-gc-log'];

it.for([
  { machine: 'the recommended machine', entered: 0, steps: ['start', ...SCRIPTS, 'restart'] },
  {
    machine: 'a 1 GiB machine without overcommit',
    entered: 1024 * MIB,
    steps: ['no-overcommit', 'start', 'status', 'cli'],
  },
  {
    machine: 'the bare minimum, with a full heap',
    entered: planFor(0).computed.resources.machine.memory.minimum,
    steps: ['start-full', ...SCRIPTS],
  },
])(
  'Apache’s scripts work and get nothing killed on $machine',
  { timeout: MACHINE_TIMEOUT_MS },
  async ({ entered, steps }) => {
    const evaluated = planFor(entered);
    const files = generateFiles(evaluated, { targets: new Set(['zoo', 'java']) });
    const machine = {
      memoryMiB: evaluated.computed.resources.machine.memory.size / MIB,
      release: PINNED_RELEASE,
      files: new Map(files.map(({ path, text }) => [path, text])),
    };

    expect(await runOnMachine(machine, steps)).toEqual(steps.map((step) => `${step}: ok`));
  },
);
