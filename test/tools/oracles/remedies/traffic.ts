/** The requests that a pool gets. */

import { HASHES, type HashName } from './hashes';
import { createRandom, range, sum } from './numbers';

export interface HashedKey {
  readonly key: Buffer;
  readonly hash: number;
  /** Its fraction of all requests. */
  readonly share: number;
}

/** `ids` are sequential and equally busy. `skewed` keys are random, and follow Zipf's law. */
export type TrafficKind = 'ids' | 'skewed';

export class Traffic {
  private readonly keys: readonly { readonly key: string; readonly count: number }[];
  private readonly byHash = new Map<HashName, HashedKey[]>();

  /** @param areAddresses whether the pool hashes its clients' addresses, which are always random */
  constructor(kind: TrafficKind, areAddresses: boolean) {
    const random = createRandom(7);
    const below = (limit: number): number => Math.floor(limit * random());
    const generate = (i: number): string => {
      if (areAddresses) return Array.from({ length: 4 }, () => 11 + below(110)).join('.');
      return kind === 'ids' ? `/item/${100_001 + i}` : `/p/${below(2 ** 31).toString(36)}`;
    };

    this.keys = range(kind === 'ids' ? 10_000 : 3_000).map((i) => ({
      key: generate(i),
      count: kind === 'ids' ? 1 : Math.ceil(600 / (i + 1) ** 0.7),
    }));
  }

  /** Returns the keys as `uniq -c` prints them. */
  toText(): string {
    return this.keys.map(({ key, count }) => `${count} ${key}\n`).join('');
  }

  /** Returns the keys in the order of their hashes. */
  hashWith(name: HashName): readonly HashedKey[] {
    let hashed = this.byHash.get(name);
    if (!hashed) {
      const total = sum(this.keys.map(({ count }) => count));
      hashed = this.keys
        .map(({ key, count }) => ({ key: Buffer.from(key), share: count / total }))
        .map(({ key, share }) => ({ key, share, hash: HASHES[name](key) }))
        .sort((a, b) => a.hash - b.hash);
      this.byHash.set(name, hashed);
    }

    return hashed;
  }
}
