import * as l10n from '../../../../base/l10n';
import { sentences } from '../../../common/joinText';
import type { RemedyStep } from '../../../findings/finding';
import type { RuleFinding } from '../../../findings/rule';
import { nameUnchecked } from '../../monitoring/coverage';
import { zxidOf } from '../../monitoring/disagreements';
import { type EnsembleModel, presenceOf } from '../../monitoring/ensembleModel';
import {
  type EnsembleSample,
  isSimulated,
  type MemberSample,
  roleOf,
  sampleOf,
  selfReportOf,
} from '../../monitoring/ensembleSample';
import { listAddresses, memberAddresses, nameServers } from '../../monitoring/serverNames';
import { readLogStep } from '../server/quorum';
import { type Judgment, inaccessible, unproven, unsettled } from './judgment';

/** Returns the servers that say that they serve clients. A leader with `leaderServes=no` doesn't. */
export const clientServers = ({ servers }: EnsembleModel): MemberSample[] =>
  servers.filter((server) => zxidOf(server) !== undefined);

/** Returns the server's self-report, if its session failed. */
export const failedSessionOf = ({ selfReport }: MemberSample) =>
  selfReport?.kind === 'failed' ? selfReport : undefined;

/** Says what we got from each server instead of its status or a session. */
const listErrors = (servers: readonly MemberSample[], model: EnsembleModel): string =>
  sentences(
    servers.map((server) => failedSessionOf(server)?.reason ?? presenceOf(server, model).reason),
  );

/** Returns what the servers' errors suggest, or else points to their logs. */
export function adviseOn(servers: readonly MemberSample[], model: EnsembleModel): RemedyStep[] {
  const adviceOf = (server: MemberSample): string | undefined =>
    presenceOf(server, model).advice ?? failedSessionOf(server)?.advice;
  const unexplained = servers.filter((server) => adviceOf(server) === undefined);
  const steps = [...new Set(servers.flatMap((server) => adviceOf(server) ?? []))].map((text) => ({
    text,
  }));
  return unexplained.length === 0 ? steps : [...steps, readLogStep(unexplained)];
}

/** An unknown judgment with the next step that these servers' errors suggest. */
export function explainFailures(
  servers: readonly MemberSample[],
  model: EnsembleModel,
  evidence = listErrors(servers, model),
): Judgment {
  const steps = adviseOn(servers, model);
  // Advice comes first. The logs are asked for only if there is none.
  const shown = steps.filter(({ asksForLog }, index) => !asksForLog || index === 0);
  const nextStep = sentences(shown.map(({ text }) => text));
  return {
    status: 'unknown',
    evidence,
    nextStep,
    ...(steps[0]?.asksForLog && { asksForLog: true }),
  };
}

/** Returns the servers with which TLS or signing in fails, although it works with others. */
function listRejecting(model: EnsembleModel) {
  const { servers } = model;
  const answering = servers.filter(({ kind }) => kind === 'answered');
  const accepting = servers.filter(
    (server) => selfReportOf(server) && !server.selfReport?.isWithheld,
  );
  // The names in the member list may all be missing from the certificates.
  const hasPeer = ({ isDiscovered }: MemberSample): boolean =>
    answering.some((other) => !isDiscovered || other.isDiscovered);
  const tls = servers.filter(
    (server) => presenceOf(server, model).sign === 'certificate' && hasPeer(server),
  );
  const signIn = servers.filter(
    (server) =>
      accepting.length > 0 && failedSessionOf(server)?.isRejected && !server.selfReport?.isWithheld,
  );
  return { tls, signIn, answering, accepting, all: [...tls, ...signIn] };
}

/** Reports the servers that reject a certificate or credentials that the others accept. */
export function findRejections(model: EnsembleModel): RuleFinding[] {
  const { tls, signIn, answering, accepting } = listRejecting(model);
  const report = (servers: MemberSample[], title: string, shortTitle: string, text: string) =>
    servers.length === 0
      ? []
      : {
          severity: 'warning' as const,
          title,
          shortTitle,
          evidence: listErrors(servers, model),
          remedy: [{ text }],
          servers: memberAddresses(servers),
        };
  return [
    report(
      tls,
      l10n.t('TLS fails on {0}, but works on {1}', nameServers(tls), nameServers(answering)),
      l10n.t('TLS fails'),
      l10n.t("Compare the servers' key stores and trust stores."),
    ),
    report(
      signIn,
      l10n.t('Sign-in fails on {0}, but works on {1}', nameServers(signIn), nameServers(accepting)),
      l10n.t('Sign-in fails'),
      l10n.t("Compare the servers' JAAS files and authentication settings."),
    ),
  ].flat();
}

