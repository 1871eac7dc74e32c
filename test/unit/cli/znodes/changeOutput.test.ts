/** Tests how `zkw` handles each review and outcome. `refusals.test.ts` uses a server. */

import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { EXIT } from '../../../../src/cli/shared/command';
import { resolveEnsemble } from '../../../../src/cli/shared/ensemble';
import { classifyError } from '../../../../src/cli/shared/failure';
import * as output from '../../../../src/cli/shared/output';
import { progress } from '../../../../src/cli/shared/progress';
import {
  classifyShortfall,
  openJournal,
  parseIfVersion,
  runChange,
  runWrite,
  type WriteContext,
} from '../../../../src/cli/znodes/runChange';
import type { ZPath } from '../../../../src/domain/znodes/path';
import { JournalError } from '../../../../src/services/znodes/changes/pipeline';
import { shortIdOf } from '../../../../src/services/znodes/undo/undoFiles';
import {
  CANNED_PATH as path,
  cannedHazard,
  cannedPipeline,
  type CannedChange,
} from '../../../fakes/cannedPipeline';
import { reportingClient } from '../../../fakes/reportingClient';
import { saveConnections } from '../../../tools/zkw/savedConnections';

const refused = [{ path, why: 'changed' as const }];
const hazards = [cannedHazard('Harm.')];
const paths = ['/x', '/y', path] as ZPath[];
const journalId = '1700000000000-0123456789abcdef';

afterEach(() => void vi.restoreAllMocks());

async function start(change: CannedChange, flags = '', more: Partial<WriteContext> = {}) {
  const canned = cannedPipeline(change);
  const printed = { stdout: '', stderr: '', summary: '' };
  Object.assign(output.reported, { failure: undefined, messages: ['One.', 'Two.'] });
  vi.spyOn(output, 'write').mockImplementation((text) => {
    printed.stdout += String(text);
    return Promise.resolve();
  });
  vi.spyOn(output, 'printError').mockImplementation((line) => void (printed.stderr += `${line}\n`));
  vi.spyOn(output, 'printSummary').mockImplementation((line) => void (printed.summary += line));
  const context = {
    client: reportingClient(''),
    ensemble: await resolveEnsemble('localhost:2', { rate: 'auto' }),
    values: Object.fromEntries(flags.split(' ').map((flag) => [flag.slice(2), true])),
    ...more,
  } as unknown as WriteContext;
  const bulk = () => runChange(canned.review.plan, context);
  const single = () => runWrite(canned.review.plan, context);
  return { ...canned, context, printed, bulk, single };
}

/** Runs a command that prints one result, such as `zkw set`. */
async function run(...args: Parameters<typeof start>) {
  const { single, printed } = await start(...args);
  return { code: await single(), ...printed };
}

describe('a bulk change', () => {
  it('lists its writes in tree order, and counts them', async () => {
    const changes = { creates: [{ path: '/c' }], deletes: [{ path: '/b' }] };
    const { bulk, printed } = await start({ changes, result: { journalId } });
    expect(await bulk()).toEqual({ code: 0, refused: [], races: [], isFinished: true });
    expect(printed.stdout).toBe('~\t/a\n-\t/b\n+\t/c\n');
    expect(printed.stderr).toBe(
      `created 0, changed 1, deleted 0; change ${shortIdOf(journalId)}\n`,
    );
  });

  it.each<[CannedChange, string, number, boolean, string | undefined]>([
    [{}, '--dry-run', EXIT.ok, false, undefined],
    [{ count: 0 }, '', EXIT.ok, true, undefined],
    [{ count: 0, changes: { refused } }, '', EXIT.failed, true, 'badVersion'],
    [{ changes: { refused } }, '', EXIT.failed, true, 'badVersion'],
    [{ outcome: { refused } }, '', EXIT.failed, true, 'badVersion'],
    [{ outcome: { stop: { reason: 'quota' } } }, '', EXIT.failed, false, 'incomplete'],
    [{ outcome: { stop: { reason: 'connection' } } }, '', EXIT.inconclusive, false, 'incomplete'],
  ])('ends %j %s with code %i', async (change, flags, code, isFinished, failure) => {
    const approve = vi.fn(() => Promise.resolve());
    const { bulk, commit } = await start(change, flags, { approve });
    expect(await bulk()).toMatchObject({ code, isFinished });
    expect(output.reported.failure?.code).toBe(failure);
    expect(approve).toHaveBeenCalledTimes(flags ? 0 : 1);
    expect(commit).toHaveBeenCalledTimes(flags || change.count === 0 ? 0 : 1);
  });

  it('prints nothing if there is nothing to do', async () => {
    const { bulk, printed } = await start({ count: 0 });
    await bulk();
    expect(printed).toEqual({ stdout: '', stderr: '', summary: '' });
  });

  it.each(['', '--dry-run'])('waits for a slow reader only in a preview: %s', async (flags) => {
    const { bulk, printed } = await start({ undo: 'impossible' }, flags);
    let hasWaited: boolean | undefined;
    vi.mocked(output.write).mockImplementation(async () => {
      await new Promise(setImmediate);
      hasWaited = printed.stderr === '';
    });
    await bulk();
    await expect.poll(() => hasWaited).toBe(flags !== '');
  });
});

