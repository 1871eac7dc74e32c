import type { RingKeyList, RingPlacementInput } from '../../src/protocol/ring';

/** A request for a page of the key table. */
export interface RowQuery {
  readonly from: number;
  readonly count: number;
  /** A substring that keys must contain; '' matches all keys. */
  readonly text: string;
  /** Matches only keys that this server owns, currently or with the what-if. */
  readonly server?: number;
  readonly movedOnly: boolean;
}

export interface RowPage {
  /** Index of the first row within the matching keys. */
  readonly from: number;
  readonly rows: readonly KeyRow[];
  /** How many keys match. */
  readonly matching: number;
}

export interface KeyRow {
  /** The key's index in the list. */
  readonly index: number;
  readonly key: string;
  readonly hash: string;
  /** Index into `servers`, or -1 if the key has no owner. */
  readonly owner: number;
  readonly answer: string;
  /** The other servers that hold a replica of the key, with the what-if applied. */
  readonly replicas: readonly number[];
  /** The key's new owner, if the what-if moves it. */
  readonly movesTo?: number;
}

/** The distribution of all keys. Counts and loads are indexed like the snapshot's `servers`. */
export interface KeySummary {
  readonly total: number;
  /** The number of keys that the program, or the one in the what-if, doesn't accept. */
  readonly refused: number;
  readonly counts: readonly number[];
  readonly countsAfter: readonly number[] | undefined;
  /** Each server's fraction of the requests (0 to 1), weighted by key popularity. */
  readonly loads: readonly number[];
  readonly loadsAfter: readonly number[] | undefined;
  readonly moved: number;
  /** The fraction of requests that each server gains. `losses` uses the same unit. */
  readonly gains: readonly number[];
  readonly losses: readonly number[];
  /** Key counts in equal-sized buckets of the hash space. All 0 if the placement is not a ring. */
  readonly density: Uint32Array;
}

export interface PlaceInput {
  readonly placement: RingPlacementInput | undefined;
  readonly after: RingPlacementInput | undefined;
  readonly servers: number;
  readonly replicas: number;
  readonly distinctZones: boolean;
  /** Zipf exponent; 0 means all keys are equally popular. */
  readonly exponent: number;
}

export type ToPlacer =
  | ({ readonly type: 'place' } & PlaceInput)
  | { readonly type: 'keys'; readonly list: RingKeyList }
  | { readonly type: 'rows'; readonly id: number; readonly query: RowQuery };

export type FromPlacer =
  | { readonly type: 'summary'; readonly summary: KeySummary }
  | { readonly type: 'rows'; readonly id: number; readonly page: RowPage };
