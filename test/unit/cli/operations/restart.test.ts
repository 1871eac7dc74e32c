import { afterEach, describe, expect, it, vi } from 'vitest';
import { UserError } from '../../../../src/base/userError';
import { EXIT, UsageError } from '../../../../src/cli/shared/command';
import * as ensemble from '../../../../src/cli/shared/ensemble';
import * as prompt from '../../../../src/cli/shared/prompt';
import { describeNoQuorum } from '../../../../src/domain/rollout/manualSteps';
import * as commands from '../../../../src/services/operations/rollout/commandDriver';
import * as ending from '../../../../src/services/operations/rollout/ending';
import { KubectlDriver } from '../../../../src/services/operations/rollout/kubectlDriver';
import * as pods from '../../../../src/services/operations/rollout/podEnsemble';
import * as previews from '../../../../src/services/operations/rollout/preview';
import * as methods from '../../../../src/services/operations/rollout/restartMethods';
import * as rollout from '../../../../src/services/operations/rollout/rollout';
import { reportingClient } from '../../../fakes/reportingClient';
import { zkwInProcess } from '../../../integration/zkwProcess';
import { saveConnections } from '../../../tools/zkw/savedConnections';
import {
  answered,
  electing,
  ensembleOf,
  unreachable,
} from '../../domain/health/monitoring/samples';

afterEach(() => void vi.restoreAllMocks());

const ROWS = [1, 2, 3].map((id) => ({ id, label: `${id}`, host: `zk${id}` }));
const STEPS = ROWS.slice(0, 2).map((row) => ({ ...row, action: 'restart', list: [] }));
const DONE = { ending: 'done', carriedOut: 2, explanation: [], rest: [] };
const RUN = '--apply --run reboot {host}';

/** Stands in for three servers, of which the connection names the first, and two are to restart. */
function fakeServers(preview: object = {}, outcome: object = {}) {
  saveConnections([{ id: 'dev', connectString: 'zk1', readOnly: false, logCommand: 'saved' }]);
  const sampler = { route: { connectString: 'zk1' }, sampleNow: vi.fn(), dispose: vi.fn() };
  vi.spyOn(ensemble, 'createSampler').mockReturnValue(sampler as never);
  vi.spyOn(previews, 'previewRollout').mockResolvedValue({
    verdict: 'safe',
    rows: ROWS,
    remaining: STEPS,
    state: [],
    explanation: [],
    warnings: [],
    lackOfRoom: [],
    ...preview,
  } as never);
  vi.spyOn(ending, 'formatReceipt').mockReturnValue('Receipt\n');
  return {
    sampler,
    connect: vi
      .spyOn(ensemble, 'withClient')
      .mockImplementation((_, task) => task(reportingClient('server.1=zk1:2888:3888;2181'))),
    listMethods: vi
      .spyOn(methods, 'listRestartMethods')
      .mockResolvedValue([{ kind: 'guided' }, { kind: 'command' }]),
    findFollowUp: vi.spyOn(ending, 'findFollowUp').mockResolvedValue(undefined),
    ask: vi.spyOn(prompt, 'askYesNo').mockResolvedValue(false),
    createDriver: vi.spyOn(commands, 'commandDriver'),
    act: vi.spyOn(rollout, 'runRollout').mockResolvedValue({ ...DONE, ...outcome } as never),
  };
}

