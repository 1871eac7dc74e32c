import type { Unit } from '../domain/common/numbers';

/** A time series chart. Its position in a list of charts is its slot in `Row.values`. */
export interface Chart {
  readonly id: string;
  readonly title: string;
  readonly unit: Unit;
  /** Explains how the values are calculated. */
  readonly hint: string;
  /** Whether there is a line for the total. */
  readonly hasTotal: boolean;
  /** Whether the chart counts rare events, and is hidden until there is one. */
  readonly isRare?: boolean;
}

/** The server behind one line in each chart. */
export interface Series {
  /** Identifies the series across updates. */
  readonly key: string;
  /** The name for display: truncated, with deceptive characters escaped. */
  readonly label: string;
  /** The short name beside its values, such as `Server 1`. Without one, the label is shown. */
  readonly badge: string | undefined;
  readonly isRemoved?: boolean;
  /** A server's role or state. */
  readonly state?: string;
  readonly isLeader?: boolean;
  /** Whether the server is a member, but did not report its metrics in the latest sample. */
  readonly isFailing?: boolean;
}

/** A table of formatted values. The first column holds the row headers. */
export interface TextTable {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}
