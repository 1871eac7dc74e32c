import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { sentences } from '../../../domain/common/joinText';
import type { ServerLine } from '../../../domain/common/serverLine';
import { isSimulated } from '../../../domain/health/monitoring/ensembleSample';
import { unknownMembers } from '../../../domain/health/rules/claims/access';
import { findUnsupported } from '../../../domain/operations/rollout/decide';
import { readStatus, serverWithId } from '../../../domain/operations/rollout/liveState';
import {
  describeSingleServer,
  findUnexplained,
  haveSameAddress,
  listNamed,
  type MemberRequest,
  mergeLists,
  resolveChange,
  type ServerLines,
  type ServerLists,
} from '../../../domain/operations/rollout/members';
import type { RolloutServer } from '../../../domain/rollout/state';
import { knownServers } from '../../../zk/admin/dynamicConfig';
import type { Writer } from '../../../zk/api/writer';
import { resolve } from '../../../zk/transport/dial';
import type { EnsembleSampler } from '../../health/monitor/sampler';
import { RolloutObserver } from './observer';
import { checkReconfig, isReconfigEnabled } from './reconfig';
import { Resize } from './resize';
import { type SavedLists, SavedListsFile, type SavedServer } from './savedLists';

export interface ResizeOptions {
  readonly sampler: EnsembleSampler;
  /** Sends `reconfig`. Leave it out for a preview, which then doesn't test the user's rights. */
  readonly writer?: Writer | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface MemberListing {
  /** Every server that any server lists. Empty for a standalone server. */
  readonly members: readonly {
    readonly id: number;
    readonly line: ServerLine;
    readonly status: RolloutServer['status'];
  }[];
  /** The message to show if the servers' lists differ. */
  readonly warning: string | undefined;
}

/**
 * Lists the members and how they are doing.
 * @throws UserError if the servers don't say who their members are
 */
export async function readMemberListing(options: ResizeOptions): Promise<MemberListing> {
  const { observer, live } = await survey(options);
  // A follower counts as in sync only once it has everything from the sample before.
  await observer.look(false);
  const members = [...live].map(([id, line]) => ({
    id,
    line,
    status: readStatus(observer.samples, id, false),
  }));
  return { members, warning: findUnexplained(observer.lists, live, []) };
}

/**
 * Resolves a request against the servers' own lists, and changes nothing. Repeating a request
 * continues it.
 * @throws UserError if the change can't be rolled out, with the reason
 */
export async function prepareResize(
  request: MemberRequest,
  options: ResizeOptions,
): Promise<Resize> {
  const { sampler, writer } = options;
  const { observer, file, saved, live, earlier } = await survey(options);
  const unsupported = findUnsupported(observer.model);
  if (unsupported !== undefined) throw new UserError(unsupported);
  if (isSimulated(observer.samples.at(-1)))
    throw new UserError(
      l10n.t('The sandbox has no config files. To rehearse, use Start Local Ensemble.'),
    );
  if (live.size === 0) throw new UserError(describeSingleServer());
  const change = resolveChange(request, live, earlier);

  const leaving = observer.servers.filter(({ id }) => id !== undefined && change.removed.has(id));
  const inConnectString = knownServers(sampler.route.connectString, []);
  if (inConnectString.every(({ address }) => leaving.some((one) => one.address === address)))
    throw new UserError(
      l10n.t('This connection lists only servers that will be removed. Add one that will remain.'),
    );

  // Only servers with a quorum can say whether they use reconfig.
  const prober = observer.lists.size > 0 ? writer : undefined;
  const hasVersion = observer.lists.size > 0 ? !!observer.committed?.version : !!saved?.isDynamic;
  const isDynamic = hasVersion && (!prober || (await isReconfigEnabled(prober)));
  if (prober && isDynamic) await checkReconfig(prober, change, live);

  // An ID from an earlier attempt may now belong to another host.
  const servers = [...(saved?.servers ?? [])].filter(([id, server]) => {
    const line = change.members.get(id) ?? change.removed.get(id);
    if (!line) return false;
    if (change.removed.has(id) || !listNamed(change).includes(id)) return true;
    return haveSameAddress(line, ownLineOf(id, server)) || server.target.host === line.host;
  });
  const resize = new Resize({
    sampler,
    writer,
    change,
    gone: request.gone ?? [],
    file,
    saved: { isDynamic, servers: new Map(servers) },
  });
  await checkHostsResolve(resize, sampler);
  await resize.introduce(observer);
  const obstacle = resize.findObstacle(observer);
  if (obstacle !== undefined) throw new UserError(obstacle);
  return resize;
}

/** Checks that the new hosts resolve, because a typo would look like a server that has yet to start. */
async function checkHostsResolve(
  { change, clientAddresses, named }: Resize,
  { route }: EnsembleSampler,
) {
  // A tunnel resolves names at its far end.
  if (route.addressMap) return;
  const ids = [...change.members.keys()];
  for (const [at, { host }] of clientAddresses.entries()) {
    if (named.includes(ids[at] ?? NaN) && !(await resolve(host).catch(() => undefined)))
      throw new UserError(l10n.t('The host {0} can’t be found. Check its name.', host));
  }
}

async function survey({ sampler, signal = new AbortController().signal }: ResizeOptions) {
  const observer = new RolloutObserver(sampler, signal);
  await observer.discover();
  const file = new SavedListsFile(sampler.route.connectString);
  const read = await file.read();
  const saved = read && isCurrent(read, observer.lists) ? read : undefined;
  const seen = [...(saved?.servers ?? [])].flatMap(([id, { seen }]) =>
    seen ? [[id, seen] as const] : [],
  );
  const earlier = mergeLists(new Map(seen));
  const live = observer.model.hasQuorum ? mergeLists(observer.lists) : earlier;
  // A standalone server has the ID 0.
  if (live.size === 0 && !serverWithId(observer.model, 0)) {
    const judgment = unknownMembers(observer.model);
    const advice = 'nextStep' in judgment ? judgment.nextStep : '';
    throw new UserError(
      observer.model.hasQuorum
        ? sentences(judgment.evidence, advice)
        : l10n.t(
            'The ensemble has no leader. Start the servers that are down, with unchanged files.',
          ),
    );
  }
  return { observer, file, saved, live, earlier };
}

const ownLineOf = (id: number, { seen, sent }: SavedServer) => (sent ?? seen)?.get(id);

/** Saved lists are outdated if someone has changed a server since, or the ensemble is another one. */
function isCurrent({ servers }: SavedLists, lists: ServerLists): boolean {
  const keyOf = (lines: ServerLines | undefined) =>
    [...(lines ?? [])].map(([id, { role }]) => [id, role]).join();
  // A leader can report an outdated list, so any list from this resize counts as a match.
  const known = [...servers.values()].flatMap(({ seen, sent }) => [keyOf(seen), keyOf(sent)]);
  return [...lists.values()].every((list) => known.includes(keyOf(list)));
}
