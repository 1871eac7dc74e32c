import { describe, expect, it, vi } from 'vitest';
import { planDelete } from '../../../../../src/services/znodes/changes/plans/deletePlan';
import {
  planSetAcl,
  planSetData,
} from '../../../../../src/services/znodes/changes/plans/updatePlan';
import type { Stop } from '../../../../../src/services/znodes/changes/stop';
import { CreatedModes } from '../../../../../src/services/znodes/undo/journal';
import { Canceled, SignInWanted } from '../../../../../src/ui/shared/prompts/prompter';
import {
  SingleWrite,
  type ChangeConfirmation,
} from '../../../../../src/ui/shared/znodes/runChange';
import type { Session } from '../../../../../src/zk/sessions';
import { ScriptedUser, type Answer } from '../../../../fakes/scriptedUser';
import { bytes, path } from '../../../../integration/engineSupport';
import { acl, useSandbox } from '../../../services/znodes/changes/sandbox';

const race = useSandbox();
const QUESTION = { message: 'Change?', action: 'Change', details: [] };

/** Each of these creates /a, and plans a change to it. */
async function set(text = '[]') {
  await race.ours.create('/a={}');
  return planSetData(race.ours.client, path('/a'), bytes(text), undefined);
}

const breakSyntax = () => set('{');
async function remove(znodes = 1) {
  await race.ours.create('/a={}', ...Array.from({ length: znodes - 1 }, (_, i) => `/a/${i}`));
  return planDelete(await race.ours.scan('/a'));
}

async function dropOwnPermission() {
  await race.ours.client.create(path('/a'), bytes('{}'), { acl: acl('auth::cdrwa') });
  return planSetAcl(race.ours.client, path('/a'), acl('auth::cdwa'), undefined);
}

type Plan = Parameters<SingleWrite['review']>[0];
type Setup = Partial<ChangeConfirmation> & { production?: boolean; keepUndo?: boolean };
type Case = [string, () => Promise<Plan>, Setup];

function start({ production = false, keepUndo = true, ...question }: Setup, ...answers: Answer[]) {
  const user = new ScriptedUser(...answers);
  const { client, writer, undo } = race.ours;
  const session = { id: 'dev', client, writer, options: race.sandbox } as unknown as Session;
  const flow = new SingleWrite('dev', {
    sessions: { get: () => session },
    connections: { find: () => ({ name: 'Dev', production, keepUndo }) },
    undo,
    createdModes: new CreatedModes(),
    ui: user,
    withProgress: (_, task) => task(new AbortController().signal, () => undefined),
    perSecond: () => undefined,
  });
  const run = async (plan: Plan) =>
    flow
      .commit(await flow.review(plan), { ...QUESTION, ...question }, '')
      .finally(() => user.finish());
  return { user, flow, run, confirm: vi.spyOn(user, 'confirm') };
}

const isUntouched = async () => (await race.ours.tree('/a')).includes('/a={}');

