import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { CLAIM_MS, SLOW_COMMIT } from '../../../domain/findings/thresholds';
import { highestZxid, zxidOf } from '../../../domain/health/monitoring/disagreements';
import { modelEnsemble } from '../../../domain/health/monitoring/ensembleModel';
import {
  type EnsembleSample,
  type MemberSample,
  memberAt,
  roleOf,
  sampleOf,
} from '../../../domain/health/monitoring/ensembleSample';
import { latestEpoch } from '../../../domain/health/monitoring/ensembleWindow';
import {
  type SelfReport,
  creatorOf,
  hasSlowCommits,
  haveSameCreator,
  keyOfList,
  type OpenedSelfReport,
} from '../../../domain/health/monitoring/selfReport';
import { displayName } from '../../../domain/znodes/displayName';
import { ROOT } from '../../../domain/znodes/path';
import {
  type DynamicConfig,
  type KnownServer,
  parseDynamicConfig,
} from '../../../zk/admin/dynamicConfig';
import type { ZkClient } from '../../../zk/api/client';
import { ZkError } from '../../../zk/api/errors';
import type { AdminAccess } from './adminAccess';
import { readConf } from './conf';
import { explainSessionError } from './failure';
import type { ReadOptions } from './readServer';

/** A server's member list, with its addresses. */
export interface ReportedList {
  readonly list: DynamicConfig | undefined;
  /** The `keyOfList` of `/zookeeper/config`, if that is outdated and `list` is from `conf`. */
  readonly outdatedKey?: string;
}

export type FullSelfReport =
  | Exclude<SelfReport, OpenedSelfReport>
  | (OpenedSelfReport & ReportedList);

/** An address to open sessions on. It takes several to notice a load balancer. */
export interface SelfReportTarget {
  readonly address: string;
  readonly sessions: number;
  /** Whether to time commits, which takes seconds if they are slow. */
  readonly isTimed?: boolean;
  readonly createClient: () => ZkClient;
  /** Whether that client lacks passwords that the connection has. */
  readonly isWithheld: boolean;
}

/** What it takes to send commands to the servers. */
interface ServerAccess {
  readonly servers: readonly KnownServer[];
  readonly admin: AdminAccess;
  readonly readOptions: ReadOptions;
}

/** `unsettled` adds the servers that have not given us a session, however recently we tried. */
export type SelfReportScope = 'due' | 'unsettled' | 'all';

const TIMEOUT_MS = 5_000;
/** A self-report is renewed after this long, or once its server may have changed. */
const RENEW_MS = 10 * 60_000;
/** The least time between two visits, and between two visits that fail. */
const PAUSE_MS = { first: 10_000, failing: 30_000 };
/** How often one server has to show that the ensemble still commits, and how fast. */
const WITNESS_MS = (2 * CLAIM_MS) / 3;
/** A throttled server runs in bursts, so a commit right after a reply would always look fast. */
const COMMIT_GAP_MS = 100;
const CHECK = { type: 'check', path: ROOT, version: -1 } as const;

/**
 * Chooses the addresses to visit: those that serve clients in a sample, and so have passed the check
 * for trusted hosts, and those in the connect string that stand for a member at another address.
 */
export function chooseTargets(
  sample: EnsembleSample,
  members: {
    readonly connectStringServers: readonly { address: string }[];
    isListed(address: string): boolean;
  },
  createClient: (address: string, withPasswords: boolean) => ZkClient,
  hasPasswords: boolean,
): SelfReportTarget[] {
  const named = members.connectStringServers.map(({ address }) => address);
  const { voters, observers } = modelEnsemble(sample);
  const addresses = new Set([...named, ...sample.members.map(({ address }) => address)]);
  return [...addresses].flatMap((address) => {
    const member = memberAt(sample, address);
    if (member && zxidOf(member) === undefined) return [];
    const isNamed = named.includes(address);
    const mayBeShared = isNamed && !members.isListed(address);
    const sessions = mayBeShared ? (named.length < voters + observers ? 3 : 2) : 1;
    const isWithheld = hasPasswords && !isNamed;
    return [
      {
        address,
        sessions,
        isWithheld,
        isTimed: true,
        createClient: () => createClient(address, isNamed),
      },
    ];
  });
}

/** Gets each server's self-report through short sessions, and keeps those sessions rare. */
export class SelfReports {
  private readonly selfReports = new Map<string, FullSelfReport>();
  private readonly visits = new Map<string, { at: number; failures: number }>();
  private readonly shared = new Set<string>();
  private previous: EnsembleSample | undefined;
  private activeAt = -Infinity;

  constructor(
    private readonly now: () => number,
    private readonly access: () => ServerAccess,
  ) {}

