import { describe, expect, it } from 'vitest';
import type { Report } from '../../../../../src/domain/findings/finding';
import { verdictOf } from '../../../../../src/domain/findings/report';
import { reportLogs } from '../../../../../src/domain/health/logs/logReport';
import type { MemberSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import { electing, failingWith } from '../monitoring/samples';
import { check, observe } from '../rules/claims/ensembles';
import { NOW, problems, recorded, run, scan, serverLog, start, times } from './logs';

const STOPPED = failingWith('s2', 'closedPort');
const ADMIN_PORT = 'WARN Problem starting AdminServer';
const DISK_FULL = '9 ERROR No space left on device';

/** Checks zk1 to zk3 with their logs, by ID. Without `second`, all of them serve. */
function explain(logs: Record<number, string[]>, second?: MemberSample): Report {
  const samples = observe((id) =>
    id === 2 && second ? { member: second } : { values: { synced_followers: second ? 1 : 2 } },
  ).map((sample) => ({
    ...sample,
    members: sample.members.map((one) => ({ ...one, address: `zk${one.id}:2181` })),
  }));
  const scanned = Object.entries(logs).map(([id, entries]) =>
    scan(serverLog(...entries).replaceAll('myid:1', `myid:${id}`), `${id}.log`),
  );
  return reportLogs(scanned, { report: check(samples), now: NOW, sample: samples.at(-1) });
}

const outageOf = ({ findings }: Report) => findings.find(({ isOutage }) => isOutage);

describe('a server that is out', () => {
  it('is named with its cause, whose steps replace the generic ones', () => {
    const report = explain({ 1: run(60), 2: [...run(60), DISK_FULL] }, STOPPED);
    expect(report.findings).toMatchObject([
      { title: 'zk2 is out: the disk is full', quotes: [{ file: '2.log', line: 3 }] },
    ]);
    const steps = outageOf(report)
      ?.remedy.map(({ text }) => text)
      .join('\n');
    expect(steps).toMatch(/^Enlarge the disk/);
    expect(steps).not.toMatch(/Start server|Read the log/);
  });

  it.each([`9 ${ADMIN_PORT}`, DISK_FULL])('is not explained by another server’s “%s”', (entry) => {
    const outage = outageOf(explain({ 1: [...run(60), entry] }, STOPPED));
    expect([outage?.title, outage?.quotes]).toEqual([
      'zk2 is out: 2 of 3 voters remain',
      undefined,
    ]);
  });

  it.each([
    [2, 1],
    [3, 0],
  ])('takes a peer’s line about server %i as %i quotes', (id, count) => {
    const lines = times(
      8,
      `1 WARN Cannot open channel to ${id} at election address /10.0.0.9:3888`,
    );
    expect(
      outageOf(explain({ 1: [...run(60), ...lines] }, electing('s2')))?.quotes ?? [],
    ).toHaveLength(count);
  });

  it.each([
    ['routine work', [...run(60), '9 INFO Snapshotting']],
    ['a peer’s departure', [...run(60), '9 WARN ******* GOODBYE /10.0.0.2:1']],
    ['a warning at its start', [start(60), `60 ${ADMIN_PORT}`, ...run(50).slice(1)]],
    ['an error that it outlived', [start(60), '55 ERROR Something new', ...run(50).slice(1)]],
  ])('was stopped from outside if its log shows only %s', (_, entries) => {
    const report = explain({ 2: entries }, STOPPED);
    expect(problems(report)).toEqual(['warning quorum-at-risk']);
    expect(outageOf(report)?.title).toMatch(
      /^zk2 seems to have been stopped from outside; its log ends at .*11:06/,
    );
    expect(outageOf(report)?.remedy.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^Start server 2/),
      expect.stringContaining('dmesg'),
    ]);
  });

  it.each([1, 12])('is not frozen by %i failed handshakes', (count) => {
    const entries = [...run(60), ...times(count, '9 ERROR NotSslRecordException')];
    const report = explain({ 2: entries }, failingWith('s2', 'timeout'));
    expect(outageOf(report)?.title).toBe('zk2 is out: 2 of 3 voters remain');
  });

  it('shows its last error if no message matches', () => {
    expect(outageOf(explain({ 2: [...run(60), '9 ERROR Something new'] }, STOPPED))).toMatchObject({
      title: 'zk2 is out: 2 of 3 voters remain',
      quotes: [{ text: 'Something new' }],
    });
  });
});

