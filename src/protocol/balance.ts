/** The *Busiest clients and paths* section of the Health page. Texts are safe to show. */

/** A znode. `path` is relative to the connection's chroot, and undefined outside of it. */
export interface ZnodeLink {
  readonly text: string;
  readonly path: string | undefined;
}

/** A row for an address, or for one of its sessions. */
export interface ClientRow {
  readonly name: string;
  readonly isSession: boolean;
  /** An address's number of sessions, or a session's ID and server. */
  readonly detail: string;
  readonly rate: string;
  /** Undefined until the owners are read. */
  readonly owns: (ZnodeLink & { readonly more: number }) | undefined;
}

export interface TopTables {
  readonly clients: readonly ClientRow[];
  /** Cells: reads, writes and bytes per second. */
  readonly paths: readonly (ZnodeLink & { readonly cells: readonly string[] })[];
  /** Sessions by number of watches. Undefined unless the user asked for them. */
  readonly watches: readonly ClientRow[] | undefined;
  readonly hasOwners: boolean;
  readonly notes: readonly string[];
}

export interface BalanceState {
  readonly top: TopTables | undefined;
  /** The formatted time of `top`. */
  readonly measuredAt: string | undefined;
  readonly isMeasuring: boolean;
  /** Why the last measurement failed. */
  readonly problem: string | undefined;
}

export interface BalanceRequest {
  readonly kind: 'showTop' | 'measure' | 'owners' | 'watches';
}

/** The section's full state, which is undefined unless the connection is live. */
export interface BalanceUpdate {
  readonly type: 'balance';
  readonly state: BalanceState | undefined;
}