/** An unknown judgment with the servers' errors, and the next step that follows from them. */
function obstructed(servers: readonly MemberSample[], model: EnsembleModel): Judgment {
  const { all } = listRejecting(model);
  const open = servers.filter((server) => !all.includes(server) && !model.absent.includes(server));
  const evidence = listErrors(servers, model);
  if (open.length === 0) {
    return unproven(evidence, l10n.t('Fix that problem first, and then check again.'));
  }

  // The user never typed these addresses, so an error about them needs an introduction.
  if (
    open.every(
      (server) =>
        server.isDiscovered &&
        presenceOf(server, model).hasFailed &&
        !presenceOf(server, model).mayRun,
    )
  ) {
    return inaccessible(
      sentences(
        nameUnchecked(model),
        l10n.t(
          'Some servers can’t be reached at their addresses in the member list. {0}',
          evidence,
        ),
      ),
    );
  }

  // A server that answers needs no other address.
  return open.some(
    (server) =>
      presenceOf(server, model).sign === 'skipped' ||
      (server.isDiscovered && server.kind !== 'answered'),
  )
    ? inaccessible(sentences(nameUnchecked(model), evidence))
    : explainFailures(open, model, evidence);
}

/** Returns an unknown judgment if some members could not be queried individually. */
export function findUnseen(model: EnsembleModel): Judgment | undefined {
  const { servers, unknown, voters, observers } = model;
  const own = servers.filter(({ isShared }) => isShared !== true);
  const silent = [...unknown, ...servers.filter((server) => roleOf(server) === 'connected')];
  const isOnlyShared =
    own.every((server) => unknown.includes(server)) && own.length < servers.length;
  if (silent.length > 0 && !isOnlyShared) return obstructed(silent, model);

  // Only a leader turns clients away on purpose. The AdminServer may still answer for any other.
  const closed = own.filter(
    (server) =>
      sampleOf(server) && sampleOf(server)?.zxid === undefined && roleOf(server) !== 'leader',
  );
  if (closed.length > 0) {
    return unproven(
      l10n.t('The client port of {0} did not answer srvr.', nameServers(closed)),
      l10n.t('Check whether this machine has reached maxClientCnxns there.'),
    );
  }

  const unchecked = nameUnchecked(model);
  if (unchecked !== undefined) return inaccessible(unchecked);

  const all = voters + observers;
  return own.length < all
    ? inaccessible(l10n.t('Only {0} of {1} servers have a known address.', own.length, all))
    : undefined;
}

/** Returns an unknown judgment if some servers are down or outside the quorum. */
export const findAbsent = (model: EnsembleModel): Judgment | undefined =>
  model.absent.length > 0 ? obstructed(model.absent, model) : undefined;

/** Returns an unknown judgment if no session was opened on a server that serves clients. */
export function findSessionless(model: EnsembleModel): Judgment | undefined {
  const lacking = clientServers(model).filter((server) => !selfReportOf(server));
  const failed = lacking.filter(failedSessionOf);
  if (failed.length === 0) return lacking.length > 0 ? unsettled() : undefined;
  if (failed.every((server) => failedSessionOf(server)?.timeouts === 1)) {
    return unsettled(listErrors(failed, model));
  }

  const rejected = failed.filter((server) => failedSessionOf(server)?.isRejected);
  return findWithheld(rejected) ?? obstructed(failed, model);
}

/** Returns an unknown judgment if we kept our passwords from any of these servers. */
function findWithheld(servers: readonly MemberSample[]): Judgment | undefined {
  const withheld = servers.filter(({ selfReport }) => selfReport?.isWithheld);
  if (withheld.length === 0) return undefined;
  return unproven(
    l10n.t(
      'Credentials were not sent to {0}: passwords go only to addresses in the connect string.',
      listAddresses(withheld),
    ),
    l10n.t('List every server in the connect string.'),
  );
}

/** A server that has led since its start shows its snapshot's list, and not that of its `zoo.cfg`. */
export function assumeLeaderList(
  { leader }: EnsembleModel,
  samples: readonly EnsembleSample[],
): string | undefined {
  return selfReportOf(leader)?.isListVerified === false && !isSimulated(samples.at(-1))
    ? l10n.t(
        'This assumes that the leader has the same server.N lines as the others. Only conf or the AdminServer would confirm that.',
      )
    : undefined;
}

/** An unknown judgment because only the leader shows another member list. */
export const doubtedList = (): Judgment =>
  unproven(
    l10n.t('The leader shows another member list, which may only be an old one from its snapshot.'),
    l10n.t(
      'A change of members may be unfinished: compare the servers’ server.N lines. If they agree, restart the leader by hand while the others hold a quorum. Allowing conf also settles it.',
    ),
  );

/** An unknown judgment because a server did not show its member list. */
export function unknownMembers({ servers }: EnsembleModel): Judgment {
  const unlisted = servers.filter((server) => selfReportOf(server) && !selfReportOf(server)?.list);
  const isOurFault = unlisted.every(({ selfReport }) => selfReport?.isWithheld);
  return (
    (isOurFault ? findWithheld(unlisted) : undefined) ??
    unproven(
      l10n.t('The member list could not be read.'),
      l10n.t('Reading it needs ZooKeeper 3.5 or later, and read access to /zookeeper/config.'),
    )
  );
}
