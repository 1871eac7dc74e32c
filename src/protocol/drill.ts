import type { DrillSummary } from '../domain/operations/drill/drillText';

export interface ToDrillPage {
  readonly type: 'drill';
  /** Where the program must connect. */
  readonly address: string;
  readonly summary: DrillSummary;
  /** The subtrees that the user has left out. */
  readonly ignored: readonly string[];
  /** Whether the built-in sample program is being tested. */
  readonly isSample: boolean;
}

export type FromDrillPage =
  | { readonly type: 'ready' | 'copyAddress' | 'stop' | 'runAgain' | 'runSample' }
  | { readonly type: 'reveal' | 'ignore' | 'include'; readonly path: string };
