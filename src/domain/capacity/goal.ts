import type { Unit } from '../common/numbers';

/** A target that the plan must meet. */
export interface Goal {
  /** A stable identifier, such as `ensemble.heap`. */
  readonly name: string;
  readonly label: string;
  readonly value: number;
  readonly unit: Unit;
  readonly limit: number;
  readonly relation: 'atMost' | 'atLeast';
  readonly isMet: boolean;
  /** The path of the input that sets the limit. */
  readonly input: string;
  /** The recommended action if the goal is missed. */
  readonly advice: string;
  /** Completes "Holds … this load; …". Omitted if more load can't miss the goal. */
  readonly bottleneck?: string;
}

export type GoalParts = Pick<Goal, 'label' | 'limit' | 'input' | 'advice' | 'bottleneck'> &
  Partial<Pick<Goal, 'relation'>>;

/** Compares a value with its limit, which is a maximum unless `relation` says otherwise. */
export function checkGoal(name: string, value: number, unit: Unit, parts: GoalParts): Goal {
  const { limit, relation = 'atMost' } = parts;
  const isMet = relation === 'atMost' ? value <= limit : value >= limit;
  return { name, value, unit, relation, isMet, ...parts };
}
