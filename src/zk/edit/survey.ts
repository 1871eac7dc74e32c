import { PERMISSIONS, type AclEntry } from '../../domain/znode/acl';
import { baseName, childPath, parentPath, ROOT, type ZPath } from '../../domain/znode/path';
import { isEphemeral, type ZnodeStat } from '../../domain/znode/stat';
import type { ZkReader } from '../client';
import { ZkError } from '../errors';
import { readTree, type FoundZnode } from '../tree/readTree';
import { isAuthenticated } from './lockout';
import { realAcl } from './lostState';
import type { Pacer } from './pacer';
import { isMasked, permits, whoAmI, type Identity } from './permission';
import { quotasBelow } from './quotasBelow';

/** A znode as a survey saw it. Paths are put together when they are asked for: there may be millions. */
export class SurveyedZnode {
  constructor(
    readonly parent: SurveyedZnode | undefined,
    /** For a root of the survey, its path. */
    private readonly name: string,
    readonly version: number,
    readonly czxid: bigint,
    readonly dataLength: number,
  ) {}

  get path(): ZPath {
    return this.parent ? childPath(this.parent.path, this.name) : (this.name as ZPath);
  }
}

export interface SurveyCounts {
  readonly znodes: number;
  /** Of the longest line of descent, 1 for a leaf. */
  readonly depth: number;
  /** Of data. */
  readonly bytes: number;
  /** UTF-16 units of all paths together. */
  readonly pathUnits: number;
  readonly ephemerals: { readonly ours: number; readonly others: number };
  /** With children that were made or deleted, which is what sequence numbers count. */
  readonly counters: number;
  /** Whose ACL is shown to us masked, as far as it was looked at. */
  readonly masked: number;
  /** Whose data we may not read; without ephemerals, and those whose children keep them there. */
  readonly unreadable: number;
}

/**
 * What will keep a change from succeeding, as far as it can be known before.
 *
 * - `unlistable`: we may not see its children
 * - `undeletable`: its ACL, as it is shown to us, does not let us delete its children
 * - `quota`: a quota is set on it and will stay behind in /zookeeper/quota
 */
export interface Obstacle {
  readonly kind: 'unlistable' | 'undeletable' | 'quota';
  readonly path: ZPath;
}

export interface Survey {
  /** Without those that lie below another one. */
  readonly roots: readonly ZPath[];
  /** Roots that do not exist. */
  readonly missing: readonly ZPath[];
  /** Roots that, once deleted, nobody could make again: see `noAcl` of `Refusal`. */
  readonly unrestorable: readonly ZPath[];
  /** The first ephemeral ones of other sessions. */
  readonly held: readonly ZPath[];
  /** Parents first, each generation in one list. */
  readonly levels: readonly (readonly SurveyedZnode[])[];
  readonly counts: SurveyCounts;
  /** The first 100. */
  readonly obstacles: readonly Obstacle[];
  readonly obstacleCount: number;
  /** There are more znodes than we hold in memory; the counts are partial. */
  readonly isTooLarge: boolean;
}

export interface SurveyOptions {
  readonly pacer: Pacer;
  /** Called often. */
  readonly onProgress?: (counts: SurveyCounts) => void;
  readonly maxZnodes?: number;
}

const MAX_ZNODES = 1_000_000;
const MAX_OBSTACLES = 100;
const MAX_HELD = 3;

/**
 * Looks at whole subtrees before something is done to them, and at the ACL of each znode that has
 * children. Znodes that vanish meanwhile are left out. Rejects when the connection fails or the pacer's
 * signal aborts.
 */
export async function survey(
  client: ZkReader,
  roots: readonly ZPath[],
  options: SurveyOptions,
): Promise<Survey> {
  const surveyor = new Surveyor(client, options, await whoAmI(client));
  return surveyor.run(withoutNested(roots));
}

class Surveyor {
  private readonly counts = {
    znodes: 0,
    depth: 0,
    bytes: 0,
    pathUnits: 0,
    counters: 0,
    masked: 0,
    unreadable: 0,
    ephemerals: { ours: 0, others: 0 },
  };
  private readonly levels: SurveyedZnode[][] = [];
  /** Those that have children. */
  private readonly parents: SurveyedZnode[] = [];
  private readonly obstacles: Obstacle[] = [];
  private obstacleCount = 0;
  private readonly missing: ZPath[] = [];
  private readonly held: ZPath[] = [];
  private readonly limit: number;

  constructor(
    private readonly client: ZkReader,
    private readonly options: SurveyOptions,
    private readonly who: readonly Identity[] | undefined,
  ) {
    this.limit = options.maxZnodes ?? MAX_ZNODES;
  }

  async run(roots: readonly ZPath[]): Promise<Survey> {
    const { counts, levels, obstacles, missing } = this;
    for (const root of roots) await this.walk(root);
    await this.lookForMasks();
    await this.lookAtParents(roots);
    await this.lookForQuotas(roots);
    const present = roots.filter((root) => !missing.includes(root));
    return {
      roots: present,
      unrestorable: await this.findUnrestorable(present),
      missing,
      held: this.held,
      levels,
      counts,
      obstacles,
      obstacleCount: this.obstacleCount,
      isTooLarge: counts.znodes >= this.limit,
    };
  }

