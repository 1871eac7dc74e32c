import { createHash } from 'node:crypto';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { formatLines, type ServerLines } from '../../../domain/operations/rollout/members';
import { linesOf, parseDynamicConfig } from '../../../zk/admin/dynamicConfig';
import { formatHost, type HostPort, hostsOf } from '../../../zk/api/connectString';
import { findStateFolder } from '../../files/findStateFolder';
import { writeFileAtomically } from '../../files/privateFile';

export interface SavedServer {
  /** Where we reach it. */
  readonly target: HostPort;
  /** The list that it was last seen or started with. */
  seen?: ServerLines | undefined;
  /** Another list that it may have, from a step that it was never seen to finish. */
  sent?: ServerLines | undefined;
}

/** All that an unfinished resize saves, because servers without a quorum don't report their lists. */
export interface SavedLists {
  /** Whether ZooKeeper maintains the lists itself. */
  readonly isDynamic: boolean;
  readonly servers: Map<number, SavedServer>;
}

/** Keeps one connection's saved lists, in a folder that all windows and `zkw` share. */
export class SavedListsFile {
  private readonly path: string;
  private written = '';

  constructor(connectString: string) {
    const name = createHash('sha256').update(connectString).digest('hex').slice(0, 16);
    this.path = join(findStateFolder(), 'zkw', 'resizes', `${name}.json`);
  }

  /** Returns undefined if the file is missing or damaged. The servers' own lists then decide. */
  async read(): Promise<SavedLists | undefined> {
    const parse = (lines?: string[]) => lines && linesOf(parseDynamicConfig(lines.join('\n')));
    try {
      const json = JSON.parse(await readFile(this.path, 'utf8')) as ReturnType<typeof toJson>;
      const servers = json.servers.flatMap(({ id, address, seen, sent }) =>
        hostsOf(address).map(
          (target) => [id, { target, seen: parse(seen), sent: parse(sent) }] as const,
        ),
      );
      return { isDynamic: json.isDynamic, servers: new Map(servers) };
    } catch {
      return undefined;
    }
  }

  /** Writes the lists if they have changed. */
  async write(lists: SavedLists): Promise<void> {
    const text = JSON.stringify(toJson(lists));
    if (text === this.written) return;
    await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
    await writeFileAtomically(this.path, text);
    this.written = text;
  }

  remove(): Promise<void> {
    return rm(this.path, { force: true });
  }
}

const toJson = ({ isDynamic, servers }: SavedLists) => ({
  isDynamic,
  servers: [...servers].map(([id, { target, seen, sent }]) => ({
    id,
    address: formatHost(target),
    seen: seen && formatLines(seen),
    sent: sent && formatLines(sent),
  })),
});