describe.each(['bulk', 'single'] as const)('a %s change', (kind) => {
  it('is only previewed on a read-only server, even if it looks done', async () => {
    const client = reportingClient('');
    Object.assign(client, { state: { ...client.state, readOnly: true } });
    await (await start({ count: 0 }, '--dry-run', { client }))[kind]();
    await expect((await start({ count: 0 }, '', { client }))[kind]()).rejects.toThrow('read-only');
  });

  it('fails in a preview if it would skip a znode', async () => {
    const change = await start({ count: 0, changes: { refused } }, '--dry-run');
    await change[kind]();
    expect(change.printed.stderr).toContain('resolve the problem above');
    expect(output.reported.failure).toEqual({ code: 'badVersion', path });
  });
});

describe('a preview', () => {
  it.each<[CannedChange, string[] | undefined, RegExp]>([
    [
      {},
      undefined,
      /^this was only a preview, so nothing was changed; to make the change, leave out --dry-run\n$/,
    ],
    [{}, ['--yes'], /with --yes\n$/],
    [{ consents: ['noUndo', 'hazard', 'lockout'] }, ['--force'], /with --force --no-undo\n$/],
    [{ count: 0 }, undefined, /nothing to do\n$/],
    [{ hazards: [...hazards, cannedHazard('More.')] }, [], /^Undo.*\nMore\.\n.*risky\. Harm\.\n$/],
  ])('ends with the next step (%#)', async (change, neededFlags, ending) => {
    expect((await run(change, '--dry-run', neededFlags && { neededFlags })).stderr).toMatch(ending);
  });

  it('points to a problem that the command has already reported', async () => {
    const { single, printed } = await start({ count: 0 }, '--dry-run');
    output.reported.failure = { code: 'failed' };
    await single();
    expect(printed.stderr).toContain('resolve the problem above');
  });
});

describe('the warnings', () => {
  const undoLimits = new Map([['restricted' as const, [path]]]);
  const acl = [{ scheme: 'world', id: 'anyone', permissions: 31 }];
  const changes = { updates: [{ path, acl }] };

  it.each<[CannedChange, string, RegExp]>([
    [{ changes }, '', /^$/],
    [{ warnings: new Map([['aclInherited', [path]]]) }, '', /^$/],
    [{ undo: 'impossible' }, '', /^You can’t undo this\.\n$/],
    [{ undo: 'impossible' }, '--no-undo', /^$/],
    [{ undo: 'impossible', count: 0 }, '', /^$/],
    [{ undoLimits }, '', /undo would restrict/],
    [{ hazards }, '', /^Harm\.\nUndo restores values/],
    [{ hazards, changes }, '--no-undo', /^Afterward.*\n• Anyone.*\nHarm\.\n$/],
    [{ result: { recreated: [path] } }, '', /already created \/a again/],
  ])('are printed only if they apply (%#)', async (change, flags, expected) => {
    expect((await run(change, flags)).stderr).toMatch(expected);
  });

  it.each([0, 1])('recall that the connection keeps no undo, for %i writes', async (count) => {
    saveConnections([
      { id: 'dev', connectString: 'localhost:2', readOnly: false, keepUndo: false },
    ]);
    const ensemble = await resolveEnsemble('dev', { rate: 'auto' });
    const { stderr } = await run({ count, consents: ['noUndo'] }, '', { ensemble });
    expect(stderr.includes('undo is turned off')).toBe(count > 0);
  });

  it.each([
    ['win32', '{a}', 'syntaxError', true],
    ['win32', '{a}', 'aclOpen', false],
    ['win32', '-', 'syntaxError', false],
    ['win32', undefined, 'syntaxError', false],
    ['linux', '{a}', 'syntaxError', false],
  ] as const)(
    'blame the shell on %s for %s with %s: %s',
    async (os, valueArgument, kind, blames) => {
      const warnings = new Map([[kind, [path]]]);
      const { single, printed } = await start({ warnings }, '--dry-run', { valueArgument });
      const { platform } = process;
      Object.defineProperty(process, 'platform', { value: os });
      onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
      await single();
      expect(printed.stderr.includes('removed quotes')).toBe(blames);
    },
  );
});

