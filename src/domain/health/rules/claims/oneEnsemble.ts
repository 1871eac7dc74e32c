import * as l10n from '../../../../base/l10n';
import { sentences } from '../../../common/joinText';
import type { RuleFinding } from '../../../findings/rule';
import { LAG_MS, SUSTAINED_SAMPLES } from '../../../findings/thresholds';
import { describeNoLeader } from '../../../rollout/manualSteps';
import { type Disagreement, epochOfServer, hasCommitInEpoch } from '../../monitoring/disagreements';
import {
  type EnsembleModel,
  isOnlyLagging,
  modelEnsemble,
  presenceOf,
} from '../../monitoring/ensembleModel';
import { selfReportOf, type MemberSample, roleOf, sampleOf } from '../../monitoring/ensembleSample';
import { listAddresses, memberAddresses, nameServers } from '../../monitoring/serverNames';
import {
  describeList,
  findUnfinishedChange,
  type UnfinishedChange,
} from '../../monitoring/unfinishedChange';
import { spanOf, trailingSamples } from '../server/history';
import {
  assumeLeaderList,
  clientServers,
  doubtedList,
  findAbsent,
  findSessionless,
  findUnseen,
  unknownMembers,
} from './access';
import { countUnknownVoters } from './allPresent';
import {
  type ClaimInput,
  confirmed,
  type Judgment,
  inaccessible,
  unproven,
  unsettled,
  violated,
} from './judgment';

/** Judges whether the addresses form one ensemble: one leader, one epoch, one member list. */
export function judgeOneEnsemble({ samples, model }: ClaimInput): Judgment {
  const { disagreements, leader } = model;
  // The servers aren't queried at the same instant, so an election can look like a split.
  const lasting = disagreements.filter(({ kind }) => {
    const run = trailingSamples(samples, (sample) =>
      modelEnsemble(sample).disagreements.some((other) => other.kind === kind),
    );
    // A deposed leader takes a few seconds to notice.
    const minMs = kind === 'leaders' || kind === 'epochs' ? LAG_MS : 0;
    return run.length >= SUSTAINED_SAMPLES && spanOf(run) >= minMs;
  });
  if (lasting[0] && isOnlyLagging(model)) {
    return unproven(
      l10n.t('A server is behind the leader.'),
      l10n.t('Fix that problem first, and then check again.'),
    );
  }

  if (lasting[0]?.kind === 'lists' && model.isLeaderListDoubted) return doubtedList();

  const change = findUnfinishedChange(model);
  if (lasting[0]?.kind === 'lists') return change ? violated(describeLists(change)) : unsettled();
  if (lasting[0]) return violated(describeSplit(lasting[0], lasting, model));
  if (disagreements.length > 0) return unsettled();
  if (!model.hasQuorum) return violated(describeNoLeader());

  const sessionless = findSessionless(model);
  if (sessionless) return sessionless;
  if (!leader) {
    return (
      findUnseen(model) ??
      findAbsent(model) ??
      inaccessible(l10n.t('The leader is not among the servers that respond.'))
    );
  }

  const serving = clientServers(model);
  if (roleOf(leader) === 'standalone') {
    return serving.length === 1
      ? confirmed(l10n.t('This is a single standalone server.'))
      : unproven(
          l10n.t('Several addresses lead to a standalone server.'),
          l10n.t('Check one address at a time.'),
        );
  }

  const unlisted = serving.filter((server) => !selfReportOf(server)?.list?.members.length);
  if (unlisted.length > 0) {
    // A restored or a standalone server's snapshot lists no members.
    const isOld = unlisted.every((server) => selfReportOf(server)?.isListVerified === false);
    return isOld ? doubtedList() : unknownMembers(model);
  }

  if (sampleOf(leader)?.isKeeper !== true && !hasCommitInEpoch(serving)) return unsettled();
  // The IDs and votes agree, so the lists differ in an address, as they do during a replacement.
  if (change?.kind === 'lists') {
    return change.mayBeOldList ? doubtedList() : confirmed(change.evidence, describeLists(change));
  }

  const name = nameServers([leader]);
  if (leader.isShared === true) {
    return confirmed(l10n.t('A leader answers behind the shared address {0}.', name));
  }

  return confirmed(
    presenceOf(leader, model).sign === 'idle'
      ? l10n.t(
          'The member lists agree. The only voter that serves no clients, {0}, must lead.',
          name,
        )
      : sentences(
          l10n.t('The member lists agree, and the only leader is {0}.', name),
          assumeLeaderList(model, samples),
        ),
  );
}

const describeLists = ({ evidence, advice, servers }: UnfinishedChange): RuleFinding => ({
  severity: 'warning',
  title: l10n.t('The servers have different member lists'),
  shortTitle: l10n.t('Member lists differ'),
  evidence,
  remedy: [{ text: advice, isCaution: true }],
  servers: memberAddresses(servers),
});

function describeSplit(
  gravest: Disagreement,
  all: readonly Disagreement[],
  model: EnsembleModel,
): RuleFinding {
  const evidence = all.flatMap(({ kind, sides }) => sides.map((side) => describeSide(kind, side)));
  const alone = model.servers.filter(
    (server) => server.isVoter === true && roleOf(server) === 'standalone',
  );
  const working = model.servers.filter((server) => ['leader', 'follower'].includes(roleOf(server)));
  if (alone.length > 0 && working.length === model.needed && countUnknownVoters(model) === 0) {
    evidence.push(l10n.t('One more failure stops the ensemble, so don’t restart a working voter.'));
  }

  return {
    evidence: sentences(evidence),
    servers: memberAddresses(gravest.sides.flat()),
    severity: 'error',
    title: l10n.t('These servers are not one ensemble'),
    shortTitle: l10n.t('Not one ensemble'),
    cause: l10n.t(
      'Clients can see different data on different servers. The connect string may mix ensembles, or a server list or ID is wrong.',
    ),
    remedy: [
      { text: l10n.t("Compare the connect string with each server's server.N lines and myid.") },
      {
        text: l10n.t(
          'Back up every data folder before you restart a server: joining another leader can discard its changes, or leave it with other data. Check again afterward.',
        ),
      },
    ],
  };
}

function describeSide(kind: Disagreement['kind'], side: readonly MemberSample[]): string {
  const [first] = side;
  const addresses = listAddresses(side);
  switch (kind) {
    case 'standalone':
      return first?.isShared === true
        ? l10n.t('{0} leads to several servers, and at least one is standalone.', addresses)
        : l10n.t('{0} is standalone.', addresses);
    case 'leaders':
      return l10n.t('{0} is a leader.', addresses);
    case 'ids':
      return l10n.t('{0} has the ID {1}.', addresses, first?.id ?? '?');
    case 'epochs':
      return l10n.t('The epoch is {0} on {1}.', (first && epochOfServer(first)) ?? '?', addresses);
    case 'lists':
      return describeList(side);
  }
}
