import { describe, expect, it } from 'vitest';
import { junitReport } from '../../../../src/cli/health/junitReport';
import { describeProblemCounts, describeVerdict } from '../../../../src/domain/findings/answer';
import type { Finding, NotChecked, Report } from '../../../../src/domain/findings/finding';
import { enforceAdvice, verdictOf } from '../../../../src/domain/findings/report';
import {
  formatReport,
  formatSummary,
  reportJson,
} from '../../../../src/domain/findings/reportText';
import { runRules } from '../../../../src/domain/findings/rule';
import type { ZPath } from '../../../../src/domain/znodes/path';

const COMMAND = `drop ${'replica '.repeat(20)}r2`;
const FINDING: Finding = {
  system: 'clickhouse',
  rule: 'replica-lost',
  severity: 'error',
  title: 'r2 is lost',
  evidence: 'It is marked as lost.',
  cause: 'It was down for too long.',
  remedy: [
    { text: 'Start r2.' },
    { text: 'Or drop it.', command: COMMAND, destroys: 'Data goes.' },
  ],
  paths: ['/r2' as ZPath],
};
const gap = (subject: string): NotChecked => ({
  system: 'zookeeper',
  rule: 'slow-disk',
  subject,
  reason: 'mntr is refused.',
  setting: { line: 'a=b', to: 'zoo.cfg' },
});
const report = (findings: Finding[], notChecked: NotChecked[] = []): Report => ({
  findings,
  notChecked,
  passed: [],
});

describe('reports as text', () => {
  it('counts errors and warnings, and never calls an unchecked ensemble healthy', () => {
    const warning = { ...FINDING, severity: 'warning' } as const;
    expect(describeProblemCounts(report([FINDING, FINDING, warning]))).toBe('2 errors, 1 warning');
    const info = { ...FINDING, severity: 'info' } as const;
    expect(describeVerdict(report([info]))).toBe('The znodes show no problem.');
    expect(describeVerdict(report([], [gap('Disks')]))).toBe('nothing could be checked');
  });

  it('does not let passed rules hide an essential gap', () => {
    const passed = [{ system: 'zookeeper', rule: 'large-value' }];
    const essential = report([], [{ ...gap('Quorum'), isEssential: true }, gap('Disks')]);
    expect(describeVerdict({ ...essential, passed })).toBe('health unknown. mntr is refused.');
    const xml = junitReport('prod', essential);
    expect(xml).toContain('failures="0" errors="1" skipped="1"');
    expect(xml).toContain('<error message="Quorum: ');
  });

  it.each([false, true])('names an unreadable znode once (essential: %s)', (isEssential) => {
    const unread = (reason: string, path: string): NotChecked => ({
      ...gap('Znodes'),
      setting: undefined,
      reason,
      paths: [path as ZPath],
    });
    const text = formatSummary(
      'prod',
      report(
        [FINDING],
        [
          unread('This connection may not read /secret.', '/secret'),
          { ...unread('/secret could not be read.', '/secret'), isEssential },
          unread('/other is not JSON.', '/other'),
        ],
      ),
    );
    expect(text.match(/\/secret|\/other/g)).toEqual(['/secret', '/other']);
  });

  it("keeps a server's reply from starting a line", () => {
    const hostile = { ...gap('Disks'), reason: 'mntr failed:\n      rm -rf data' };
    expect(formatReport('prod', report([], [hostile]))).not.toMatch(/^ *rm/m);
  });

  it('keeps commands on one line, and states a shared reason once', () => {
    expect(formatReport('prod', report([FINDING], [gap('Disks'), gap('Pauses')]))).toBe(
      [
        'Error: r2 is lost [clickhouse/replica-lost]',
        '  Next: Start r2.',
        '  It is marked as lost. It was down for too long.',
        '  /r2',
        '  - Or drop it. Data goes.',
        `      ${COMMAND}`,
        '',
        'Not checked',
        '  Disks · Pauses: mntr is refused.',
        '    Add to zoo.cfg and restart: a=b',
        '',
        'In the official zookeeper image, add zoo.cfg lines to ZOO_CFG_EXTRA. See “In Docker” in the manual.',
        '',
      ].join('\n'),
    );
  });

  it('puts the evidence, the cause and the remedy in the detail of the JSON', () => {
    expect(reportJson(report([FINDING])).findings).toEqual([
      {
        system: 'clickhouse',
        rule: 'replica-lost',
        severity: 'error',
        paths: ['/r2'],
        title: 'r2 is lost',
        detail: `It is marked as lost. It was down for too long.\nStart r2.\nOr drop it. Data goes.\n${COMMAND}`,
      },
    ]);
  });
});

describe('the short answer', () => {
  const claims: Report['claims'] = [
    { id: 'all-present', title: 'Present', status: 'confirmed', evidence: '3 of 3 voters.' },
    { id: 'same-data', title: 'Same data', status: 'confirmed', evidence: 'Zxids agree.' },
    { id: 'commits', title: 'Committing', status: 'confirmed', evidence: 'It took 4 ms.' },
  ];
  const info = (title: string): Finding => ({ ...FINDING, severity: 'info', title });

  it('sums up after the last finding', () => {
    const mixed = { ...report([FINDING, { ...FINDING }, info('Note')]), claims };
    expect(formatSummary('prod', mixed)).toMatch(/Info: Note\n\nprod: 2 errors\n3 of 3 voters/);
    expect(formatReport('prod', mixed)).toMatch(/\nprod: 2 errors\n$/);
  });

  it('has six lines when healthy, however much there is to say', () => {
    const findings = [info('New leader'), info('Restarted'), { ...info('Open'), isAdvice: true }];
    const skipped = { ...gap('Values'), reason: 'Skipped\n/big.', paths: ['/big' as ZPath] };
    const healthy = { ...report(findings, [gap('Disks'), skipped]), claims };
    expect(formatSummary('prod', healthy, ['Heap at 60%.']).split('\n')).toEqual([
      'prod: ZooKeeper is working.',
      '3 of 3 voters. It took 4 ms.',
      'Advice: Open',
      'Heap at 60%.',
      'Skipped /big.',
      '2 more not shown. Add --details for the full report.',
      '',
    ]);
  });

  it('explains every problem and every essential gap', () => {
    const essential = { ...gap('Znodes'), isEssential: true };
    const text = formatSummary('prod', report([FINDING], [gap('Disks'), essential]));
    expect(text).toContain(`  - Or drop it. Data goes.\n      ${COMMAND}\n`);
    expect(text).toContain('Not checked\n  Znodes: mntr is refused.\n');
  });
});

it('fails on advice only when asked to, in every format', () => {
  const advised = runRules('zookeeper', { open: () => [{ ...FINDING, isAdvice: true }] }, {});
  const outcome = (one: Report) => [
    verdictOf(one),
    /^\w+(?=: r2)/m.exec(formatSummary('prod', one))?.[0],
    reportJson(one).findings.map(({ severity, isAdvice }) => [severity, isAdvice]),
    junitReport('prod', one).includes('<failure'),
  ];
  expect(outcome(advised)).toEqual(['healthy', 'Advice', [['info', true]], false]);
  expect(outcome(enforceAdvice(advised))).toEqual([
    'warning',
    'Warning',
    [['warning', true]],
    true,
  ]);
});
