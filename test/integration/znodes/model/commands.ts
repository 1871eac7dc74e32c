import { isProblems } from '../../../../src/domain/common/problem';
import { listCopyChanges } from '../../../../src/services/znodes/changes/plans/copyChanges';
import { planCopy } from '../../../../src/services/znodes/changes/plans/copyPlan';
import { planDelete } from '../../../../src/services/znodes/changes/plans/deletePlan';
import { draftReplacement } from '../../../../src/services/znodes/changes/plans/replaceValues';
import { planSync } from '../../../../src/services/znodes/changes/plans/syncPlan';
import { scan } from '../../../../src/services/znodes/changes/scan';
import { differences } from '../../../../src/services/znodes/subtree/difference';
import { findZnodes } from '../../../../src/services/znodes/subtree/findZnodes';
import { liveTree } from '../../../../src/services/znodes/subtree/openTree';
import type { ZkClient } from '../../../../src/zk/api/client';
import { path } from '../../engineSupport';
import { limiter } from './runner';

export type Command = 'mv' | 'cp' | 'rm' | 'import' | 'replace';

export interface CommandRequest {
  readonly command: Command;
  readonly source: string;
  readonly target: string;
  /** The subtree that stands for an imported file, and the client that reads it. */
  readonly file: string;
  readonly theirs: ZkClient;
  /** Whether a copy or a move takes several transactions, even if it fits into one. */
  readonly isInSteps: boolean;
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

/** Plans one of our commands. Resolves with undefined if it refuses to start. */
export async function planCommand(
  client: ZkClient,
  request: CommandRequest,
  chooseConflicts: () => 'skip' | 'overwrite',
) {
  const { command, theirs, isInSteps } = request;
  const top = path(request.source);
  const options = { top, rateLimiter: limiter(), isSourceComplete: true };
  if (command === 'rm') return planDelete(await scan(client, [top], options));
  if (command === 'import') {
    const file = await collect(liveTree(theirs, path(request.file), options));
    const found = await collect(differences(file, liveTree(client, top, options)));
    return planSync(client, found, options);
  }

  if (command === 'replace') {
    const query = { text: 'old', isRegex: false, matchCase: true };
    const search = { ...options, rules: [], in: 'values', max: Infinity } as const;
    const found = await collect(findZnodes(client, top, query, search));
    const draft = await draftReplacement(top, found, { text: 'new', isRegex: false });
    return { ...(await planSync(client, draft.differences, options)), kind: 'replace' as const };
  }

  const kind = command === 'mv' ? 'move' : 'copy';
  const ends = { kind, source: top, target: path(request.target) } as const;
  const copy = await planCopy(client, client, ends, options);
  if (isProblems(copy)) return undefined;

  const conflicts = chooseConflicts();
  const isOneTransaction = copy.isOneTransaction && !isInSteps;
  return listCopyChanges({ ...copy, isOneTransaction }, { from: client, conflicts });
}
