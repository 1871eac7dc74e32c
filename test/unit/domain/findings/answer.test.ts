import { expect, it } from 'vitest';
import { addSessionError } from '../../../../src/cli/health/sessionError';
import { ConnectError } from '../../../../src/cli/shared/errorText';
import { chooseNextStep, describeVerdict } from '../../../../src/domain/findings/answer';
import type { Report } from '../../../../src/domain/findings/finding';
import { mergeReports, reportGaps, verdictOf } from '../../../../src/domain/findings/report';
import { formatSummary } from '../../../../src/domain/findings/reportText';
import type {
  Failure,
  MemberSample,
} from '../../../../src/domain/health/monitoring/ensembleSample';
import { checkFolders } from '../../../../src/domain/health/rules/folderRules';
import { checkServers } from '../../../../src/domain/health/rules/serverRules';
import { loadIncident } from '../../../tools/recordings/recordedIncidents';
import { electing, notAsked } from '../health/monitoring/samples';
import {
  check,
  ZXID,
  down,
  failed,
  observe,
  only,
  all,
  silent,
  type Script,
} from '../health/rules/claims/ensembles';

const failing =
  (failure: Failure, advice?: string): Script =>
  (id) => ({
    member: { ...down(id).member, failure, reason: `s${id} fails.`, advice } as MemberSample,
  });
const READ_LOGS = { text: 'Read the logs.', command: '--read-logs' };
const shouldReadLogs = (report: Report): boolean => chooseNextStep(report, READ_LOGS) === READ_LOGS;
const oldEpoch = { sample: { zxid: 0n } };

it.each<[string, string, boolean, Script]>([
  ['ZooKeeper is working.', 'healthy', false, () => false],
  ['Nothing is listening at s1, s2, s3', 'error', false, failing('closedPort')],
  ['Clients get no answer from s1, s2, s3', 'error', true, failing('timeout')],
  ['health unknown. s1 fails.', 'unknown', false, failing('connectTimeout', 'Check your VPN.')],
  ['No answer from s2, but 2 of 3 voters are serving', 'warning', false, only(2, down(2))],
  [
    'Server 2 is behind, and serves old data',
    'warning',
    false,
    only(2, { ...oldEpoch, selfReport: failed(2) }),
  ],
  [
    'Server 3 is behind, and serves old data',
    'warning',
    false,
    (id) =>
      id === 1 ? { values: { synced_followers: 1 } } : id === 3 && { sample: { zxid: ZXID - 1n } },
  ],
  ['These servers are not one ensemble', 'error', false, only(2, oldEpoch)],
])('answers "%s" (%s; read the logs: %s)', (answer, verdict, needsLogs, script) => {
  const report = check(observe(script));
  expect([describeVerdict(report), verdictOf(report), shouldReadLogs(report)]).toEqual([
    answer,
    verdict,
    needsLogs,
  ]);
});

it.each<[string, Script, RegExp]>([
  ['hangs', only(2, { member: silent }), /suspended or stuck on server 2/],
  ['begins to hang', only(2, { member: silent }, 1), /suspended or stuck on server 2/],
  ['can’t join', only(2, { member: electing('s2') }), /^Compare .* from server 2/],
  ['finds no leader, like the others', (id) => ({ member: electing(`s${id}`) }), /^Compare /],
])('asks for the logs of a server that %s, and then has a step for it', (_, script, step) => {
  const report = check(observe(script));
  expect(shouldReadLogs(report)).toBe(true);
  expect(report.findings[0]?.remedy[0]?.asksForLog).toBe(true);
  expect(chooseNextStep(report)?.text).toMatch(step);
});

it.each<[string, Script]>([
  ['Start server 2', only(2, down(2))],
  ['start servers 2, 3', (id) => (id === 1 ? { member: electing('s1') } : down(id))],
])('leads with "%s" in the finding and in a terminal, and then offers the logs', (step, script) => {
  const report = check(observe(script));
  expect(chooseNextStep(report, READ_LOGS)).toBe(report.findings[0]?.remedy[0]);
  expect(formatSummary('zk', report, [], READ_LOGS)).toMatch(
    new RegExp(`Next: .*${step}[^]*- Read the logs.\\s+--read-logs`),
  );
});

it.each([
  [59, []],
  [60, ['Only the logs can show whether servers 1, 2, 3 rejected connections']],
])('admits what srvr can’t show about %i connections', (connections, titles) => {
  const samples = observe(all({ values: { num_alive_connections: connections } })).map((one) => ({
    ...one,
    members: one.members.map((member) => ({ ...member, source: 'srvr' })),
  }));
  const report = check(samples);
  expect([verdictOf(report), report.findings.map(({ title }) => title)]).toEqual([
    'healthy',
    titles,
  ]);
});

