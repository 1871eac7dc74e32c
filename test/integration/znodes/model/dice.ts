import { seededRandom } from '../../../simulation/random';

/** The source of every choice in a story. */
export class Dice {
  /** Returns a number from 0 up to 1. */
  readonly roll: () => number;

  constructor(seed: number) {
    this.roll = seededRandom(seed);
  }

  /** Returns undefined if there is nothing to pick. */
  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.roll() * items.length)] as T;
  }
}
