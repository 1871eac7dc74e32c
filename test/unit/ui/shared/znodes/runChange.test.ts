/** Each decision of the flow on its own. `changeFlow.test.ts` runs it against a server. */

import { describe, expect, it, vi } from 'vitest';
import { displayName } from '../../../../../src/domain/znodes/displayName';
import { CommandContext } from '../../../../../src/ui/shared/host/commandContext';
import { Canceled } from '../../../../../src/ui/shared/prompts/prompter';
import { MAX_DIALOG_LINES } from '../../../../../src/ui/shared/text/plainText';
import {
  SingleWrite,
  type ChangeConfirmation,
  type ChangeServices,
} from '../../../../../src/ui/shared/znodes/runChange';
import { findRunningChange } from '../../../../../src/ui/shared/znodes/runningChange';
import {
  CANNED_PATH as path,
  cannedHazard,
  cannedPipeline,
  type CannedChange,
} from '../../../../fakes/cannedPipeline';
import { ScriptedUser, type Answer } from '../../../../fakes/scriptedUser';

type Setup = Partial<ChangeConfirmation> & { production?: boolean };

function start(change: CannedChange, { production, ...setup }: Setup = {}, ...answers: Answer[]) {
  const canned = cannedPipeline(change);
  const user = new ScriptedUser(...answers);
  const session = { id: 'dev', writer: {}, options: { connectString: 'dev:2181/app' } };
  const progress = { signal: new AbortController().signal, show: vi.fn() };
  const withProgress: ChangeServices['withProgress'] = (_, task) =>
    task(progress.signal, progress.show);
  const services = {
    sessions: { get: () => session },
    connections: { find: () => ({ name: 'Dev', production, keepUndo: true }) },
    undo: {},
    ui: user,
    withProgress,
    perSecond: () => undefined,
  } as unknown as ChangeServices;
  const flow = new SingleWrite('dev', services);
  const question = { message: 'Change?', action: 'Change', details: [], ...setup };
  const run = () => flow.write(canned.review, question).finally(() => user.finish());
  return { ...canned, user, services, progress, flow, run };
}

/** Declines the change, and returns its dialog. */
async function decline(change: CannedChange, setup?: Setup) {
  const { run, user, commit } = start(change, setup, 'no');
  const confirm = vi.spyOn(user, 'confirm');
  await expect(run()).rejects.toThrow(Canceled);
  expect(commit).not.toHaveBeenCalled();
  return confirm.mock.lastCall?.[0];
}

describe('a flow', () => {
  it('needs an open connection, and journals nothing for an unknown one', async () => {
    const { services, review, check } = start({});
    const unknown = { ...services, connections: { find: () => undefined } };
    const closed = { ...unknown, sessions: { get: () => undefined } };
    expect(() => new SingleWrite('dev', closed, 'Old')).toThrow('Connect to Old first.');
    await new SingleWrite('dev', unknown).review(review.plan);
    expect(check.mock.lastCall?.[1]).toMatchObject({ journal: undefined, chroot: '/app' });
  });

  it('shows its progress, and can be canceled there', async () => {
    const { run, commit, progress, user } = start({ count: 4 }, {}, 'yes');
    const wait = vi.spyOn(user, 'progress');
    await run();
    expect(wait.mock.lastCall?.[0].message).toBe('Checking the change');
    const options = commit.mock.lastCall?.[2];
    options?.onProgress?.(1);
    expect(progress.show).toHaveBeenCalledWith('1 of 4', 25);
    expect(options?.rateLimiter.signal).toBe(progress.signal);
  });

  it.each([
    ['Keep Counters', 'keep'],
    ['Reset Counters', 'reset'],
  ])('asks about expensive counters, and reviews again after %s', async (press, counterChoice) => {
    const counters = [{ path, next: 3_000_000, gap: 3_000_000, fate: 'carried' }];
    const change = { consents: ['counterChoice' as const], changes: { counters } };
    const { run, check, review, user } = start(change, {}, { press }, 'yes');
    check.mockResolvedValue({ ...review, consents: [] });
    await run();
    expect(user.asked[0]).toMatch(/skips 3,000,000 numbers\. That takes about 5 min, .* 290 MiB/);
    expect(check.mock.calls[0]?.[0]).toMatchObject({ counterChoice });
  });

  it.each(['entry', undefined])(
    'tells a waiting Undo if it was journaled: %s',
    async (journalId) => {
      const { run } = start({ result: { journalId } }, { isRoutine: true });
      await new CommandContext().run(async () => {
        await run();
        const running = await new CommandContext().run(findRunningChange);
        expect(running?.isCommitted).toBe(journalId !== undefined);
      });
    },
  );
});