it('asks for the logs, and advises no setting, when synchronizing keeps failing', () => {
  const report = checkServers(loadIncident('sync-failing'));
  expect(shouldReadLogs(report)).toBe(true);
  expect(JSON.stringify(report.findings[0])).not.toContain('initLimit');
});

it('does not ask for the logs when the cause was measured', () => {
  expect(shouldReadLogs(checkServers(loadIncident('connection-hang-up')))).toBe(false);
});

it('leads from a lone server that isn’t serving to its peers, once its log has been read', () => {
  const samples = observe(() => false).map((one) => ({ ...one, members: [electing('s1')] }));
  expect(chooseNextStep(check(samples))?.text).toMatch(/^If the connect string lacks a member/);
});

const connectError = (kind: ConnectError['details']['kind'], reason: string, advice = 'Retry.') =>
  new ConnectError('cannotConnect', { kind, reason, advice });

it.each([
  ['hung', 'zk-TLS-1 is not responding.', true],
  ['speaksTls', 's1 expects encryption.', false],
] as const)(
  'judges silence by the failure’s kind, %s, and not its text',
  (kind, reason, isKept) => {
    const silence = check(observe(failing('timeout')));
    const { findings } = addSessionError(silence, connectError(kind, reason));
    expect(findings.some(({ isOutage }) => isOutage)).toBe(isKept);
  },
);

it('prefers what the handshake revealed to silence', () => {
  const silence = check(observe(failing('timeout')));
  const report = addSessionError(
    silence,
    connectError('speaksTls', 's1 seems to expect TLS.', 'Add --tls.'),
  );
  expect([describeVerdict(report), chooseNextStep(report, { text: 'Read the logs.' })]).toEqual([
    'health unknown. s1 seems to expect TLS.',
    { text: 'Add --tls.' },
  ]);
});

it('words a stall in the past if the servers have committed since', () => {
  const error = connectError('hung', 's1 is not responding.', 'Take a thread dump.');
  const report = addSessionError(check(observe(() => false)), error);
  expect(describeVerdict(report)).toBe(
    'running, but not fully checked. No session opened at first, so the znodes were not scanned.',
  );
  expect(JSON.stringify(report)).not.toContain('thread dump');
});

it('does not answer a check of the data folder by asking for one', () => {
  expect(JSON.stringify(checkFolders([], ['log.1']))).not.toContain('--data');
});

it('says only once that the connection limit was reached', () => {
  const report = checkServers(loadIncident('connection-hang-up'));
  const findings = report.findings.map((one) => ({
    ...one,
    rule: 'connection-limit',
    isOutage: false,
  }));
  const gapsAfter = (error: ConnectError) =>
    addSessionError({ findings, notChecked: [], passed: [] }, error).notChecked.length;
  const errors = [connectError('tooMany', 'Full.'), connectError('other', 'Not maxClientCnxns.')];
  expect(errors.map(gapsAfter)).toEqual([0, 1]);
});

it('does not pass a data folder that has lost its snapshots', () => {
  expect(describeVerdict(checkFolders([], [], true))).toMatch(/^There is no snapshot/);
});

it('does not count voters that were not queried as lost', () => {
  const script: Script = (id) => (id > 3 ? { member: notAsked(`s${id}`) } : id === 2 && down(2));
  const { findings } = check(observe(script, { members: 5 }));
  expect(findings.map(({ title }) => title)).toEqual(['Voters not serving: s2']);
});

it('does not say that servers are not serving if none responds', () => {
  const reasons = check(observe(down)).notChecked.map(({ reason }) => reason);
  expect(reasons).not.toContain('No server is serving clients.');
  expect(reasons).toContain('No server is responding.');
});

it('vouches for no application, and names those that were not checked', () => {
  const znodes = {
    ...reportGaps({ system: 'kafka', rule: 'no-controller', subject: 'Kafka', reason: 'KRaft.' }),
    passed: [{ system: 'hbase', rule: 'no-master' }],
    applications: ['Kafka', 'HBase'],
  };
  expect(describeVerdict(mergeReports(check(observe(() => false)), znodes))).toBe(
    'ZooKeeper is working. Not checked: Kafka.',
  );
  expect(describeVerdict(znodes)).toBe('The znodes show no problem. Not checked: Kafka.');
});
