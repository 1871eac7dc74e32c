import { DisposableOwner } from '../../../base/disposable';
import { Emitter } from '../../../base/event';
import type { Finding } from '../../../domain/findings/finding';
import { markPaths, type Mark } from '../../../domain/findings/marks';
import type { ZPath } from '../../../domain/znodes/path';

interface ConnectionPaths {
  readonly connectionId: string;
  readonly paths: readonly ZPath[];
}

/** The application findings that the tree keeps current, by connection. */
export class LiveFindings extends DisposableOwner {
  private readonly marks = new Map<string, ReadonlyMap<ZPath, Mark>>();
  private readonly changed = this.store.add(new Emitter<ConnectionPaths>());
  private readonly followed = this.store.add(new Emitter<ConnectionPaths>());

  /** Fires when findings change, with the znodes whose marks now look different. */
  readonly onDidChange = this.changed.event;
  /** Fires with the znodes that `follow` asks the tree to diagnose. */
  readonly onDidFollow = this.followed.event;

  /** The findings about a znode and its descendants, most severe first. */
  get(connectionId: string, path: ZPath): Mark | undefined {
    return this.marks.get(connectionId)?.get(path);
  }

  set(connectionId: string, findings: readonly Finding[]): void {
    const before = this.marks.get(connectionId);
    const after = markPaths(findings);
    this.marks.set(connectionId, after);
    const paths = [...new Set([...(before?.keys() ?? []), ...after.keys()])].filter(
      (path) => summarize(before?.get(path)) !== summarize(after.get(path)),
    );
    this.changed.fire({ connectionId, paths });
  }

  /**
   * Marks the application findings of a one-time check in the tree, until they clear.
   * @param preferred a znode that the findings are about, which is followed before their others
   */
  follow(connectionId: string, findings: readonly Finding[], preferred?: ZPath): void {
    const followed = findings.filter(
      ({ system, severity }) => system !== 'zookeeper' && severity !== 'info',
    );
    // The tree follows a limited number of znodes, so start with the first znode of each finding.
    const first = followed.flatMap(({ paths }) => paths.slice(0, 1));
    const paths = [...first, ...followed.flatMap((finding) => finding.paths.slice(1))];
    this.followed.fire({ connectionId, paths: preferred ? [preferred, ...paths] : paths });
  }
}

function summarize(mark: Mark | undefined): string | undefined {
  return (
    mark && [mark.own?.rule, ...mark.findings.map(({ rule, severity }) => rule + severity)].join()
  );
}
