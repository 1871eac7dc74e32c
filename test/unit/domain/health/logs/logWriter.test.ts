import { expect, it } from 'vitest';
import { reportLogs } from '../../../../../src/domain/health/logs/logReport';
import { findWriter } from '../../../../../src/domain/health/logs/logWriter';
import type { EnsembleSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import { checkServers } from '../../../../../src/domain/health/rules/serverRules';
import { answered, electing, ensembleAt, failingWith } from '../monitoring/samples';
import { NOW, problems, run, scan, serverLog, start } from './logs';

const DAMAGED = [
  start(60),
  '9 ERROR Unable to load database\njava.io.IOException: CRC check failed',
];

const logOf = (myid: number | '', ...entries: string[]): string =>
  serverLog(...entries).replaceAll('[myid:1]', `[myid:${myid}]`);

const containerLog = (name: string, myid: number | '', entries = run(60)): string =>
  logOf(myid, ...entries).replace(/^/gm, `${name}  | `);

/** Three servers, each with its ID as its port. */
const published = (hosts: readonly string[] = []): EnsembleSample => ({
  ...ensembleAt(NOW, ...[1, 2, 3].map((id) => answered(`localhost:${id}`, 'follower'))),
  list: {
    members: hosts.map((host, at) => ({ id: at + 1, isVoter: true, host })),
    votes: undefined,
  },
});

function writersOf(logs: readonly string[], sample: EnsembleSample, file = 'log') {
  const { programs } = scan(logs.join('\n'), file);
  return programs.map((program) => findWriter(program, programs, sample)?.id);
}

it('knows a container by its name, even if it has the wrong ID', () => {
  const logs = [containerLog('zoo3-1', 2), containerLog('zoo2-1', 2), containerLog('zoo1-1', '')];
  expect(writersOf(logs, published(['zoo1', 'zoo2', 'zoo3']))).toEqual([3, 2, 1]);
});

it('otherwise goes by an ID that only one container has', () => {
  const logs = [containerLog('a-1', 2), containerLog('b-1', 2), containerLog('zk.1.x@node', 3)];
  expect(writersOf(logs, published())).toEqual([undefined, undefined, 3]);
});

it.each(['Address already in use', 'Cannot assign requested address'])(
  'does not go by the ID of a server that fails with “%s” while another has that ID',
  (error) => {
    const failure = `9 ERROR Exception while listening\njava.net.BindException: ${error}`;
    const members = [answered('s1', 'follower'), failingWith('s2', 'closedPort')];
    const sample = ensembleAt(NOW, ...members, answered('s3', 'leader'));
    expect(writersOf([logOf(1, start(60), failure)], sample)).toEqual([undefined]);
    expect(writersOf([logOf(2, start(60), failure)], sample)).toEqual([2]);
    expect(writersOf([logOf(1, start(60), failure, ...run(5))], sample)).toEqual([1]);
  },
);

it('leaves out another ensemble of the same project', () => {
  const logs = [containerLog('other-1', 1), containerLog('zoo1-1', 1)];
  expect(writersOf(logs, published(['zoo1', 'zoo2', 'zoo3']))).toEqual([undefined, 1]);
});

it('takes neither the file’s name nor the only known server for the writer of a combined log', () => {
  const logs = [containerLog('a-1', ''), containerLog('b-1', 2)];
  const three = ensembleAt(NOW, ...['w:1', 'x:2', 'y:3'].map((name) => answered(name, 'follower')));
  expect(writersOf(logs, three, 'w.log')).toEqual([undefined, 2]);
  expect(writersOf(logs, ensembleAt(NOW, electing('s:1')))).toEqual([undefined, undefined]);
});

it('names no writer for the lines of several servers without prefixes', () => {
  const [, ready = ''] = run(60);
  const logs = [logOf(1, ...run(60)), logOf(2, ready)];
  expect(writersOf(logs, published())).toEqual([undefined]);
});

it('leads with the error that keeps the running servers from a quorum', () => {
  const members = [electing('s1'), electing('s2'), failingWith('s3', 'closedPort')];
  const samples = [20, 10, 0].map((ago) => ensembleAt(NOW - 1000 * ago, ...members));
  const report = checkServers({ samples, details: new Map() });
  const logs = [1, 2, 3].map((id) => scan(logOf(id, ...(id === 3 ? run(600) : DAMAGED)), `s${id}`));
  const { findings } = reportLogs(logs, { report, sample: samples.at(-1), now: NOW });
  expect(findings[0]?.quotes?.map(({ text }) => text).join()).toContain('CRC check failed');
  expect(findings.some(({ rule }) => rule === 'quorum-lost')).toBe(true);
});

it.each([
  ['every published port', [1, 2, 3]],
  ['one published port', [3]],
])('does not blame a stopped server for the other containers’ error, at %s', (_, ports) => {
  // Without a quorum, the servers don't tell their IDs.
  const members = ports.map((port) => ({
    ...(port === 3 ? failingWith('localhost:3', 'closedPort') : electing(`localhost:${port}`)),
    id: undefined,
  }));
  const samples = [20, 10, 0].map((ago) => ensembleAt(NOW - 1000 * ago, ...members));
  const report = checkServers({ samples, details: new Map() });
  const logs = [1, 2, 3].map((id) => containerLog(`zoo${id}-1`, id, id === 3 ? run(600) : DAMAGED));
  const live = { report, sample: samples.at(-1), now: NOW };
  const titles = reportLogs([scan(logs.join('\n'))], live).findings.map(({ title }) => title);
  expect(titles[0]).toBe('zoo1-1, zoo2-1: The server can’t load its data');
  expect(titles.slice(1).join()).not.toContain('load its data');
});

it.each([
  [['warning crash-loop'], 2],
  [[], 1],
])('finds %j in four starts of server 1, after we restarted server %d', (expected, id) => {
  const log = scan(serverLog(...[400, 300, 200, 100].flatMap(run)));
  const plannedStops = [300, 200, 100].map((ago) => ({ id, at: NOW - 1000 * ago }));
  const report = { findings: [], notChecked: [], passed: [] };
  const live = { report, sample: published(), now: NOW, plannedStops };
  expect(problems(reportLogs([log], live))).toEqual(expected);
});
