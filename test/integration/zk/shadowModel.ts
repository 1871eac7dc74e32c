import { parentPath, type ZPath } from '../../../src/domain/znodes/path';
import type { TransactionStep } from '../../../src/zk/api/client';

/** A written value. Writes are compared by object identity, not by text. */
export interface Written {
  readonly text: string;
  readonly by: 'us' | 'kazoo';
}

export interface ShadowZnode {
  readonly data: Written;
  readonly acl: Written;
  readonly version: number;
  readonly aversion: number;
}

/** The effect of one of our commands: the state of each path before and after it. */
export interface CommandEffect {
  readonly before: Map<ZPath, ShadowZnode | undefined>;
  readonly after: Map<ZPath, ShadowZnode | undefined>;
  /** The paths that kazoo wrote during the command. */
  readonly foreign: Set<ZPath>;
}

/** Mirrors the server's state, and who wrote each value, by replaying every write in order. */
export class ShadowModel {
  readonly znodes = new Map<ZPath, ShadowZnode>();
  /** Kazoo writes that we destroyed without showing them to the user first. */
  readonly violations: string[] = [];
  /** The writes that our reads have returned during this command. */
  readonly observed = new Set<Written>();
  /** The observed writes that the user has agreed to lose. */
  consented: ReadonlySet<Written> = new Set();
  /** If true, no kazoo write may be destroyed, even if it was shown. */
  isStrict = false;
  effect: CommandEffect = newEffect();
  /** How many foreign writes our commands destroyed with consent. */
  destroyed = 0;
  private readonly last = new Map<ZPath, Pick<ShadowZnode, 'version' | 'aversion'>>();

  startCommand(consented: readonly (Written | undefined)[] = []): void {
    this.effect = newEffect();
    this.observed.clear();
    this.consented = new Set(consented.filter((write) => write !== undefined));
  }

  consent(): void {
    if (!this.isStrict) this.consented = new Set(this.observed);
  }

  observe(path: ZPath): void {
    const znode = this.znodes.get(path);
    if (!znode) return;
    this.observed.add(znode.data);
    this.observed.add(znode.acl);
  }

  /** Forgives the loss of values that still exist, as when an undo finds a copy at a move's source. */
  excuseCopied(): void {
    const texts = [...this.znodes.values()].map(({ data }) => data.text);
    const lost = this.violations.filter((it) => !texts.some((text) => it.endsWith(`: ${text}`)));
    this.violations.splice(0, Infinity, ...lost);
  }

  childrenOf(path: ZPath): ZPath[] {
    return [...this.znodes.keys()].filter((at) => parentPath(at) === path);
  }

  /** The last versions at a path. A re-created znode must exceed them to be distinguishable. */
  lastVersions(path: ZPath): Pick<ShadowZnode, 'version' | 'aversion'> {
    return this.last.get(path) ?? { version: -1, aversion: -1 };
  }

  /**
   * @param step an operation that the server has applied
   * @param moved the value that the step writes, if it comes from another znode
   */
  apply(step: TransactionStep | SetAcl, by: Written['by'], moved?: Written): void {
    const { path } = step;
    const znode = this.znodes.get(path);
    switch (step.type) {
      case 'create':
        return this.put(path, by, {
          data: moved ?? { text: textOf(step.data), by },
          acl: { text: aclText(step.acl), by },
          version: 0,
          aversion: 0,
        });
      case 'setData':
        this.lose(znode?.data, path, by);
        if (!znode) throw new Error(`${path} is not there`);
        return this.put(path, by, {
          ...znode,
          version: znode.version + 1,
          data: moved ?? { text: textOf(step.data), by },
        });
      case 'setAcl':
        this.lose(znode?.acl, path, by);
        if (!znode) throw new Error(`${path} is not there`);
        return this.put(path, by, {
          ...znode,
          aversion: znode.aversion + 1,
          acl: { text: aclText(step.acl), by },
        });
      case 'delete':
        this.lose(znode?.data, path, by);
        return this.put(path, by, undefined);
      case 'check':
    }
  }

  /**
   * Applies one of our transactions. A value that it deletes at one path and writes at another has
   * moved, so it is not lost, and it keeps its author. Every value in the test is unique.
   */
  applyTransaction(steps: readonly TransactionStep[]): void {
    const deleted = steps.flatMap(({ type, path }) =>
      type === 'delete' ? (this.znodes.get(path)?.data ?? []) : [],
    );
    const moved = new Map<TransactionStep, Written>();
    for (const step of steps) {
      const data = 'data' in step && deleted.find(({ text }) => text === textOf(step.data));
      if (data) moved.set(step, data);
    }

    const carried = new Set(moved.values());
    for (const step of steps) {
      const data = this.znodes.get(step.path)?.data;
      if (step.type === 'delete' && data && carried.has(data)) this.put(step.path, 'us', undefined);
      else this.apply(step, 'us', moved.get(step));
    }
  }

  /** Whether everything that a command's undo depends on is unchanged. */
  isUntouched({ before, after, foreign }: CommandEffect): boolean {
    return [...after].every(([path, result]) => {
      if (this.znodes.get(path) !== result || foreign.has(path)) return false;

      const isBack = before.get(path) !== undefined;
      const parent = parentPath(path);
      if (isBack && !result && parent !== undefined) {
        return this.znodes.has(parent) || before.get(parent) !== undefined;
      }

      return isBack || this.childrenOf(path).every((child) => after.has(child));
    });
  }

  private put(path: ZPath, by: Written['by'], next: ShadowZnode | undefined): void {
    const before = this.znodes.get(path);
    if (by === 'us') {
      if (!this.effect.before.has(path)) this.effect.before.set(path, before);
      this.effect.after.set(path, next);
    } else this.effect.foreign.add(path);
    if (next) this.znodes.set(path, next);
    else this.znodes.delete(path);

    const last = this.lastVersions(path);
    const now = next ?? before;
    this.last.set(path, {
      version: Math.max(last.version, now?.version ?? 0),
      aversion: Math.max(last.aversion, now?.aversion ?? 0),
    });
  }

  private lose(written: Written | undefined, path: ZPath, by: Written['by']): void {
    if (by === 'kazoo' || written?.by !== 'kazoo') return;
    if (this.consented.has(written)) this.destroyed++;
    else this.violations.push(`${path}: ${written.text}`);
  }
}

export interface SetAcl {
  readonly type: 'setAcl';
  readonly path: ZPath;
  readonly acl: readonly { readonly scheme: string; readonly id: string }[];
}

/** Identifies an ACL by its IDs, since all of the test's entries grant everything. */
export function aclText(acl: readonly { readonly id: string }[] = []): string {
  return acl.map(({ id }) => id).join();
}

function newEffect(): CommandEffect {
  return { before: new Map(), after: new Map(), foreign: new Set() };
}

function textOf(data: Uint8Array): string {
  return Buffer.from(data).toString();
}
