import type { ZPath } from '../../znodes/path';

/** One write to one znode. The path is relative to the connection's chroot. */
export interface PlannedChange {
  readonly kind: 'create' | 'setData' | 'setAcl' | 'delete';
  readonly path: ZPath;
}

/** Read access to the server before the change. Paths are relative to the chroot. */
export interface GuardContext {
  /** The connection's chroot, or ''. Znodes above it can't be read. */
  readonly chroot: string;
  /** Whether created znodes get their old versions and counters back, as in a restored data folder. */
  readonly keepsCounters?: boolean;
  /** The current children; undefined if the znode doesn't exist or can't be read. */
  children(path: ZPath): Promise<readonly string[] | undefined>;
  /** The current value, empty for null data; undefined if the znode doesn't exist or can't be read. */
  data(path: ZPath): Promise<Uint8Array | undefined>;
  /** Whether `data` has found that the znode exists, but that its ACL forbids reading it. */
  isDenied?(path: ZPath): boolean;
  /** The number of children, without listing them; undefined like `data`. */
  childCount?(path: ZPath): Promise<number | undefined>;
  /** The value that a planned create or setData will write; undefined when unknown. */
  newData(path: ZPath): Promise<Uint8Array | undefined>;
  /** Lets the event loop run. Called every few milliseconds while a large change is checked. */
  pause?(): Promise<void>;
}

/** The effect of a change on an application that keeps its state in ZooKeeper. */
export interface Hazard {
  /** The product name, such as "Solr". */
  readonly application: string;
  /** `dataLoss` can destroy data outside ZooKeeper, which no undo brings back. */
  readonly severity: 'dataLoss' | 'warning';
  /** The first affected collection, table or root; `/` if that lies above the chroot. */
  readonly path: ZPath;
  /** Localized text that describes the consequence. */
  readonly effect: string;
  /** Localized text that says what to do instead, or the empty string. */
  readonly remedy: string;
  /** The absolute paths of the writes that it explains, so that no generic warning is added. */
  readonly explains?: ReadonlySet<string>;
}

/** One kind of hazard. All reports of the same risk are merged into a single hazard. */
export interface Risk {
  readonly severity: Hazard['severity'];
  /** Omitted when the same application reports a graver or more specific loss of data. */
  readonly isMinor?: boolean;
  /** The risk that remains with `GuardContext.keepsCounters`, if this one is about lost counters. */
  readonly withCounters?: Risk;
  /** @param names the first few affected objects, escaped for display */
  effect(names: string, application: string): string;
  /**
   * Must not suggest anything that destroys data, because a guard can't know why someone changes a
   * znode. The one exception is Kafka's command for a topic that the user is already deleting.
   */
  remedy?(application: string): string;
}

/**
 * Records a risk.
 * @param path the absolute path of the affected object
 * @param name its unescaped name; defaults to the path
 * @param write the absolute path of the written znode, if the risk is specific to that write
 */
export type ReportRisk = (risk: Risk, path: string, name?: string, write?: string) => void;
