import { describe, expect, it } from 'vitest';
import type { TestOutcome } from '../../../../../src/ui/connections/testConnection';
import { Canceled } from '../../../../../src/ui/shared/prompts/prompter';
import {
  editing,
  enter,
  moreOptions,
  pick,
  refused,
  runWizard as run,
  SAVE,
} from '../../../../fakes/wizard';

const CONNECTED: TestOutcome = { kind: 'connected' };
const ADDRESS = { type: 'zk1' };

describe('a failed connection test', () => {
  it.each<[TestOutcome, RegExp]>([
    [refused('unknownHost'), /^Cannot find the host “zk1”\.: Check the name.*addressMap/],
    [{ kind: 'noAnswer', seconds: 10 }, /within 10 seconds/],
    [{ kind: 'authFailed' }, /rejected the credentials/],
    [{ kind: 'authFailed', cause: 'it needs a JAAS login' }, /JAAS login/],
    [{ kind: 'noChroot', chroot: '/app' }, /\/app does not exist/],
  ])('reports %j right after the address, and allows saving anyway', async (outcome, text) => {
    const { user, result } = await run({
      answers: [ADDRESS, { press: 'Save Anyway' }],
      outcomes: [outcome],
    });
    expect(user.asked[2]).toMatch(text);
    expect(result.test).toBe('failed');
  });

  it.each([{ press: 'Edit Address' }, { press: undefined }])(
    'returns to the address on %j',
    async (button) => {
      const { user, result } = await run({
        answers: [ADDRESS, { press: 'Try Again' }, button, { type: 'zk2' }],
        outcomes: [refused('refused'), refused('refused'), CONNECTED],
      });
      expect(user.prefilled).toEqual(['localhost:2181', 'zk1:2181']);
      expect(result).toMatchObject({ test: 'passed', answers: { name: 'zk2' } });
    },
  );

  it('returns to the fields with their values when the dialog is dismissed', async () => {
    const { result } = await run({
      answers: [moreOptions('zk1'), pick('Name'), enter('EU'), SAVE, { press: undefined }, SAVE],
      outcomes: [refused('notServing'), CONNECTED],
    });
    expect(result).toMatchObject({ test: 'passed', answers: { name: 'EU' } });
  });

  it.each([
    ['Use Tunnel…', 'localhost', '127.0.0.1:12181', { 'zk1:2181': '127.0.0.1:12181' }],
    ['Through SSH Host…', '-oProxyCommand=x', 'me@bastion', { '*': 'ssh://me@bastion' }],
  ])('offers %s', async (press, invalid, valid, addressMap) => {
    const { tested, result } = await run({
      answers: [ADDRESS, { press }, { type: invalid, refused: /Enter a host/ }, { type: valid }],
      outcomes: [refused('unknownHost'), CONNECTED],
    });
    expect(tested[1]).toEqual({ connectString: 'zk1:2181', addressMap });
    expect(result).toMatchObject({ test: 'passed', answers: { addressMap } });
  });

  it('offers a shared port, and keeps that choice only for the same gateway', async () => {
    const throughSsh = (host: string) => [{ press: 'Through SSH Host…' }, { type: host }];
    const { tested, result } = await run({
      answers: [
        ADDRESS,
        ...throughSsh('a'),
        { press: 'Open Shared Port' },
        ...throughSsh('b'),
        { press: 'Open Shared Port' },
      ],
      outcomes: [
        refused('unknownHost'),
        refused('needsSharedPort'),
        refused('other'),
        refused('needsSharedPort'),
        CONNECTED,
      ],
    });
    expect(tested.map(({ allowSharedPort }) => allowSharedPort ?? false)).toEqual([
      false,
      false,
      true,
      false,
      true,
    ]);
    expect(result).toMatchObject({ test: 'passed', answers: { allowSharedPort: true } });
  });

  it('offers another try first after a denied SSH login', async () => {
    const { user } = await run({
      answers: [ADDRESS, { press: 'Try Again' }],
      outcomes: [refused('sshLogin'), CONNECTED],
    });
    expect(user.buttons).toEqual([['Try Again', 'Through SSH Host…', 'Save Anyway']]);
  });

  it('offers to use the name in the certificate or skip the name check', async () => {
    const names = ['*.kafka.svc', 'lab-zookeeper-client.kafka.svc'];
    const failure = { kind: 'otherName', server: 'zk1:2181', message: '', names } as const;
    const outcomes: TestOutcome[] = [{ kind: 'refused', failure }, CONNECTED];
    const tls = [moreOptions('zk1,zk2'), ...pick('Encryption', 'TLS'), SAVE];
    const named = await run({ answers: [tls, { press: 'Use Name in Certificate' }], outcomes });
    expect(named.result.answers).toMatchObject({
      connectString: 'lab-zookeeper-client.kafka.svc:2181,zk2:2181',
      addressMap: { 'lab-zookeeper-client.kafka.svc:2181': 'zk1:2181' },
      tls: {},
    });
    const unchecked = await run({ answers: [tls, { press: 'Do Not Check Name' }], outcomes });
    expect(unchecked.result.answers).toMatchObject({
      connectString: 'zk1:2181,zk2:2181',
      tls: { verifyServerName: false },
    });
  });

  it('offers no write for a missing chroot, since the servers may be production', async () => {
    const { user, result } = await run({
      answers: [{ type: 'localhost/a' }, { press: 'Start at Root' }],
      outcomes: [{ kind: 'noChroot', chroot: '/a' }, CONNECTED],
    });
    expect(user.buttons).toEqual([['Edit Address', 'Start at Root', 'Try Again', 'Save Anyway']]);
    expect(result.answers.connectString).toBe('localhost:2181');
  });

  it('can be stopped without losing the address', async () => {
    const { user, result } = await run({ answers: [ADDRESS, 'stop', { press: 'Save Anyway' }] });
    expect(user.asked.at(-1)).toContain('not tested');
    expect(result.answers.connectString).toBe('zk1:2181');
  });
});

describe('starting with a remedy', () => {
  const start = { ...editing({}), remedy: { label: '' } };

  it('tests the connection immediately if no input is missing', async () => {
    expect((await run({ start, answers: [] })).tested).toHaveLength(1);
  });

  it('is canceled when the next failure dialog is dismissed', async () => {
    const outcomes = [refused('notServing')];
    await expect(run({ start, answers: [{ press: undefined }], outcomes })).rejects.toThrow(
      Canceled,
    );
  });
});
