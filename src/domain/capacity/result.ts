import type { Unit } from '../common/numbers';
import type { ModelId } from './modelPages';

/** The accuracy of the model that produced a value. Does not include errors in the inputs. */
export type Accuracy =
  | { readonly kind: 'exact' }
  /** The formula's published or measured error, as ± percent of the value. */
  | { readonly kind: 'approximation'; readonly percent: number }
  /** The value is an upper or lower bound on the true value. */
  | { readonly kind: 'bound' }
  /** The source of a rule about another system's load. */
  | { readonly kind: 'documented' | 'counted' | 'measured' | 'estimated' };

export const EXACT: Accuracy = { kind: 'exact' };

/** One output of a model, with an explanation of how it was computed. */
export interface PlanResult {
  /** A stable identifier, such as `pool.servers` or `ensemble.heap`. */
  readonly name: string;
  readonly value: number;
  readonly unit: Unit;
  /** A `ModelId`. The public JSON promises no particular values. */
  readonly model: string;
  readonly accuracy: Accuracy;
  readonly label: string;
  /** The heading that the result is listed under. */
  readonly group: string;
  readonly because: string;
}

export interface PlanNote {
  readonly code: string;
  readonly message: string;
}

/** Collects a plan's results and notes. */
export class PlanReportBuilder {
  readonly results: PlanResult[] = [];
  readonly notes: PlanNote[] = [];
  private defaults: Pick<PlanResult, 'group' | 'model'> = { group: '', model: 'pool' };

  /** Lists the results that follow under a heading. They come from `model` unless they name another. */
  startGroup(group: string, model: ModelId): this {
    this.defaults = { group, model };
    return this;
  }

  add(
    name: string,
    value: number,
    unit: Unit,
    why: Pick<PlanResult, 'label' | 'because'> & { model?: ModelId; accuracy?: Accuracy },
  ): this {
    this.results.push({ name, value, unit, ...this.defaults, accuracy: EXACT, ...why });
    return this;
  }

  note(code: string, message: string): this {
    this.notes.push({ code, message });
    return this;
  }
}

/** An accuracy of ± `percent` percent. */
export const about = (percent: number): Accuracy => ({ kind: 'approximation', percent });

/** Marks a result as an upper bound. */
export const AT_MOST: Accuracy = { kind: 'bound' };