/** Runs a command line, in which a placeholder belongs to the word before it. */
const restart = (line = '') => zkwInProcess(`restart dev ${line}`.trim().split(/ (?!\{)/));

describe('a preview', () => {
  it.each([
    ['safe', EXIT.ok, 'to make the change, add --apply\n'],
    ['consent', EXIT.failed, 'to make the change, add --apply\n'],
    ['unsafe', EXIT.failed, 'resolve the problem above'],
    ['unknown', EXIT.inconclusive, 'resolve the problem above'],
    ['done', EXIT.inconclusive, 'there is nothing to do'],
  ])('that is %s exits with %i, and never acts', async (verdict, code, advice) => {
    const { act } = fakeServers({ verdict });
    const result = await restart('--run reboot {host} --on zk2 --json');
    expect(result.code).toBe(code);
    expect(result.stderr).toContain(advice);
    expect(JSON.parse(result.stdout)).toMatchObject({ verdict });
    expect(act).not.toHaveBeenCalled();
  });

  it('lists the ways to act', async () => {
    fakeServers();
    const { code, stdout, stderr } = await restart();
    expect(code).toBe(EXIT.ok);
    expect(stdout).toMatch(/The first step is safe now.\n$/);
    expect(stderr).toContain("add --manual | --apply --run 'ssh");
  });
});

it.each([
  ['--manual --kubectl', 'choose one of'],
  [`--manual ${RUN}`, 'choose one of'],
  ['--apply --run=', 'command'],
  [`${RUN} --log-command=`, 'command'],
  ['--step-timeout 0', 'between 1s and 1h'],
  ['--step-timeout 61min', 'between 1s and 1h'],
  ['--stable-for=', 'between 0s and 1h'],
])('refuses `%s` before it connects', async (line, message) => {
  const { connect } = fakeServers();
  const { code, stderr } = await restart(line);
  expect(stderr).toContain(message);
  expect(code).toBe(EXIT.usage);
  expect(connect).not.toHaveBeenCalled();
});

it.each([
  ['--apply', 'to make the change, add --manual'],
  ['--apply --kubectl', '--kubectl needs a saved connection'],
  [RUN, 'Run the command for zk2 too? If so, add --on zk2 (see'],
])('does not act on `%s`', async (line, message) => {
  const { act } = fakeServers();
  expect((await restart(line)).stderr).toContain(message);
  expect(act).not.toHaveBeenCalled();
});

it('needs no method for servers that restart themselves', async () => {
  const { act, listMethods } = fakeServers();
  const driver = { act: vi.fn() };
  listMethods.mockResolvedValue([{ kind: 'own', driver, stableMs: 3 }]);
  await restart('--apply');
  expect(act).toHaveBeenCalledWith(expect.objectContaining({ stableMs: 3 }), driver);
});

it('passes on a usage error from connecting, without asking the servers', async () => {
  fakeServers().connect.mockRejectedValue(new UsageError('Install ssh.'));
  expect((await restart()).stderr).toContain('Install ssh.');
});

it('deletes no pod that would lose its data', async () => {
  const { act } = fakeServers();
  vi.spyOn(pods, 'findPodGroup').mockReturnValue({ context: 'c', namespace: 'n', name: 'zk' });
  vi.spyOn(KubectlDriver.prototype, 'check').mockRejectedValue(new UserError('No claim.'));
  expect((await restart('--apply --kubectl')).stderr).toMatch(/c\/n\/zk\n.*No claim/);
  expect(act).not.toHaveBeenCalled();
});

it.each([
  ['--on zk2', false, 'saved'],
  ['zk2 --log-command typed', false, 'typed'],
  ['', true, 'saved'],
])('runs the command only for the hosts confirmed by `%s`', async (line, answer, logCommand) => {
  const { act, ask, createDriver } = fakeServers();
  ask.mockResolvedValue(answer);
  await restart(`${RUN} ${line}`);
  expect(createDriver.mock.lastCall?.[0]).toMatchObject({
    confirmed: ROWS.slice(0, 2),
    logCommand,
  });
  expect(act.mock.lastCall?.[1]).toBe(createDriver.mock.results[0]?.value);
});

it('prints the lines that a manual step needs', async () => {
  const { act } = fakeServers();
  await restart('--manual');
  const print = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const change = { lines: ['server.2=zk2:2888:3888'], isFirstStart: false };
  await act.mock.lastCall?.[1].act(
    { step: STEPS[1] as never, host: 'zk2', change },
    AbortSignal.abort(),
  );
  expect(print).toHaveBeenLastCalledWith('server.2=zk2:2888:3888\n');
});

it('restarts only the named servers, with the given times', async () => {
  const { act, sampler } = fakeServers();
  expect((await restart('2 --manual --step-timeout 1 --stable-for 1h')).code).toBe(EXIT.ok);
  expect(act.mock.lastCall).toMatchObject([
    { only: ['2'], stepTimeoutMs: 1000, stableMs: 3_600_000 },
    { isManual: true },
  ]);
  expect(sampler.dispose).toHaveBeenCalled();
});

it('tells the user when to take a manual step', async () => {
  fakeServers().act.mockImplementation(async (_, driver) => {
    await driver.act({ step: STEPS[1] as never, host: 'zk2' }, AbortSignal.abort());
    return DONE as never;
  });
  expect((await restart('--manual')).stderr).toMatch(/your turn: Restart server 2 \(zk2\).*\n$/);
});

const RISKS = ['outage', 'degraded', 'unlocked'] as const;

it.each(RISKS)('accepts no other risk with --allow-%s, unless the user agrees', async (allowed) => {
  const { act, ask } = fakeServers();
  await restart(`--manual --allow-${allowed}`);
  const { askConsent = expect.fail() } = act.mock.lastCall?.[0] ?? {};
  expect(await askConsent(allowed, '')).toBe(true);
  for (const risk of RISKS.filter((other) => other !== allowed)) {
    await expect(askConsent(risk, '')).rejects.toThrow(`add --allow-${risk}`);
    ask.mockResolvedValueOnce(true);
    expect(await askConsent(risk, '')).toBe(true);
  }
});

it.each(['SIGINT', 'SIGTERM'] as const)(
  'finishes the step after one %s, but not after two',
  async (name) => {
    const before = process.listeners(name);
    const aborted: unknown[] = [];
    fakeServers().act.mockImplementation(({ stopSignal, signal }) => {
      const interrupt = process.listeners(name).find((listener) => !before.includes(listener));
      while (aborted.length < 2) {
        interrupt?.(name);
        aborted.push({ step: signal?.aborted, rollout: stopSignal?.aborted });
      }

      return Promise.resolve(DONE as never);
    });
    await restart('--manual');
    expect(aborted).toEqual([
      { step: false, rollout: true },
      { step: true, rollout: true },
    ]);
    expect(process.listeners(name)).toEqual(before);
  },
);

it.each([
  [true, 'zkw restart dev 2 --manual\n'],
  [false, 'Left to restart afterward: server 2.\n'],
])('fails if it stops early, and offers to resume only if it can: %s', async (canResume, text) => {
  fakeServers({}, { ending: 'stopped', rest: [2], canResume });
  const { code, stdout } = await restart('--manual');
  expect(code).toBe(EXIT.failed);
  expect(stdout).toContain(text);
  expect(JSON.parse((await restart('--manual --json')).stdout)).toMatchObject({
    result: { ending: 'stopped' },
  });
});

it('suggests a rebalance that connects in the same way', async () => {
  fakeServers().findFollowUp.mockResolvedValue({ text: 'Uneven.', loads: 'Clients: 9 / 0' });
  expect((await restart('--manual --tls')).stdout).toMatch(
    /Receipt\n\nUneven\. Clients: 9 \/ 0\n.*zkw rebalance dev --tls\n$/,
  );
});

it.each([
  ['run without a quorum', [electing('s1'), unreachable('s2'), unreachable('s3')], true],
  ['are silent', [unreachable('s1'), unreachable('s2'), unreachable('s3')], false],
  ['have a quorum', [electing('s1'), answered('s2', 'leader'), answered('s3', 'follower')], false],
])('explains why no session opens if the servers %s', async (_, members, needsRecovery) => {
  const { connect, sampler } = fakeServers();
  connect.mockRejectedValue(new UserError('No session.'));
  sampler.sampleNow.mockResolvedValue({ sample: ensembleOf(...members) });
  const reason = needsRecovery ? describeNoQuorum().replace(/\s+/g, ' ') : 'No session.';
  expect((await restart()).stderr).toContain(reason);
  expect(connect.mock.lastCall?.[0].clientOptions).toMatchObject({ allowReadOnly: false });
});
