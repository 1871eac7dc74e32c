import { DisposableStore, type Disposable } from '../../../base/disposable';
import type { Logger } from '../../../base/logger';
import type { SamplersLoader } from '../../../zk/ensemble/samplersLoader';
import type { Sessions } from '../../../zk/sessions';
import type { Answers } from '../../answers';
import { registerCommand } from '../../commands';
import { PlanCommands } from '../../contributions';
import type { UserInput } from '../../userInput';
import type { Comparisons } from './comparisons';
import type { MeasuredInput } from './planDocument';

export interface LivePlanFeature {
  readonly sessions: Sessions;
  readonly samplers: SamplersLoader;
  readonly nameOf: (connectionId: string) => string | undefined;
  readonly ui: UserInput;
  readonly comparisons: Comparisons;
  readonly log: Logger;
}

export interface LivePorts extends LivePlanFeature {
  readonly answers: Answers;
}

/** Plans held against the ensemble that runs; all but this is loaded when it is asked for. */
export function registerLivePlans(feature: LivePlanFeature): Disposable {
  const store = new DisposableStore();
  let answers: Promise<Answers> | undefined;
  const load = async () => store.add(new (await import('../../answers')).Answers('zkcomparison'));
  const ports = async () => ({ ...feature, answers: await (answers ??= load()) });
  const { log } = feature;
  const calibrate = async (target?: unknown) =>
    (await import('./calibratePlan')).calibratePlan(await ports(), target);
  const compare = async (target?: unknown) =>
    (await import('./comparePlan')).comparePlan(await ports(), target);
  store.add(registerCommand(PlanCommands.calibrate, calibrate, log));
  store.add(registerCommand(PlanCommands.compare, compare, log));
  const take = async (measured: readonly MeasuredInput[]) =>
    (await import('./takeInputs')).takeInputs(measured, feature.ui);
  store.add(registerCommand(PlanCommands.takeInputs, take, log));
  return store;
}
