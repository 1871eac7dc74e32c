import { lstat, readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { messageOf } from '../../../base/assert';
import { UserError } from '../../../base/userError';
import {
  createRealPathResolver,
  escapesFolder,
} from '../../../domain/capacity/config/common/inside';
import { planServers } from '../../../domain/capacity/config/common/servers';
import { noteText } from '../../../domain/capacity/config/common/writeResult';
import { MAX_CFG_LENGTH } from '../../../domain/capacity/config/common/zooCfgParse';
import { localEnsemble } from '../../../domain/capacity/config/targets/local';
import type { PlanFacts } from '../../../domain/capacity/report/plan';
import { decodeTextFile } from '../../../domain/common/textFile';
import { buildLocalZooCfg } from '../../../domain/operations/apply/localZooCfg';
import type { ServerLines } from '../../../domain/operations/apply/members';
import {
  compareReported,
  compareSettings,
  listEntries,
  readServerSettings,
  type ReportedSettings,
} from '../../../domain/operations/apply/settings';
import { digestText } from './applyStore';

/** The files of a local ensemble, each in a folder `server.N`. New servers get generated ones. */
export class LocalFolder {
  constructor(
    private readonly folder: string,
    private readonly facts: PlanFacts,
    private readonly planFile: string,
  ) {}

  /** Returns the entries of the servers' files, followed by those that the plan would generate. */
  async listEntries(ids: readonly number[]): Promise<[string, string][]> {
    const texts = await Promise.all(ids.map((id) => this.read(id)));
    return [...texts, this.generate(1)].flatMap((text) => listEntries(text));
  }

  /** Returns a server's `zoo.cfg` with the plan and a list merged in. */
  async build(id: number, list: ServerLines): Promise<string> {
    return buildLocalZooCfg(this.facts, await this.read(id), list, this.planFile).text;
  }

  /** Returns how the plan differs from a server's file, and from what the server reports. */
  async compare(id: number, list: ServerLines, reported: ReportedSettings | undefined) {
    const now = await this.read(id);
    const { text, notes } = buildLocalZooCfg(this.facts, now, list, this.planFile);
    const read = (zooCfg: string) => readServerSettings(zooCfg, undefined, digestText);
    const seen = reported ? compareReported(read(text), reported) : [];
    const others = compareSettings(read(text), read(now)).filter(
      ({ name }) => !seen.some((one) => one.name === name),
    );
    return { text, settings: [...seen, ...others], notes: notes.map(noteText) };
  }

  /** @param id 0 for a standalone server */
  private async read(id: number): Promise<string> {
    const name = `server.${id || 1}/zoo.cfg`;
    const text = (await readConfigText(this.folder, name)) ?? this.generate(id || 1);
    if (text !== undefined) return text;
    throw new UserError(l10n.t('{0} is not a configuration file', join(this.folder, name)));
  }

  private generate(id: number): string | undefined {
    const { facts, planFile } = this;
    const files = localEnsemble(facts, planServers(facts, new Map()), { planFile });
    return files.find(({ path }) => path === `local/server.${id}/zoo.cfg`)?.text;
  }
}

/**
 * Returns undefined if the file is missing.
 * @throws UserError if a link leaves the folder, since the text is sent to servers or written back
 */
export async function readConfigText(folder: string, name: string): Promise<string | undefined> {
  if (await escapesFolder(folder, name, createRealPathResolver({ realpath, lstat }))) {
    throw new UserError(
      l10n.t('{0} points outside {1} through a symbolic link; nothing was written', name, folder),
    );
  }
  const path = join(folder, name);
  try {
    const found = await stat(path);
    if (found.isFile() && found.size <= MAX_CFG_LENGTH) return decodeTextFile(await readFile(path));
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new UserError(`${path}: ${messageOf(cause)}`, { cause });
  }
  throw new UserError(l10n.t('{0} is not a configuration file', path));
}