it.each([
  ['info admin-port', 'healthy', `9 ${ADMIN_PORT}`],
  ['error digest-mismatch', 'error', '9000 ERROR Digests are not matching'],
  ['warning disk-failing', 'warning', '9000 ERROR Input/output error'],
  ['error certificate-expired', 'error', '9000 ERROR CertificateExpiredException'],
  ['error kerberos', 'error', '9000 ERROR GSS initiate failed'],
])('reports "%s" (%s) of a serving server until it restarts', (expected, verdict, entry) => {
  const entries = [...run(10_000), entry];
  const report = explain({ 2: entries });
  expect(report.findings.map(({ severity, rule }) => `${severity} ${rule}`)).toEqual([expected]);
  expect(verdictOf(report)).toBe(verdict);
  expect(explain({ 2: [...entries, ...run(5)] }).findings).toEqual([]);
});

describe('a new session in a client’s log', () => {
  const retry = (error: string) =>
    reportLogs([
      scan(
        times(
          3,
          `2026-12-26 11:06:10,000 ERROR ${error}\n2026-12-26 11:06:11,000 INFO org.apache.zookeeper.ClientCnxn: Session establishment complete on server zk1:2181`,
        ).join('\n'),
      ),
    ]).findings;

  it('clears a connection error', () => {
    expect(retry('KeeperErrorCode = ConnectionLoss for /a')).toMatchObject([{ rule: 'no-error' }]);
  });

  it('leaves any other error, with its count and time', () => {
    const [finding] = retry(
      'org.apache.hadoop.ha.NodeFencer: Unable to fence service by any configured method.',
    );
    expect(finding?.evidence).toMatch(/3 times.*11:06:10/);
    expect(finding?.quotes?.[0]?.text).toContain('Unable to fence');
  });
});

it('shows how the journal of a forking unit ends', () => {
  const report = reportLogs([scan(recorded('forking-unit'))]);
  expect(verdictOf(report)).toBe('unknown');
  expect(report.notChecked[0]?.reason).toMatch(/It ends with: .*status=2\/INVALIDARGUMENT/);
});

describe('a ZooKeeper 3.4 follower, which doesn’t log that it serves', () => {
  const REFUSED = '5 WARN Unexpected exception, tries=0, connecting to /10.0.0.3:2888';
  const NO_PEER = '5 WARN Cannot open channel to 3 at election address /10.0.0.3:3888';
  const SNAPSHOT = '4 INFO Getting a snapshot from leader 0x100000000';
  const rulesOf = (...entries: string[]): string[] =>
    reportLogs([scan(serverLog(start(6), ...entries))]).findings.map(({ rule }) => rule);

  it.each([
    '4 INFO Getting a diff from the leader 0x0',
    SNAPSHOT,
    '4 WARN Truncating log to get in sync with the leader 0x100000002',
  ])('has reached the leader once it logs “%s”', (sync) => {
    expect(rulesOf(NO_PEER, REFUSED, sync)).toEqual(['no-error']);
    expect(explain({ 2: [start(6), REFUSED, sync] }).findings).toEqual([]);
    expect(rulesOf(sync, REFUSED)).toEqual(['quorum-port']);
  });

  it.each([
    ['5 INFO Notification time out: 800', 'quorum-lost'],
    ['5 WARN Exception when following the leader\njava.io.EOFException', 'peer-lost'],
  ])('has ended an election once it reaches the leader, with no client: %j', (election, rule) => {
    expect(rulesOf(election)).toEqual([rule]);
    expect(rulesOf(election, SNAPSHOT)).toEqual(['no-error']);
  });

  it('is not serving if it refuses a client during its sync', () => {
    const refusal = '3 WARN Exception causing close of session 0x0: ZooKeeperServer not running';
    expect(rulesOf(SNAPSHOT, refusal)).toEqual(['quorum-lost']);
  });

  it('has not recovered from a failed sync by starting another', () => {
    const timeout = '5 WARN Read timed out\n\tat Learner.syncWithLeader(Learner.java:1)';
    expect(rulesOf(timeout, SNAPSHOT)).toEqual(['sync-failing']);
  });
});