describe('closing the quick input of an accepted change', () => {
  function dismiss(flow: SingleWrite, willAsk: boolean | undefined) {
    const context = new CommandContext();
    return context.run(() => {
      context.setQuickInput({ isDismissed: true, dispose() {} });
      flow.accept('Rename /a', willAsk);
      context.throwIfCanceled();
    });
  }

  it.each([
    { production: true, willAsk: undefined },
    { production: false, willAsk: true },
  ])('cancels it with a warning if a question was to follow: %j', async (setup) => {
    const { flow, user } = start({}, setup);
    await expect(dismiss(flow, setup.willAsk)).rejects.toThrow(Canceled);
    expect(user.notices).toEqual([
      { severity: 'warning', message: '“Rename /a” was not confirmed, so nothing was changed.' },
    ]);
  });

  it.each([
    { production: false, willAsk: undefined },
    { production: true, willAsk: false },
  ])('has no effect otherwise: %j', async (setup) => {
    const { flow, user } = start({}, setup);
    await dismiss(flow, setup.willAsk);
    expect(user.notices).toEqual([]);
  });
});

describe('the dialog', () => {
  const hazards = [cannedHazard('Harm.')];
  const warnings = new Map([['aclInherited' as const, [path]]]);
  const lockouts = [{ permission: 'read', isCertain: true }] as const;
  const znodes = (length: number) => Array.from({ length }, () => ({ path }));

  it.each<Setup>([
    { isRoutine: true },
    { isRoutine: true, production: true, isInConfirmedBatch: true },
    { isAgreed: () => true },
  ])('grants nothing if it is skipped (%#)', async (setup) => {
    const onConfirmed = vi.fn();
    const { run, commit, check } = start({}, { ...setup, onConfirmed });
    await run();
    expect(commit.mock.lastCall?.[1]).toEqual([]);
    expect(onConfirmed).not.toHaveBeenCalled();
    expect(check).not.toHaveBeenCalled();
  });

  it.each<[string, CannedChange, boolean]>([
    ['a hazard', { hazards }, false],
    ['a note', { warnings }, true],
    ['a hazard and a note', { hazards, warnings }, false],
    ['a consent', { consents: ['valueLoss'] }, false],
    ['a lockout', { lockouts }, false],
    ['no undo', { undo: 'off' }, false],
    ['a limited undo', { undoLimits: new Map([['restricted', [path]]]) }, false],
  ])('interrupts a routine change that has %s', async (_, change, isLowRisk) => {
    expect(await decline(change, { isRoutine: true })).toMatchObject({ isLowRisk });
  });

  it.each([
    [{ creates: znodes(99), deletes: znodes(99) }, undefined],
    [{ creates: znodes(100) }, 'This affects 101 znodes.'],
    [{ deletes: znodes(100) }, 'This affects 101 znodes.'],
  ])('counts updates, and a moved znode once (%#)', async (changes, summary) => {
    expect((await decline({ changes }))?.summary).toBe(summary);
  });

  it('has a paragraph for each hazard, the new ACL and the findings', async () => {
    expect((await decline({}))?.detail).toBe('Connection: Dev\nYou can undo this.');
    const acl = [{ scheme: 'world', id: 'anyone', permissions: 31 }];
    const dialog = await decline(
      {
        hazards: [...hazards, cannedHazard('More.')],
        warnings,
        lockouts,
        changes: { updates: [{ path, acl }] },
      },
      { production: true, details: ['Details.'] },
    );
    expect(dialog?.detail).toMatch(
      /^Harm\.\n\nMore\.\n\nDetails\.\n\nAfterward.*\n• Anyone.*\n\nThe parent.*\nThis conn.*\n\nUndo.*$/,
    );
  });

  it.each([
    [MAX_DIALOG_LINES, 'Detail.'],
    [MAX_DIALOG_LINES + 1, 'You can undo this.'],
  ])('of %i lines begins with “%s”', async (lines, first) => {
    const details = Array.from({ length: lines - 1 }, () => 'Detail.');
    expect((await decline({}, { production: true, details }))?.detail.split('\n')[0]).toBe(first);
  });

  it('comes back if the second review finds a new risk', async () => {
    const { run, check, review, commit } = start({}, {}, 'yes', 'yes');
    check.mockResolvedValue({ ...review, consents: ['hazard'] });
    await run();
    expect(commit.mock.calls.map(([, granted]) => granted)).toEqual([['hazard']]);
  });

  it('is followed by the command’s typed question, unless a consent needs its own', async () => {
    const typed = { title: 'Delete', prompt: 'Type it.', text: 'a\u202E' };
    await start({}, { typed }, 'yes', { type: 'a', refused: /Type/ }, { type: typed.text }).run();
    await start({}, { typed }, 'yes', { type: displayName(typed.text) }).run();
    const consents = ['lockout', 'dataLoss'] as const;
    const { run, commit } = start({ consents }, { typed }, 'yes', { type: 'Dev' });
    await run();
    expect(commit.mock.lastCall?.[1]).toEqual(consents);
  });

  it('lets Enter sign in after a predicted denial', async () => {
    const { run, user } = start({ consents: ['denied'] }, {}, { press: undefined });
    const decide = vi.spyOn(user, 'decide');
    await expect(run()).rejects.toThrow(Canceled);
    expect(decide.mock.lastCall?.[0].isLowRisk).toBe(true);
    expect(user.buttons).toEqual([['Sign In…', 'Try Anyway…']]);
  });
});