  private async walk(root: ZPath): Promise<void> {
    const line: SurveyedZnode[] = [];
    try {
      for await (const found of readTree(this.client, root, this.options)) {
        const { path, depth, stat, error } = found;
        if (error) this.stumbleOver(found, error);
        // What may not be looked at at all is left out.
        if (!stat) continue;
        const name = depth === 0 ? root : baseName(path);
        const { version, czxid, dataLength } = stat;
        const znode = new SurveyedZnode(line[depth - 1], name, version, czxid, dataLength);
        line[depth] = znode;
        (this.levels[depth] ??= []).push(znode);
        if (stat.numChildren > 0) this.parents.push(znode);
        this.count(stat, path);
        if (this.counts.znodes >= this.limit) return;
      }
    } catch (error) {
      if (!ZkError.is(error, 'NoNode')) throw error;
      this.missing.push(root);
    }
  }

  private stumbleOver({ path, depth, stat }: FoundZnode, error: ZkError): void {
    // Of a root nothing else could be said.
    if (!stat && depth === 0) throw error;
    if (stat?.numChildren !== 0) this.stumble({ kind: 'unlistable', path });
    else if (!isEphemeral(stat)) this.counts.unreadable++;
  }

  /** A leaf costs a request more only where its ACL is likely to be masked. */
  private async lookForMasks(): Promise<void> {
    const { pacer } = this.options;
    const masked = new Set<SurveyedZnode | undefined>([undefined]);
    const parents = new Set(this.parents);
    await pacer.forEach(
      parents,
      async (znode) => {
        if (!isMasked(await this.lookAtAcl(znode.path))) return;
        this.counts.masked++;
        masked.add(znode);
      },
      'read',
    );
    const leaves = this.levels
      .flat()
      .filter((znode) => masked.has(znode.parent) && !parents.has(znode));
    await pacer.forEach(
      leaves,
      async ({ path }) => {
        if (!(await realAcl(this.client, path))) this.counts.masked++;
      },
      'read',
    );
  }

  private count(stat: ZnodeStat, path: ZPath): void {
    const { counts } = this;
    const { state } = this.client;
    counts.znodes++;
    counts.depth = this.levels.length;
    counts.bytes += stat.dataLength;
    counts.pathUnits += path.length;
    if (stat.cversion > 0) counts.counters++;
    if (isEphemeral(stat)) {
      const isOurs = state.kind === 'connected' && state.sessionId === stat.ephemeralOwner;
      counts.ephemerals[isOurs ? 'ours' : 'others']++;
      if (!isOurs && this.held.length < MAX_HELD) this.held.push(path);
    }
    this.options.onProgress?.(counts);
  }

  /** The right to delete a znode is in the ACL of its parent. */
  private async lookAtAcl(path: ZPath): Promise<readonly AclEntry[]> {
    try {
      const { acl } = await this.client.getAcl(path, {});
      if (permits(acl, PERMISSIONS.delete, this.who) === false) {
        this.stumble({ kind: 'undeletable', path });
      }
      return acl;
    } catch (error) {
      if (!ZkError.is(error, 'NoAuth') && !ZkError.is(error, 'NoNode')) throw error;
      return [];
    }
  }

  /** What is below a root gets at least the ACL that the root gets again. */
  private async findUnrestorable(roots: readonly ZPath[]): Promise<ZPath[]> {
    if (isAuthenticated(this.who ?? [])) return [];
    const { pacer } = this.options;
    const known = await pacer.map(
      roots,
      async (root) =>
        (await realAcl(this.client, root)) ?? realAcl(this.client, parentPath(root) ?? ROOT),
      'read',
    );
    return roots.filter((_, index) => known[index] === undefined);
  }

  private lookAtParents(roots: readonly ZPath[]): Promise<void> {
    const parents = new Set(roots.flatMap((root) => parentPath(root) ?? []));
    return this.options.pacer.forEach(
      parents,
      async (path) => {
        await this.lookAtAcl(path);
      },
      'read',
    );
  }

  private lookForQuotas(roots: readonly ZPath[]): Promise<void> {
    return this.options.pacer.forEach(
      roots,
      async (root) => {
        const found = await quotasBelow(this.client, root, MAX_OBSTACLES);
        for (const path of found) this.stumble({ kind: 'quota', path });
      },
      'list',
    );
  }

  private stumble(obstacle: Obstacle): void {
    this.obstacleCount++;
    if (this.obstacles.length < MAX_OBSTACLES) this.obstacles.push(obstacle);
  }
}

/** The paths that lie below no other one of them, each once. */
export function withoutNested(paths: readonly ZPath[]): ZPath[] {
  const unique = [...new Set(paths)];
  const roots: ZPath[] = [];
  const taken = new Set<string>();
  for (const path of unique.toSorted((a, b) => a.length - b.length)) {
    let above = parentPath(path);
    while (above !== undefined && !taken.has(above)) above = parentPath(above);
    if (above !== undefined) continue;
    taken.add(path);
    roots.push(path);
  }
  return roots;
}