describe('a follower that refuses a client after its sync', () => {
  const SYNCED = [start(70), '60 INFO Learner received UPTODATE message'];
  const refusal = (ago: number): string =>
    `${ago} WARN Exception causing close of session 0x0: ZooKeeperServer not running`;

  it.each([
    ['is only starting if it does so at once', times(9, refusal(60)), []],
    ['is not serving if it keeps doing so', [refusal(60), refusal(40)], ['warning quorum-lost']],
    [
      'is not serving if an election came between',
      ['60 INFO New election. My id = 1', refusal(60)],
      ['warning quorum-lost'],
    ],
  ])('%s', (_, entries, expected) => {
    expect(problems(reportLogs([scan(serverLog(...SYNCED, ...entries))]))).toEqual(expected);
  });
});

const alone = (...entries: string[]): Report => reportLogs([scan(serverLog(...entries))]);

it.each([
  ['WARN Either no config or no quorum defined in config, running in standalone mode', false],
  ['INFO Starting quorum peer', true],
])('offers the leader’s data only to a member of an ensemble: %s', (line, isOffered) => {
  const [finding] = alone(start(60), `59 ${line}`, '58 ERROR CRC check failed').findings;
  expect(finding?.remedy.some(({ text }) => text.includes('leader’s data'))).toBe(isOffered);
});

describe('a line that the server outlived', () => {
  const NO_ACL = '30 ERROR ERROR: ACL not available for long 7';
  const EXIT =
    '9 ERROR Unexpected exception, exiting abnormally\njava.lang.IllegalStateException: New';

  it.each([
    [
      '30 WARN Cannot send TRUNC to peer sid: 3 peer zxid is from different epoch',
      '30 ERROR Unhandled scenario for peer sid: 3 fall back to use snapshot',
    ],
    ['30 WARN SSL is unsupported in NIOServerCnxn'],
    [NO_ACL, '9 INFO Committing global session 0x1'],
  ])('is not why it is down: %s', (...lines) => {
    const entries = [...run(60), ...lines];
    expect(alone(...entries).findings).toMatchObject([{ rule: 'no-error' }]);
    expect(outageOf(explain({ 2: entries }, STOPPED))?.remedy[0]?.text).toMatch(/^Start server 2/);
  });

  it.each([
    [300, false],
    [20, true],
  ])('explains a frozen server only if it is recent: %i seconds ago', (ago, isQuoted) => {
    const symptom = `${ago} ERROR Closing connection to peer due to transaction timeout`;
    const entries = [...run(600), symptom, '9 INFO Committing global session 0x1'];
    const outage = outageOf(explain({ 2: entries }, failingWith('s2', 'timeout')));
    expect(outage?.evidence.includes('From the log')).toBe(isQuoted);
  });

  it('is fatal if other threads went on only for a moment', () => {
    const entries = [...run(60), NO_ACL, '29 INFO Expiring session 0x1'];
    expect(outageOf(explain({ 2: entries }, STOPPED))?.title).toContain('can’t load its data');
  });

  it.each([
    ['This should only be allowed during upgrading.', []],
    ['Something is broken!', ['error snapshot-missing']],
  ])('tells a missing snapshot’s outcome from “%s”', (ending, expected) => {
    const line = `9 WARN No snapshot found, but there are log entries. ${ending}`;
    expect(problems(alone(start(10), line))).toEqual(expected);
  });

  it.each([
    [...run(60), '30 ERROR Digests are not matching'],
    [start(60), '55 ERROR Java heap space', ...run(50).slice(1)],
    [start(60), '55 ERROR No space left on device', ...run(50).slice(1)],
  ])('yields to the line on which it exited (%#)', (...before) => {
    for (const { findings } of [
      alone(...before, EXIT),
      explain({ 2: [...before, EXIT] }, STOPPED),
    ]) {
      expect(findings[0]?.quotes?.at(-1)?.text).toContain('IllegalStateException: New');
    }
  });

  it('yields to the gap in a real server’s transaction logs', () => {
    const [first] = reportLogs([scan(recorded('missing-log'))]).findings;
    expect(first?.rule).toBe('data-damaged');
    expect(first?.quotes?.[0]?.text).toContain('cached out of order');
  });
});

