import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { LOOPBACK } from '../../../domain/capacity/config/targets/local';
import { listHosts } from '../../../domain/capacity/inputs/hosts';
import type { PlanFacts } from '../../../domain/capacity/report/plan';
import { formatServerLine, type ServerLine } from '../../../domain/common/serverLine';
import { labelOf } from '../../../domain/health/monitoring/serverNames';
import {
  describeUndeployed,
  type ServerDifference,
} from '../../../domain/operations/apply/differences';
import { keepTickTime } from '../../../domain/operations/apply/localZooCfg';
import {
  chooseMembers,
  collectLines,
  hasPlannedCounts,
  listPlanMembers,
} from '../../../domain/operations/apply/members';
import { refuseServers, refuseShape } from '../../../domain/operations/apply/refusals';
import {
  compareReported,
  findUnsafeChanges,
  listPlannedSettings,
  refuseChanges,
} from '../../../domain/operations/apply/settings';
import { displayName } from '../../../domain/znodes/displayName';
import { knownServers } from '../../../zk/admin/dynamicConfig';
import type { Writer } from '../../../zk/api/writer';
import { findStateFolder } from '../../files/findStateFolder';
import type { EnsembleSampler } from '../../health/monitor/sampler';
import { ApplyStore } from './applyStore';
import { ApplyTarget } from './applyTarget';
import { LocalFolder } from './configFolder';
import type { RolloutDriver } from './driver';
import type { RolloutTarget } from './options';
import { findReconfigRefusal, isReconfigEnabled, refusePortless } from './reconfig';
import { readAllReported, summarizeReports } from './reportedSettings';

export interface PrepareOptions {
  /** The plan, evaluated in English. */
  readonly facts: PlanFacts;
  /** The plan's file name, for comments. */
  readonly planFile: string;
  /** The folder of a local ensemble. Without it, only the members change. */
  readonly folder?: string | undefined;
  /** The hosts of new servers, in ID order. The user has named them, so a preview contacts them. */
  readonly hosts?: readonly string[] | undefined;
  /** The wanted `server.N` entries. Other entries are ignored. */
  readonly members?: readonly (readonly [string, string])[] | undefined;
  /** The IDs of servers whose hosts are gone for good. The plan is applied without them. */
  readonly gone?: readonly number[] | undefined;
  readonly sampler: EnsembleSampler;
  /** Sends `reconfig`. Leave it out for a preview, which then doesn't test the user's rights. */
  readonly writer?: Writer | undefined;
  readonly recordFolder?: string | undefined;
}

export interface PreparedApply {
  /** On the user's hosts, only the members change. Generated files get the whole plan. */
  readonly scope: 'members' | 'plan';
  /** The changed lines of a file that all servers share. See `describeFileChanges`. */
  readonly fileChanges?: readonly string[];
  /** See `describeDifferences`. Before a `remove`, the user must confirm that clients have moved. */
  readonly differences: readonly ServerDifference[];
  /** Localized sentences to show with the differences. */
  readonly notes: readonly string[];
  /** Localized sentences: why the plan can't be applied. */
  readonly refusals: readonly string[];
  /** The new servers that need an entry in `hosts`. Each also has a refusal. */
  readonly unnamed: readonly number[];
  /** For `previewRollout` and `runRollout`. Undefined if there are refusals. */
  readonly target: RolloutTarget | undefined;
  /** The members' lines by ID, for the plan's `ensemble.hosts` once it is applied. */
  readonly planHosts?: Readonly<Record<string, string>> | undefined;
  /** Set if only this driver can carry out the steps. */
  readonly driver?: RolloutDriver;
}

const refuse = (...refusals: readonly string[]): PreparedApply => ({
  scope: 'members',
  differences: [],
  notes: [],
  refusals: [...new Set(refusals)],
  unnamed: [],
  target: undefined,
});

/**
 * Compares a plan with the running servers, and returns the target of a rollout that applies it.
 * We can't see the files on the user's hosts, so only their `server.N` lines change there, and the
 * notes list the settings that differ. A local ensemble gets all of the plan.
 * @throws UserError if a local ensemble's files can't be read
 */