  get(address: string): FullSelfReport | undefined {
    const selfReport = this.selfReports.get(address);
    return selfReport && this.now() - selfReport.at < RENEW_MS + CLAIM_MS ? selfReport : undefined;
  }

  /** Whether the address has led to more than one server. */
  isShared(address: string): boolean {
    return this.shared.has(address);
  }

  forget(): void {
    this.selfReports.clear();
  }

  /** Drops the self-reports of servers that have restarted or seen an election since the last sample. */
  follow(sample: EnsembleSample): void {
    const { previous } = this;
    this.previous = sample;
    if (!previous) return;
    if (highestZxid(sample.members) > highestZxid(previous.members)) this.activeAt = sample.at;
    if ((latestEpoch(sample) ?? 0) > (latestEpoch(previous) ?? Infinity)) this.forget();
    for (const member of sample.members) {
      const before = memberAt(previous, member.address);
      if (before && !this.isShared(member.address) && hasChanged(before, member))
        this.selfReports.delete(member.address);
    }
  }

  /**
   * Visits the targets that are due. Never rejects.
   * @returns whether any was visited
   */
  async refresh(
    targets: readonly SelfReportTarget[],
    scope: SelfReportScope,
    signal: AbortSignal,
  ): Promise<boolean> {
    const now = this.now();
    const isIdle = now - this.activeAt > WITNESS_MS;
    const isUnsettled = ({ address }: SelfReportTarget): boolean =>
      this.get(address)?.kind !== 'opened';
    // If one server can't commit, the others must show whether the ensemble can.
    const lastTimeout = Math.max(
      ...targets
        .map(({ address }) => this.get(address))
        .map((one) => (one?.kind === 'failed' && one.timeouts > 0 ? one.at : -Infinity)),
    );
    const witness = targets.find((target) => !isUnsettled(target));
    const isSlow = targets.some(({ address }) => hasSlowCommits(this.get(address)));
    const due = targets.filter((target) => {
      if (scope === 'all' || (scope === 'unsettled' && isUnsettled(target))) return true;
      const { at = -Infinity, failures = 0 } = this.visits.get(target.address) ?? {};
      if (now - at < (failures > 1 ? PAUSE_MS.failing : PAUSE_MS.first)) return false;
      const isNeeded =
        ((isSlow || target === witness) && now - at > WITNESS_MS) || (isIdle && at < lastTimeout);
      return isUnsettled(target) || now - at > RENEW_MS || isNeeded;
    });
    await Promise.all(due.map((target) => this.visit(target, signal)));
    return due.length > 0;
  }

  private async visit(target: SelfReportTarget, signal: AbortSignal): Promise<void> {
    const { address } = target;
    const before = this.selfReports.get(address);
    let selfReport = await this.correctList(
      address,
      await readSelfReport(target, this.now, signal),
    );
    let isShared = false;
    for (let count = 1; count < target.sessions && selfReport.kind === 'opened'; count++) {
      const next = await readSelfReport({ ...target, isTimed: false }, this.now, signal);
      if (next.kind !== 'opened') break;
      isShared ||= !haveSameCreator(selfReport, next);
      // A stranger behind a load balancer must not be forgotten in favor of a member.
      if (differsFromOthers(next, this.selfReports.values())) selfReport = next;
    }
    // Only a restart between the sessions makes one standalone server look like two.
    if (isShared) this.shared.add(address);
    else if (selfReport.kind === 'opened' && selfReport.list?.members.length === 0)
      this.shared.delete(address);
    if (selfReport.kind === 'failed' && selfReport.timeouts > 0 && before?.kind === 'failed')
      selfReport = { ...selfReport, timeouts: before.timeouts + 1 };
    const failures =
      selfReport.kind === 'failed' ? (this.visits.get(address)?.failures ?? 0) + 1 : 0;
    this.visits.set(address, { at: this.now(), failures });
    this.selfReports.set(address, { ...selfReport, isWithheld: target.isWithheld });
    if (selfReport.kind === 'opened' && selfReport.hasCommitted) this.activeAt = selfReport.at;
  }