it.each([
  'Cannot open channel to 3 at election address zk3/10.77.0.3:3888',
  'Failed connect to /10.77.0.3:2888',
  'Timeout while waiting for epoch from quorum',
])('keeps the advice for “%s” if a connection shows that the server runs', (line) => {
  const entries = [start(60), `1 WARN ${line}`];
  const [own] = alone(...entries).findings;
  const outage = outageOf(explain({ 2: entries }, electing('s2')));
  expect([outage?.cause, outage?.remedy[0]]).toEqual([own?.cause, own?.remedy[0]]);
});

it('keeps a log’s advice if all servers run, but have no leader', () => {
  const samples = observe((id) => ({ member: electing(`s${id}`) }));
  const log = scan(serverLog(start(60), '1 WARN Cannot open channel to 3 at election address'));
  const live = { report: check(samples), now: NOW, sample: samples.at(-1) };
  const outage = outageOf(reportLogs([log], live));
  expect(outage?.cause).toContain('loopback');
  expect(outage?.remedy[0]?.text).toContain('quorumListenOnAllIPs=true');
});

describe('a server that starts again after a failed start', () => {
  it('keeps its cause wherever a real log of the next start is cut', () => {
    const lines = recorded('epoch-restarts').trimEnd().split('\n');
    const samples = observe((id) =>
      id === 2 ? { member: STOPPED } : { values: { synced_followers: 1 } },
    );
    const report = check(samples);
    const firstExit = lines.findIndex((line) => line.includes('Exiting JVM'));
    for (let end = firstExit + 1; end <= lines.length; end++) {
      const log = scan(lines.slice(0, end).join('\n'), 'server (2)');
      const live = { report, now: log.programs[0]?.endAt ?? 0, sample: samples.at(-1) };
      // This entry names the epoch only in the exception on its next line.
      const cause = lines[end - 1]?.endsWith('database on disk') ? /load its data/ : /epoch/i;
      expect(outageOf(reportLogs([log], live))?.title, `line ${end}`).toMatch(cause);
      expect(reportLogs([log]).findings[0]?.title, `line ${end}`).toMatch(cause);
    }
  });

  it.each(['199 INFO New election. My id = 2', '9 INFO Reading snapshot'])(
    'is past that cause once it logs “%s”',
    (entry) => {
      const entries = [start(210), '209 ERROR myid file is missing', start(200), entry];
      expect(outageOf(explain({ 2: entries }, STOPPED))?.title).toContain('from outside');
    },
  );
});

it('quotes a follower’s failure to register, rather than its reply to a probe', () => {
  const entries = [
    start(60),
    '2 WARN Exception when following the leader\njava.io.EOFException\n\tat Learner.registerWithLeader(Learner.java:1)',
    '1 WARN ZooKeeperServer not running',
  ];
  const outage = outageOf(explain({ 2: entries }, electing('s2')));
  expect(outage?.quotes?.[0]?.text).toContain('following the leader');
  expect(outage?.remedy[0]?.text).toContain('server.N');
});