export async function prepareApply(options: PrepareOptions): Promise<PreparedApply> {
  const { sampler, writer, folder, hosts = [], gone = [] } = options;
  const { connectString } = sampler.route;
  const { sample, reported, silent, answering } = await readAllReported(sampler);
  const unfit = refuseServers(sample);
  if (unfit !== undefined) return refuse(unfit);
  const store = new ApplyStore(
    options.recordFolder ?? join(findStateFolder(), 'zkw'),
    connectString,
  );
  const running = summarizeReports(reported, await store.read(), gone.length > 0);
  if (silent.length > 0)
    return refuse(l10n.t('Add conf to 4lw.commands.whitelist on {0}.', silent.join(', ')));
  if (!running) return refuse(l10n.t('No server is serving clients, so nothing can be compared.'));
  const confs = [...reported.values()].map(({ conf }) => conf);
  if (confs.some((conf) => Number(conf.get('tickTime')) !== running.tickTime))
    return refuse(l10n.t('The servers run with different values of tickTime.'));

  const facts = keepTickTime(options.facts, running.tickTime);
  const live = collectLines(running.lines);
  const local = folder === undefined ? undefined : new LocalFolder(folder, facts, options.planFile);
  const given = options.members ?? (await local?.listEntries([...live.keys()]));
  const entries = [...confs.flatMap((conf) => [...conf]), ...(given ?? [])];
  const misshapen = refuseShape(facts, entries, live.size);
  if (misshapen !== undefined) return refuse(misshapen);
  const listed = collectLines(given ?? []);
  if (options.members && !hasPlannedCounts(facts, listed)) {
    const { voters, observers } = facts.computed.shape.shape;
    return refuse(
      l10n.t(
        'The server.N lines must match the plan. Voters: {0}. Observers: {1}.',
        voters,
        observers,
      ),
    );
  }
  const wanted = given || hosts.length > 0 ? listed : listPlanMembers(facts, live);
  const isStandalone = live.size === 0;
  const {
    members: planned,
    unnamed,
    refusals,
  } = isStandalone
    ? { members: live, unnamed: [], refusals: [] }
    : chooseMembers(facts, live, wanted, hosts);
  if (refusals.length > 0) return { ...refuse(...refusals), unnamed };

  const members = new Map([...planned].filter(([id]) => !gone.includes(id)));
  const shortfall: string[] = [];
  if (members.size < planned.size) {
    if (members.size === 0) return refuse(l10n.t('The goal has no voters.'));
    shortfall.push(
      l10n.t(
        'Without server {0}, the ensemble is left with {1} of the plan’s {2} voters. To replace it, apply the plan again with a new host.',
        gone.join(', '),
        [...members.values()].filter(({ role }) => role !== 'observer').length,
        facts.computed.shape.shape.voters,
      ),
    );
  }
  const [problems, notes]: [string[], string[]] = [[], [...shortfall]];
  const differences: ServerDifference[] = [];
  const undeployed: ServerDifference[] = [];
  const address = answering[0]?.address ?? connectString;
  const all = new Map<number, ServerLine | undefined>([...live, ...members]);
  for (const [id, line] of isStandalone ? all.set(0, undefined) : all) {
    const [label, seen] = [labelOf({ id, address }), reported.get(id)];
    const server = { id, label, host: line?.host ?? address, isVoter: line?.role !== 'observer' };
    if (live.has(id) !== members.has(id)) {
      differences.push({ ...server, settings: [], change: live.has(id) ? 'remove' : 'add' });
    } else if (local) {
      const { text, settings, notes: more } = await local.compare(id, members, seen);
      problems.push(...(seen ? findUnsafeChanges(label, text, line, seen) : []));
      problems.push(...refuseChanges(settings));
      if (settings.length === 0) continue;
      differences.push({ ...server, settings, change: 'update' });
      notes.push(...more);
    } else if (seen) {
      const settings = compareReported(listPlannedSettings(facts), seen);
      undeployed.push({ ...server, settings, change: 'update' });
    }
  }
  const leaving = answering.flatMap((one) =>
    isStandalone || members.has(one.id) ? [] : one.address,
  );
  if (knownServers(connectString, []).every((one) => leaving.includes(one.address)))
    problems.push(
      l10n.t('This connection lists only servers that will be removed. Add one that will remain.'),
    );
  const prober = differences.some(({ change }) => change !== 'update') ? writer : undefined;
  const isDynamic = running.version !== '0' && (!prober || (await isReconfigEnabled(prober)));
  if (prober && isDynamic && problems.length === 0)
    problems.push(...(await findReconfigRefusal(prober)));
  if (prober && isDynamic) problems.push(...refusePortless(members, live, running.clientPort));
  const method = isDynamic ? 'reconfig' : 'restarts';
  const target = new ApplyTarget({
    sampler,
    writer,
    store,
    running,
    members,
    method,
    gone,
    shortfall,
    local,
  });
  problems.push(...(await target.checkNewServers(hosts)));

  // The differences show only the host that the other servers use.
  for (const { id, host, client } of target.addresses) {
    if (!live.has(id) && client.host !== host)
      notes.push(l10n.t('Server {0} will be contacted at {1}.', id, displayName(client.host)));
  }
  // A sync can leave old data in place. ZOOKEEPER-4925 (3.9.3) even does so for a former member.
  if (!local && target.unconfirmed.length > 0) {
    notes.push(
      l10n.t(
        'Give each new server a copy of a member’s configuration, and leave it stopped. It needs empty data folders: if it was a member before, move its version-2 folders aside.',
      ),
    );
  }
  const { tickTime } = options.facts.computed.sizing.timeouts;
  if (tickTime !== running.tickTime) {
    notes.push(
      l10n.t(
        'tickTime stays {0} instead of {1}, because one rolling pass can’t change it safely.',
        running.tickTime,
        tickTime,
      ),
    );
  }
  // Trying a plan on this machine must not replace its real hosts.
  const isTrial = local && !listHosts(facts.input.ensemble).some(({ host }) => host === LOOPBACK);
  const lines = [...members].map(([id, line]) => [id, formatServerLine(line)] as const);
  return {
    ...refuse(...problems),
    scope: local ? 'plan' : 'members',
    planHosts: isTrial || isStandalone ? undefined : Object.fromEntries(lines),
    differences,
    notes: [...new Set(notes), ...describeUndeployed(undeployed)],
    target: problems.length > 0 ? undefined : target,
  };
}