describe('a change', () => {
  it.each<Case>([
    ['is routine', set, { isRoutine: true }],
    [
      'is in a confirmed batch on production',
      set,
      { isRoutine: true, production: true, isInConfirmedBatch: true },
    ],
    ['was just entered', set, { isAgreed: () => true }],
  ])('asks nothing if it %s', async (_, plan, setup) => {
    await start(setup).run(await plan());
    expect(await isUntouched()).toBe(false);
  });

  it.each<Case>([
    ['deletes 100 znodes', () => remove(100), {}],
    ['is routine, but on production', set, { isRoutine: true, production: true }],
    ['was not agreed to', set, { isAgreed: () => Promise.resolve(false) }],
  ])('takes one Enter if it %s', async (_, plan, setup) => {
    const { run, confirm } = start(setup, 'no');
    await expect(run(await plan())).rejects.toThrow(Canceled);
    expect(confirm.mock.lastCall?.[0]).toMatchObject({ isLowRisk: true, action: 'Change' });
    expect(await isUntouched()).toBe(true);
  });

  it.each<[...Case, string]>([
    ['deletes 101 znodes', () => remove(101), {}, 'This affects 101 znodes.'],
    ['has a warning', remove, { warning: 'Careful.' }, 'Careful.'],
    ['cannot be undone', set, { isRoutine: true, keepUndo: false }, 'You can’t undo this'],
    [
      'breaks the syntax',
      breakSyntax,
      { isRoutine: true, isAgreed: () => true },
      'no longer be valid',
    ],
    [
      'costs the user a permission',
      dropOwnPermission,
      { isAgreed: () => true },
      'will lose access',
    ],
  ])('takes more than Enter, and says why, if it %s', async (_, plan, setup, reason) => {
    const { run, confirm } = start(setup, 'no');
    await expect(run(await plan())).rejects.toThrow(Canceled);
    expect(confirm.mock.lastCall?.[0].isLowRisk).toBe(false);
    expect(confirm.mock.lastCall?.[0].summary).toContain(reason);
  });

  it('shows the connection, the risk and the undo, and is written once they are accepted', async () => {
    const onConfirmed = vi.fn();
    const { run, confirm } = start({ details: ['Details.'], onConfirmed }, 'yes');
    await run(await breakSyntax());
    expect(confirm.mock.lastCall?.[0].detail).toBe(
      'Connection: Dev\nDetails.\n\nThe JSON, XML, YAML or PHP data in /a will no longer be valid.\n\nYou can undo this.',
    );
    expect(onConfirmed).toHaveBeenCalledOnce();
    expect(await race.ours.tree('/a')).toEqual(['/a={']);
  });

  it('needs the connection’s name to delete what an unverified source lacks', async () => {
    const plan = { ...(await remove()), isSourceUnverified: true };
    await expect(start({}, 'yes', 'cancel').run(plan)).rejects.toThrow(Canceled);
    expect(await isUntouched()).toBe(true);
    const { run, user, confirm } = start(
      {},
      'yes',
      { type: 'dev', refused: /Type Dev/ },
      { type: 'Dev' },
    );
    await run(plan);
    expect(confirm.mock.lastCall?.[0].action).toBe('Change…');
    expect(user.asked.at(-1)).toBe(
      'Write to Dev: Type Dev, the connection’s name, to delete the znodes that the source lacks.',
    );
    expect(await isUntouched()).toBe(false);
  });

  it.each(['Change', 'Compare', undefined])(
    'is written only by its own button: %s',
    async (press) => {
      const alternative = { label: 'Compare', run: vi.fn() };
      const ending = await start({ alternative }, { press })
        .run(await set())
        .catch((error: unknown) => error);
      expect(ending instanceof Canceled).toBe(press !== 'Change');
      expect(await isUntouched()).toBe(press !== 'Change');
      expect(alternative.run).toHaveBeenCalledTimes(Number(press === 'Compare'));
    },
  );

  it('needs the connection’s name to lose an application’s data', async () => {
    const { flow, user } = start({}, 'yes', 'cancel');
    const review = { ...(await flow.review(await remove())), consents: ['dataLoss' as const] };
    await expect(flow.commit(review, QUESTION, '')).rejects.toThrow(Canceled);
    expect(user.asked.at(-1)).toContain('to accept the loss of application data');
  });

  it('goes on despite an ACL that would stop it partway only after Try Anyway', async () => {
    const plan = await remove(2);
    await race.setAcl('/', 'world:anyone:cra');
    await expect(start({}, { press: undefined }).run(plan)).rejects.toThrow(Canceled);
    await expect(start({}, { press: 'Sign In…' }).run(plan)).rejects.toThrow(SignInWanted);
    expect(await race.ours.tree('/a')).toHaveLength(2);
    await start({}, { press: 'Try Anyway…' }, 'yes').run(plan);
  });

  it('is refused on a read-only connection, even one that became so during the dialog', async () => {
    const { run } = start({ onConfirmed: () => (race.ours.isWritable = false) }, 'yes');
    await expect(run(await set())).rejects.toThrow('Dev is read-only');
    expect(() => start({})).toThrow('Dev is read-only');
  });
});

describe('a single write', () => {
  it.each([
    ['BadVersion', () => race.write('/a')],
    ['NoNode', () => race.theirs.delete(path('/a'), -1)],
  ])('fails with %s if another client was faster', async (code, interfere) => {
    const { flow } = start({});
    const review = await flow.review(await set());
    await interfere();
    const writing = flow.write(review, { ...QUESTION, isRoutine: true });
    await expect(writing).rejects.toMatchObject({ code, path: '/a' });
  });

  it('names the connection to sign in to if an ACL denies it', async () => {
    await race.theirs.create(path('/a'), bytes('{}'), { acl: acl('world:anyone:r') });
    const { flow } = start({}, 'yes');
    const review = await flow.review(
      await planSetData(race.ours.client, path('/a'), bytes('[]'), undefined),
    );
    await expect(flow.write(review, QUESTION)).rejects.toMatchObject({
      code: 'NoAuth',
      connectionId: 'dev',
    });
  });

  it('fails if it has stopped, unless it was written all the same', async () => {
    const plan = await set();
    const stopWith = async (stop: Stop) => {
      const { flow } = start({}, 'yes');
      const apply: typeof plan.apply = () => Promise.resolve({ stop, refused: [] } as never);
      return flow.write(await flow.review({ ...plan, apply }), QUESTION);
    };

    const error = new Error('lost');
    await expect(stopWith({ reason: 'connection', error })).rejects.toBe(error);
    await expect(stopWith({ reason: 'readOnly' })).rejects.toThrow('read-only');
    await expect(stopWith({ reason: 'canceled' })).rejects.toThrow(Canceled);
    await stopWith({ reason: 'replaced' });
  });

  it('is reported with an Undo button', async () => {
    const { flow, user } = start({}, 'yes');
    const notice = { severity: 'info', message: 'Saved.' } as const;
    flow.report(await flow.write(await flow.review(await set()), QUESTION), notice);
    expect(user.notices).toMatchObject([{ ...notice, actions: [{ label: 'Undo…' }] }]);
  });
});
