import * as l10n from '../../../base/l10n';
import { modelEnsemble, presenceOf } from '../monitoring/ensembleModel';
import {
  findLeader,
  memberAt,
  hasContact,
  type MemberSample,
  type EnsembleSample,
} from '../monitoring/ensembleSample';
import { ensembleWindow, type Reading } from '../monitoring/ensembleWindow';
import type { PlannedStop } from '../monitoring/observations';
import { type ServerPresence } from '../monitoring/presence';
import { nameServers } from '../monitoring/serverNames';

/** An event between two samples, drawn as a vertical line in all charts. */
export interface ChartMarker {
  readonly at: number;
  readonly text: string;
}

/** For this long after a planned restart, the server's going and coming are part of it. */
const RESTART_MS = 30_000;

/**
 * Detects the events between two readings. Servers are named by their ID, as in the findings.
 * @param lastContact stands in for a `before` without contact, which says nothing about the servers
 * @param plannedStops our own restarts are marked as such, because samples can miss or merge them
 */
export function markersBetween(
  before: Reading | undefined,
  after: Reading,
  lastContact?: Reading,
  plannedStops: readonly PlannedStop[] = [],
): ChartMarker[] {
  if (!before) return [];

  const restarts = plannedStops.flatMap(({ id, at, isRestart }) => {
    const member = after.sample.members.find((server) => (server.id ?? 0) === id);
    return member && isRestart && at <= after.sample.at ? { member, at } : [];
  });
  const restarting = restarts
    .filter(({ at }) => after.sample.at - at < RESTART_MS)
    .map(({ member }) => member);
  const planned = restarts
    .filter(({ at }) => at > before.sample.at)
    .map(({ member, at }) => ({
      at,
      text: l10n.t('planned restart of {0}', nameServers([member])),
    }));
  return [...planned, ...detectEvents(before, after, lastContact, restarting)];
}

function detectEvents(
  before: Reading,
  after: Reading,
  lastContact: Reading | undefined,
  restarting: readonly MemberSample[],
): ChartMarker[] {
  const { sample } = after;
  const mark = (...texts: string[]): ChartMarker[] =>
    texts.map((text) => ({ at: sample.at, text }));
  if (!hasContact(sample)) {
    return hasContact(before.sample) ? mark(l10n.t('no server can be reached from here')) : [];
  }

  if (hasContact(before.sample)) return mark(...describeChanges(before, after, restarting));

  const reached = nameServers(
    sample.members.filter((member) => responds(presenceOf(member, sample))),
  );
  const changes = lastContact
    ? describeChanges(
        lastContact,
        { sample, window: ensembleWindow(lastContact.sample, sample) },
        restarting,
      )
    : [];
  return mark(l10n.t('{0} can be reached again', reached), ...changes);
}

const isOnlyShared = (sample: EnsembleSample): boolean =>
  sample.members.every(
    (member) => member.isShared === true || !responds(presenceOf(member, sample)),
  );

function describeChanges(
  before: Reading,
  after: Reading,
  restarting: readonly MemberSample[],
): string[] {
  // A sample taken without the dynamic configuration, as before connecting, may lack some members.
  if (!before.sample.configured !== !after.sample.configured) return [];
  // Behind a load balancer, two samples can come from different servers, so they can't be compared.
  if ([before, after].some(({ sample }) => isOnlyShared(sample))) return [];
  return [
    ...describeQuorum(before, after),
    ...describeLeader(before, after),
    ...describeServers(before, after, restarting),
  ];
}

const nameIn = ({ sample }: Reading, address: string): string =>
  nameServers([memberAt(sample, address) ?? { address, id: undefined, isVoter: undefined }]);

/** Detects a lost or regained quorum. Skips standalone servers, which have no quorum. */
function describeQuorum(before: Reading, after: Reading): string[] {
  const was = modelEnsemble(before.sample);
  const is = modelEnsemble(after.sample);
  if (was.hasQuorum === is.hasQuorum || Math.min(was.voters, is.voters) < 2) return [];
  return [
    is.hasQuorum ? l10n.t('quorum restored') : l10n.t('quorum lost: writes are not possible'),
  ];
}

function describeLeader(before: Reading, after: Reading): string[] {
  const was = findLeader(before.sample);
  const is = findLeader(after.sample);
  // Servers kept following a leader that only stopped responding to us.
  const wasHidden = was === undefined && modelEnsemble(before.sample).hasQuorum;
  const isSame = is === was || (wasHidden && after.window?.epochChanged === false);
  if (is === undefined || isSame) {
    return after.window?.epochChanged ? [l10n.t('leader election')] : [];
  }

  return was === undefined
    ? [l10n.t('{0} is the leader', nameIn(after, is))]
    : [l10n.t('{0} replaced {1} as leader', nameIn(after, is), nameIn(after, was))];
}

/** An address that we derived from the member list, and that never worked, may not be the server's. */
const isGuessed = ({ isDiscovered, hasAnswered }: MemberSample): boolean =>
  isDiscovered === true && !hasAnswered;

function describeServers(
  before: Reading,
  after: Reading,
  restarting: readonly MemberSample[],
): string[] {
  const texts: string[] = [];
  for (const member of after.sample.members.filter((server) => !restarting.includes(server))) {
    const name = nameServers([member]);
    const was = memberAt(before.sample, member.address);
    texts.push(
      ...(was
        ? describeStatus(presenceOf(was, before.sample), presenceOf(member, after.sample), name)
        : [l10n.t('{0} joined', name)]),
    );
    // Skip `elected`, which the leader marker already covers.
    const brokenBy = after.window?.servers.get(member.address)?.brokenBy;
    if (brokenBy === 'reset') {
      texts.push(l10n.t('{0} was restarted, or its counters were reset', name));
    }

    if (brokenBy === 'restarted') texts.push(l10n.t('{0} was restarted', name));
  }

  for (const { address } of before.sample.members.filter((member) => !isGuessed(member))) {
    if (!memberAt(after.sample, address)) {
      texts.push(l10n.t('{0} is no longer a member', nameIn(after, address)));
    }
  }

  return texts;
}

const responds = ({ state }: ServerPresence): boolean => state !== 'down' && state !== 'unknown';

function describeStatus(was: ServerPresence, is: ServerPresence, name: string): string[] {
  if (!responds(is)) return responds(was) ? [l10n.t('{0} is not responding', name)] : [];
  if (is.state === was.state) return [];
  if (is.state === 'outside') return [l10n.t('{0} is running, but not serving', name)];
  if (!responds(was)) return [l10n.t('{0} is responding again', name)];
  return was.state === 'outside' ? [l10n.t('{0} is serving again', name)] : [];
}