describe('a write', () => {
  const system = ['/x', '/y', '/zookeeper/quota'] as ZPath[];

  it.each<[CannedChange, string, object]>([
    [{ consents: ['hazard'] }, '', { code: 'usage' }],
    [{ consents: ['denied'], plan: { paths } }, '', { code: 'noAuth', path }],
    [{ consents: ['denied', 'dataLoss'] }, '--force', { code: 'usage' }],
    [{ plan: { kind: 'move' }, changes: { refused } }, '--force', { code: 'badVersion', path }],
  ])('is refused for %j %s', async (change, flags, failure) => {
    const { single, commit } = await start(change, flags);
    expect(await single().catch(classifyError)).toEqual(failure);
    expect(commit).not.toHaveBeenCalled();
  });

  it.each<CannedChange>([
    { plan: { kind: 'move' } },
    { plan: { kind: 'setAcl', paths: system } },
    { plan: { kind: 'restore', paths: system }, result: { journalId } },
  ])('goes ahead for %j', async (change) => {
    const summary = 'created 0, changed 1, deleted 0';
    expect(await run(change)).toEqual({ code: 0, stdout: '', stderr: '', summary });
  });

  it('prints its path only after a success', async () => {
    expect((await run({ plan: { paths } }, '', { printsPath: true })).stdout).toBe('/a\n');
    const skipped = await run({ count: 0, changes: { refused } }, '', { printsPath: true });
    expect(skipped).toMatchObject({ code: EXIT.failed, stdout: '' });
  });

  it('is complete if there is nothing to do', async () => {
    const { stdout } = await run({ count: 0 }, '--json');
    const counts = { created: 0, updated: 0, deleted: 0 };
    expect(JSON.parse(stdout)).toEqual({ path, ...counts, skipped: [], complete: true });
  });

  it('accounts for every znode if it stops', async () => {
    const counts = { created: 2, updated: 4, deleted: 8 };
    const outcome = { ...counts, refused, stop: { reason: 'canceled' as const } };
    const { stdout, stderr } = await run({ count: 20, outcome }, '--json');
    expect(stderr).toMatch(
      /Not applied: 5\.\n\/a: has since.*\ncreated 2, changed 4, deleted 8\n$/,
    );
    expect(JSON.parse(stdout)).toEqual({
      path,
      ...counts,
      skipped: [{ path, reason: 'changed' }],
      complete: false,
      error: { code: 'incomplete', message: 'One.\nTwo.' },
    });
  });

  it('shows its progress, and takes over Ctrl+C only while it runs', async () => {
    const { single, commit, written } = await start({});
    const set = vi.spyOn(progress, 'set');
    const before = process.listeners('SIGINT');
    commit.mockImplementation((_review, _granted, { onProgress }) => {
      onProgress?.(7);
      process.listeners('SIGINT').find((listener) => !before.includes(listener))?.('SIGINT');
      return Promise.resolve(written);
    });
    await single();
    expect(set).toHaveBeenCalledWith(7);
    expect(commit.mock.lastCall?.[2].rateLimiter.signal?.aborted).toBe(true);
    expect(process.listeners('SIGINT')).toEqual(before);
  });

  it('suggests --no-undo only if the journal has failed', async () => {
    const { single, commit } = await start({});
    commit.mockRejectedValueOnce(new JournalError()).mockRejectedValueOnce(new Error('other'));
    await expect(single()).rejects.toThrow('add --no-undo');
    await expect(single()).rejects.toThrow(/^other$/);
  });

  it.each([
    ['', 256_000_000],
    ['--no-undo', 0],
  ])('with “%s” journals up to %i bytes', async (flags, limit) => {
    const { single, check } = await start({}, flags);
    await single();
    expect(check.mock.lastCall?.[1].journal?.bytesPerChange).toBe(limit);
  });
});

it.each([
  ['noPermission', 'noAuth'],
  ['changed', 'badVersion'],
  ['exists', 'nodeExists'],
  ['newChildren', 'notEmpty'],
  ['readOnly', 'readOnly'],
] as const)('reports a stop for %s as %s', (reason, code) => {
  expect(classifyShortfall([], { reason, path })).toEqual({ code, path });
  expect(classifyShortfall([{ path, why: 'gone' }], { reason })).toEqual({ code: 'incomplete' });
});

it('takes any integer for --if-version, and nothing else', () => {
  const parse = (text: string) => parseIfVersion({ 'if-version': text });
  expect(['0', '-2147483648'].map(parse)).toEqual([0, -2147483648]);
  for (const text of ['', '1x', 'x1']) expect(() => parse(text)).toThrow('takes a number');
});

it('keeps one journal for an ensemble, however its address is spelled', async () => {
  const idOf = async (address: string) => {
    const ensemble = await resolveEnsemble(address, { rate: 'auto' });
    return openJournal({ client: reportingClient(''), ensemble }).connectionId;
  };

  expect(await idOf('zk2:2181,zk1:2181')).toBe(await idOf('zk1:2181,zk2:2181'));
  expect(await idOf('zk1:2181/app')).not.toBe(await idOf('zk1:2181'));
});

it('identifies the ensemble before a large review can delay the reply', async () => {
  const { single, check, review, context } = await start({});
  const lastRead = vi.spyOn(context.client, 'statTopLevel');
  check.mockImplementation(() => {
    expect(lastRead).toHaveResolved();
    return Promise.resolve(review);
  });
  expect(await single()).toBe(EXIT.ok);
});