describe('a fault that any program can have', () => {
  const SESSION = 'INFO Session establishment complete on server zk1/10.0.0.1:2181';
  const kafkaLog = (...entries: string[]): string =>
    entries.map((entry) => `[2026-12-26 11:06:50,000] ${entry} (kafka.log.Log)`).join('\n');

  describe.each([
    ['disk-full', 'java.io.IOException: No space left on device'],
    ['disk-failing', 'java.io.IOException: Input/output error'],
    ['heap-full', 'java.lang.OutOfMemoryError: Java heap space'],
    ['folder-access', 'java.nio.file.AccessDeniedException: /var/lib/kafka'],
    ['port-in-use', 'java.net.BindException: Address already in use'],
    ['data-damaged', 'CRC check failed'],
  ])('%s', (rule, error) => {
    const clientLogs = [kafkaLog(SESSION, `ERROR ${error}`), kafkaLog(`ERROR ${error}`)];

    it.each(clientLogs)('gets no server’s remedy in another program’s log (%#)', (text) => {
      expect(reportLogs([scan(text)]).findings).toMatchObject([
        {
          rule,
          cause: 'Nothing shows that a ZooKeeper server wrote this log.',
          remedy: [{ text: expect.stringMatching(/^Look for the fault in the program/) as string }],
          quotes: [{ text: expect.stringContaining(error) as string }],
        },
      ]);
    });

    it.each(clientLogs)('does not explain from such a log why a server is out (%#)', (text) => {
      const samples = observe((id) => id === 2 && { member: STOPPED });
      const live = { report: check(samples), now: NOW, sample: samples.at(-1) };
      const { title, quotes } = outageOf(reportLogs([scan(text)], live)) ?? {};
      expect([title, quotes]).toEqual([outageOf(live.report)?.title, undefined]);
    });

    it('keeps a server’s remedy apart from the same fault in another log', () => {
      const logs = [scan(kafkaLog(`ERROR ${error}`), 'kafka'), scan(serverLog(`9 ERROR ${error}`))];
      const files = reportLogs(logs).findings.map(({ quotes = [] }) => quotes[0]?.file);
      expect(files.sort()).toEqual(['kafka', 'zk.log']);
    });
  });

  it.each([
    '/docker-entrypoint.sh: line 15: /conf/zoo.cfg: Permission denied',
    'java.io.FileNotFoundException: /data/version-2/log.1 (No space left on device)',
    'ERROR Unable to load database on disk\njava.io.IOException: CRC check failed',
  ])('is a server’s in the excerpt “%s”', (text) => {
    expect(reportLogs([scan(text)]).findings[0]?.cause).not.toContain('Nothing shows');
  });

  it('does not take Kafka’s ConfigException for a fault in zoo.cfg', () => {
    const text = `${kafkaLog('ERROR Exiting Kafka')}\norg.apache.kafka.common.config.ConfigException: Missing zookeeper.connect`;
    expect(problems(reportLogs([scan(text)]))).toEqual(['warning unrecognized-errors']);
  });
});

it.each([
  [1, 9, []],
  [12, 2_000_000, []],
  [12, 9, ['error certificate-untrusted']],
])('finds in %i failed handshakes %i seconds ago: %j', (count, ago, expected) => {
  const failures = times(
    count,
    `${ago} WARN SSLHandshakeException: Empty client certificate chain`,
  );
  const entries = [...run(3_000_000), ...failures, '5 INFO Committing global session 0x1'];
  expect(problems(explain({ 2: entries }))).toEqual(expected);
  expect(problems(alone(...entries))).toEqual(expected);
});

describe('a host name that doesn’t resolve', () => {
  const unresolved = (id: number): string =>
    `1 WARN Cannot open channel to ${id} at election address zoo${id}:3888\njava.net.UnknownHostException: zoo${id}`;

  /** Checks three containers without a quorum, which tell no IDs, with the first one's log. */
  function checkContainers(...members: MemberSample[]): Report {
    const anonymous = members.map((member) => ({ ...member, id: undefined }));
    const samples = [20, 10, 0].map((ago) => ({ at: NOW - 1_000 * ago, members: anonymous }));
    const log = scan(serverLog(...run(600), '9 INFO New election. My id = 1', unresolved(2)));
    return reportLogs([log], { report: check(samples), now: NOW, sample: samples.at(-1) });
  }

  it.each([
    ['zoo1:2181', 'zoo2:2181', 'zoo3:2181'],
    ['localhost:2181', 'localhost:2182', 'localhost:2183'],
  ])('is only a symptom of stopped containers, seen from %s', (running, ...stopped) => {
    const others = stopped.map((address) => failingWith(address, 'closedPort'));
    const report = checkContainers(electing(running), ...others);
    expect(problems(report)).toEqual(['error quorum-lost']);
    expect(JSON.stringify(report)).not.toMatch(/Kubernetes|publishNotReadyAddresses/);
  });

  it('is not why the one server that it names is down', () => {
    const report = explain({ 1: [...run(60), unresolved(2)] }, STOPPED);
    expect(report.findings.map(({ remedy }) => remedy[0]?.text)).toEqual([
      expect.stringMatching(/^Start server 2/),
    ]);
    expect(JSON.stringify(report)).not.toMatch(/Kubernetes|publishNotReadyAddresses/);
  });

  it('is the cause if its server runs', () => {
    const stopped = failingWith('zoo3:2181', 'closedPort');
    const report = checkContainers(electing('zoo1:2181'), electing('zoo2:2181'), stopped);
    expect(JSON.stringify(report)).toContain('publishNotReadyAddresses');
  });
});
