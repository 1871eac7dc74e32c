import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/userError';
import { isProblems } from '../../domain/common/problem';
import type { ZPath } from '../../domain/znodes/path';
import type { Refusal } from '../../services/znodes/changes/changePlan';
import { countZnodes } from '../../services/znodes/changes/changeText';
import { listCopyChanges } from '../../services/znodes/changes/plans/copyChanges';
import { planCopy, type CopyPlan } from '../../services/znodes/changes/plans/copyPlan';
import { rebasePath, validateCopyPaths } from '../../services/znodes/subtree/copyPaths';
import type { ZkReader } from '../../zk/api/client';
import { canonicalAddress } from '../../zk/api/connectString';
import { ZkError } from '../../zk/api/errors';
import type { RateLimiter } from '../../zk/api/rateLimiter';
import { defineCommand, UsageError } from '../shared/command';
import {
  CONNECTION,
  createRateLimiter,
  parsePathArgument,
  PATH,
  resolveEnsemble,
  withClient,
  type Ensemble,
} from '../shared/ensemble';
import { CodedError } from '../shared/failure';
import { printError } from '../shared/output';
import { progress } from '../shared/progress';
import { runWrite, WRITE_OPTIONS, type WriteContext } from './runChange';
import { startReading } from './subtreeReading';

export const command = defineCommand({
  summary: l10n.t('Copy a subtree'),
  description: l10n.t(
    'Copies values and ACLs to exactly the new path, creating missing parents. Skips ephemeral znodes.',
  ),
  usage: '<connection> <path> [connection] <new-path>',
  arguments: [
    CONNECTION,
    PATH,
    {
      name: 'target',
      variadic: true,
      help: l10n.t('the new path, after its connection if different'),
      complete: ['connection', 'znode'],
    },
  ],
  options: {
    overwrite: { type: 'boolean', help: l10n.t('also change existing znodes') },
    ...WRITE_OPTIONS,
  },
  examples: {
    'zkw cp dev /app /app-backup': l10n.t('Copy a subtree'),
    'zkw cp zk1:2181 /app dev /app --overwrite': l10n.t('Copy it to another ensemble'),
  },
  async run({ connection, path: source, target: rest }, values) {
    const [targetText, otherConnection, extra] = rest.toReversed();
    if (targetText === undefined || extra !== undefined) {
      throw new UsageError(l10n.t('the target is a path, or a connection and a path'));
    }
    const target = parsePathArgument(targetText);
    const origin = await resolveEnsemble(connection, values);
    const ensemble =
      otherConnection === undefined ? origin : await resolveEnsemble(otherConnection, values);
    const isSameTree = addressOf(origin) === addressOf(ensemble);
    const problem = validateCopyPaths(source, target, isSameTree);
    if (problem) throw new UsageError(problem);
    const request = {
      source,
      target,
      isSameTree,
      overwrite: values.overwrite,
      rateLimiter: createRateLimiter(origin),
    };
    return withClient(origin, (from) =>
      ensemble === origin
        ? copy(from, request, { client: from, ensemble, values })
        : withClient(ensemble, (client) => copy(from, request, { client, ensemble, values })),
    );
  },
});

const addressOf = ({ connectString, route }: Ensemble): string | undefined =>
  canonicalAddress({ connectString, ...route });

interface Request {
  readonly source: ZPath;
  readonly target: ZPath;
  readonly isSameTree: boolean;
  readonly overwrite: boolean;
  /** Paces the reads from the source. */
  readonly rateLimiter: RateLimiter;
}

async function copy(from: ZkReader, request: Request, context: WriteContext): Promise<number> {
  const { source, target, isSameTree, overwrite } = request;
  await startReading(from, source);
  const plan = await planCopy(
    from,
    context.client,
    { kind: 'copy', source, target },
    {
      rateLimiter: request.rateLimiter,
      onProgress: ({ znodes }) => progress.set(znodes),
    },
  );
  if (isProblems(plan)) {
    const { code, path, message } = plan[0];
    if (code === 'noSource') throw new ZkError('NoNode', `copy ${source}`, source);
    throw new CodedError({ code: code === 'noParent' ? 'noNode' : 'failed', path }, message);
  }
  if (plan.differing > 0 && !overwrite) {
    throw new UserError(
      l10n.t(
        'Existing znodes that differ: {0}. Nothing was copied. Add --overwrite to change them.',
        plan.differing,
      ),
    );
  }
  const ephemerals = plan.scan.counts.ephemerals.others;
  const note = l10n.t('Ephemeral znodes will not be copied: {0}.', countZnodes(ephemerals));
  if (ephemerals === plan.scan.counts.znodes) throw new UserError(note);
  if (ephemerals > 0) printError(note);
  const changes = listCopyChanges(plan, { from, conflicts: 'overwrite' });
  // A source on another connection is not a path on this one, so journal only the target.
  const paths = isSameTree ? changes.paths : [target, target];
  const refused = [...changes.refused, ...findUnlisted(plan, changes.refused)];
  return runWrite({ ...changes, paths, refused, isFromElsewhere: !isSameTree }, context);
}

/** Newer servers hide even the stat of an unreadable znode, so the scan lists it only as an obstacle. */
function findUnlisted({ scan, source, target }: CopyPlan, known: readonly Refusal[]): Refusal[] {
  return scan.obstacles
    .filter(({ kind }) => kind === 'unlistable')
    .map(({ path }): Refusal => ({ path: rebasePath(path, source, target), why: 'unknown' }))
    .filter(({ path }) => !known.some((refusal) => refusal.path === path));
}