  /**
   * A server that leads right after its start, as after an outage, has its snapshot's old list in
   * `/zookeeper/config` until it has been a follower. Its `conf` has the list that it runs with.
   */
  private async correctList(address: string, selfReport: FullSelfReport): Promise<FullSelfReport> {
    if (selfReport.kind !== 'opened' || !selfReport.list) return selfReport;
    const outdatedKey = keyOfList(selfReport.list);
    const before = this.selfReports.get(address);
    // One lost reply must not bring the old list back.
    const isKnown = before?.kind === 'opened' && before.outdatedKey === outdatedKey;
    if (isKnown && haveSameCreator(before, selfReport))
      return { ...selfReport, list: before.list, outdatedKey };
    const { servers, admin, readOptions } = this.access();
    const server = servers.find((one) => one.address === address);
    const member = memberAt(this.previous, address);
    if (!server || !member || roleOf(member) !== 'leader') return selfReport;
    const conf = await readConf(server, admin, readOptions).catch(() => undefined);
    // Behind a load balancer, another server may have answered.
    if (
      conf?.kind !== 'known' ||
      Number(conf.value.get('serverId')) % 256 !== creatorOf(selfReport)
    )
      return selfReport;
    const list = parseDynamicConfig([...conf.value].map((entry) => entry.join('=')).join('\n'));
    const isSame = list.members.length === 0 || keyOfList(list) === outdatedKey;
    return isSame ? selfReport : { ...selfReport, list, outdatedKey };
  }
}

const differsFromOthers = ({ list }: OpenedSelfReport, others: Iterable<SelfReport>): boolean =>
  list !== undefined &&
  [...others].some(
    (one) => one.kind === 'opened' && one.list && keyOfList(one.list) !== keyOfList(list),
  );

function hasChanged(before: MemberSample, after: MemberSample): boolean {
  const [was, is] = [before, after].map((member) => sampleOf(member)?.totals.packetsReceived ?? 0);
  return roleOf(before) !== roleOf(after) || zxidOf(after) === undefined || (is ?? 0) < (was ?? 0);
}

/** Opens a session, reads the member list, and commits a transaction that changes nothing. */
async function readSelfReport(
  { address, createClient, isTimed = false }: SelfReportTarget,
  now: () => number,
  stop: AbortSignal,
): Promise<FullSelfReport> {
  const at = now();
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const options = { signal: AbortSignal.any([stop, timeout]) };
  let client: ZkClient | undefined;
  try {
    client = createClient();
    await client.connect(options);
    const { state } = client;
    if (state.kind !== 'connected') throw new ZkError('ConnectionLoss', state.kind);
    const config = await client.getConfig(options).catch(orRefusal);
    const list =
      config instanceof ZkError
        ? undefined
        : parseDynamicConfig(new TextDecoder().decode(config.data));
    const selfReport = { kind: 'opened', at, sessionId: state.sessionId, list } as const;
    // A standalone server has no local sessions, so opening ours was already a commit.
    const result =
      list?.members.length === 0 ? [] : await client.transaction([CHECK], options).catch(orRefusal);
    // A transaction that an ACL denies is committed too, as an error.
    const hasCommitted = Array.isArray(result) || result.code === 'NoAuth';
    const commitMs = isTimed && hasCommitted ? await timeCommits(client, stop) : undefined;
    return { ...selfReport, hasCommitted, commitMs };
  } catch (error) {
    const state = client?.state;
    const isSilent = state && 'failure' in state && ['silent', 'hung'].includes(state.failure.kind);
    const isLate = timeout.aborted || isSilent === true || ZkError.is(error, 'OperationTimeout');
    if (isLate) {
      const reason = l10n.t('A session on {0} timed out.', displayName(address));
      return { kind: 'failed', at, reason, timeouts: 1 };
    }
    const explanation = explainSessionError(address, error, state);
    const isRejected = state?.kind === 'authFailed';
    return { kind: 'failed', at, ...explanation, isRejected, timeouts: 0 };
  } finally {
    await client?.close();
  }
}

/**
 * Times commits until one is fast, or they have stayed slow. Returns the fastest, minus the fastest
 * read, which is our own round trip. Undefined if the session fails first.
 */
async function timeCommits(client: ZkClient, stop: AbortSignal): Promise<number | undefined> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(SLOW_COMMIT.forMs + 2 * TIMEOUT_MS)]);
  const time = async (request: () => Promise<unknown>): Promise<number> => {
    const start = performance.now();
    await request().catch(orRefusal);
    return performance.now() - start;
  };
  const end = performance.now() + SLOW_COMMIT.forMs;
  let [commitMs, readMs] = [Infinity, Infinity];
  try {
    do {
      await sleep(COMMIT_GAP_MS, undefined, { signal });
      commitMs = Math.min(commitMs, await time(() => client.transaction([CHECK], { signal })));
      readMs = Math.min(readMs, await time(() => client.exists(ROOT, { signal })));
    } while (commitMs - readMs > SLOW_COMMIT.ms && performance.now() < end);
    return Math.max(0, commitMs - readMs);
  } catch {
    return undefined;
  }
}

/** Returns an error that is the server's answer, and throws any other. */
function orRefusal(error: unknown): ZkError {
  if (
    ZkError.is(error, 'NoAuth') ||
    ZkError.is(error, 'NoNode') ||
    ZkError.is(error, 'Unimplemented')
  )
    return error;
  throw error;
}
