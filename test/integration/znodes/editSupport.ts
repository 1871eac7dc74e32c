import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '../../../src/base/logger';
import type { ZPath } from '../../../src/domain/znodes/path';
import type {
  ChangePlan,
  WriteCounts,
  ApplyOutcome,
} from '../../../src/services/znodes/changes/changePlan';
import {
  deleteTree,
  type DeleteOptions,
  type DeleteOutcome,
} from '../../../src/services/znodes/changes/deleteTree';
import {
  commitChange,
  reviewChange,
  type Review,
} from '../../../src/services/znodes/changes/pipeline';
import {
  planRestore,
  readLaterUndos,
  type RestorePlan,
} from '../../../src/services/znodes/changes/plans/restorePlan';
import {
  resolvePlan,
  type ResolvedChanges,
} from '../../../src/services/znodes/changes/resolvePlan';
import { scan, type SubtreeScan } from '../../../src/services/znodes/changes/scan';
import { readTree } from '../../../src/services/znodes/subtree/readTree';
import type { ChangeKind, UndoRecord, UndoWriter } from '../../../src/services/znodes/undo/journal';
import { UndoFiles } from '../../../src/services/znodes/undo/undoFiles';
import type { ZkClient } from '../../../src/zk/api/client';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { Writer } from '../../../src/zk/api/writer';
import { bytes, path, text } from '../engineSupport';

export interface RunOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (done: number) => void;
}

/** Wraps a test client with the change pipeline and a journal. */
export class Editing {
  readonly folder = mkdtempSync(join(tmpdir(), 'editing-'));
  readonly undo: UndoFiles;
  readonly writer: Writer;
  isWritable = true;

  constructor(
    readonly client: ZkClient,
    options: { readonly bytesPerChange?: number } = {},
  ) {
    this.writer = new Writer('dev', client, () => this.isWritable);
    this.undo = new UndoFiles({
      folder: this.folder,
      isEnabled: () => true,
      log: silentLogger,
      ...options,
    });
  }

  rateLimiter(signal?: AbortSignal): RateLimiter {
    return new RateLimiter({ perSecond: undefined, ...(signal && { signal }) });
  }

  scan(...roots: string[]): Promise<SubtreeScan> {
    return scan(this.client, roots.map(path), { rateLimiter: this.rateLimiter() });
  }

  async delete(scanned: SubtreeScan, more: Partial<DeleteOptions> = {}): Promise<DeleteOutcome> {
    const undo = await this.begin('delete', scanned.roots);
    const { client, writer } = this;
    const outcome = await deleteTree(scanned, {
      client,
      writer,
      rateLimiter: this.rateLimiter(),
      undo,
      ...more,
    });
    await undo.commit();
    return outcome;
  }

  async begin(kind: ChangeKind, paths: readonly ZPath[]): Promise<UndoWriter> {
    const change = { connectionId: 'dev', connectionName: 'Dev', kind, paths };
    const undo = await this.undo.begin(change);
    if (!undo) throw new Error('keeps nothing');
    return undo;
  }

  async lastChange(): Promise<UndoRecord> {
    const [entry] = await this.undo.list();
    const record = entry && (await this.undo.read(entry.id));
    if (!record) throw new Error('there is no change');
    return record;
  }

  /** Plans the undo of a change, by default the last one, with the ACLs and refusals resolved. */
  async plan(record?: UndoRecord): Promise<ResolvedChanges & RestorePlan> {
    const change = record ?? (await this.lastChange());
    const later = await readLaterUndos(this.undo, change);
    const plan = await planRestore(this.client, change, this.rateLimiter(), later);
    return { ...plan, ...(await resolvePlan(this.client, plan, this.rateLimiter())) };
  }

  restore(plan: RestorePlan, signal?: AbortSignal): Promise<ApplyOutcome> {
    return this.apply(plan, { signal });
  }

  review<Outcome extends WriteCounts>(plan: ChangePlan<Outcome>): Promise<Review<Outcome>> {
    const { client, writer, undo: journal } = this;
    const connection = { connectionId: 'dev', connectionName: 'Dev', chroot: '' };
    return reviewChange(plan, { ...connection, client, writer, journal }, this.rateLimiter());
  }

  /** Sends a plan through the pipeline, and accepts every risk. */
  async apply<Outcome extends WriteCounts>(
    plan: ChangePlan<Outcome>,
    { signal, onProgress }: RunOptions = {},
  ): Promise<Outcome> {
    const review = await this.review(plan);
    const options = { rateLimiter: this.rateLimiter(signal), onProgress };
    return (await commitChange(review, review.consents, options)).outcome;
  }

  /** Lists a subtree as `path=data` lines; empty if it doesn't exist. */
  async tree(root: string): Promise<string[]> {
    if (!(await this.client.exists(path(root)))) return [];

    const found: Promise<string>[] = [];
    // Read concurrently, since sequential reads are many times slower.
    for await (const { path: at } of readTree(this.client, path(root), {
      rateLimiter: this.rateLimiter(),
    })) {
      found.push(this.client.getData(at).then(({ data }) => `${at}=${text(data)}`));
    }

    return Promise.all(found);
  }

  /** Creates znodes from `path=data` strings, which must list parents first. */
  async create(...znodes: string[]): Promise<void> {
    await Promise.all(
      znodes.map((znode) => {
        const [at = '', data = ''] = znode.split('=');
        return this.client.create(path(at), bytes(data));
      }),
    );
  }

  dispose(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