it.each([
  ['exists', { code: 'NodeExists', message: expect.stringContaining('write /a') as string }],
  ['changed', { code: 'BadVersion' }],
  ['gone', { code: 'NoNode' }],
  ['noPermission', { code: 'NoAuth' }],
  ['noParent', { message: '/a: its parent is missing.' }],
])('a single write that is refused as %s fails before any question', async (why, expected) => {
  const { run } = start({ changes: { refused: [{ path, why }] } });
  const error = await run().catch((thrown: unknown) => thrown);
  expect(error).toMatchObject(expected);
  expect((error as { connectionId?: string }).connectionId === 'dev').toBe(why === 'noPermission');
});

describe('the report', () => {
  function report(change: CannedChange) {
    const { flow, written, user } = start(change);
    flow.report(written, { severity: 'info', message: 'Done.' });
    return user.notices;
  }

  it('has no Undo button unless an undo was promised', () => {
    expect(report({})).toEqual([{ severity: 'info', message: 'Done.', actions: [] }]);
  });

  it.each([
    ['delete', 'Undo'],
    ['move', 'Undo'],
    ['create', 'Undo…'],
  ] as const)('of a %s offers “%s”', (kind, label) => {
    const [notice] = report({ result: { kind, canUndo: true, journalId: 'entry' } });
    expect(notice?.actions).toMatchObject([{ label, argument: 'entry' }]);
  });

  it.each<[string, CannedChange]>([
    ['already created /a again', { result: { recreated: [path] } }],
    ['used /a before its counter', { result: { races: [{ kind: 'lowNumber' as const, path }] } }],
    ['was overwritten', { outcome: { stop: { reason: 'replaced' } } }],
  ])('warns with “%s”', (text, change) => {
    const [notice] = report(change);
    expect(notice?.severity).toBe('warning');
    expect(notice?.message).toContain(text);
  });
});
