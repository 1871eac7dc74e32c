import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../../../../src/base/logger';
import * as serverCommand from '../../../../../src/services/health/check/serverCommand';
import type { ClientReader } from '../../../../../src/services/operations/balance/clientReader';
import {
  type RebalanceContext,
  rebalanceClients,
} from '../../../../../src/ui/operations/balance/rebalanceClients';
import { Canceled } from '../../../../../src/ui/shared/prompts/prompter';
import { fitsInRow } from '../../../../../src/ui/shared/prompts/wrapIntoRows';
import { type Answer, ScriptedUser } from '../../../../fakes/scriptedUser';
import { SimulatedEnsemble } from '../../../services/operations/balance/simulatedEnsemble';

/** Sets up 30 clients on one server. Copying the commands stands for running them. */
function setUp(answers: Answer[], refusal?: 'readOnlyConnection', options = {}) {
  const ensemble = new SimulatedEnsemble([30, 0, 0]);
  const reader = Object.assign(ensemble, {
    options,
    listenerAt: () => Promise.resolve({ host: '10.0.0.1', port: 2181 }),
  }) as unknown as ClientReader;
  const ui = new ScriptedUser(...answers);
  const saved: string[] = [];
  const writer = { refusal };
  const onDidRun = vi.fn();
  const context: RebalanceContext = {
    ui,
    reader,
    log: silentLogger,
    withProgress: (_, task) => task(new AbortController().signal, () => {}),
    session: { id: 'prod', writer },
    target: { name: 'Prod', production: true, origin: 'user' },
    allowChanges: () => Promise.resolve((writer.refusal = undefined)),
    showServers: () => Promise.resolve(),
    onDidRun,
    prefix: {
      read: () => saved.at(-1) ?? '',
      save: (text) => Promise.resolve(void saved.push(text)),
    },
    copy: async (text) => {
      await ensemble.close(
        ensemble.clients.filter(({ address }) => text.includes(`dst ${address}\n`)),
      );
    },
  };
  return { ensemble, ui, saved, onDidRun, context, run: () => rebalanceClients(context) };
}

const MANUAL = { pick: 'Show Me the Commands…' };

const CLOSE = { pick: 'Close Connections for Me…' };
const REBALANCE = { press: 'Rebalance' };

/** The simulated clients have no sockets for a real `ss` to close. */
function fakeCommands(run: (words: readonly string[]) => Promise<unknown>): void {
  const spy = vi.spyOn(serverCommand, 'runServerCommand');
  spy.mockImplementation((words) => run(words).then(() => ''));
  onTestFinished(() => spy.mockRestore());
}

describe('Rebalance Clients', () => {
  it('confirms with the production label, verifies a round, and reports when canceled', async () => {
    const round = [{ pick: 'Copy Commands' }, { pick: 'Verify and Continue' }];
    const { ui, onDidRun, run } = setUp([MANUAL, { press: 'Rebalance' }, ...round, 'cancel']);
    await run();
    expect(onDidRun).toHaveBeenCalledOnce();
    expect(ui.asked.join('\n')).toContain('Clients: 30 / 0 / 0 → 5 to 15 on each server');
    expect(ui.asked.join('\n')).toContain('Prod (production): Disconnect clients');
    expect(ui.asked.join('\n')).toContain('Server 1: 30 → 5 to 15');
    expect(ui.notices[0]?.message).toMatch(/canceled\. Disconnected 1 client\./);
  });

  it('shows each round’s counts and commands, and copies those of a host', async () => {
    const round = [{ pick: '# On 10.0.0.1, as root:' }, { pick: 'Verify and Continue' }];
    const { ui, run } = setUp([MANUAL, { press: 'Rebalance' }, ...round, 'cancel']);
    await run();
    expect(ui.asked.join('\n')).toMatch(/Round 1 · Clients: 30 [^]*Round 2 · Clients: 29 /);
    expect(ui.offered.at(-1)?.at(-1)?.label).toMatch(/^ss -K -t src :2181 dst /);
  });

  it('offers no plan that it could not carry out', async () => {
    const { ensemble, run } = setUp([]);
    Object.assign(ensemble, { listenerAt: () => Promise.reject(new Error('Unknown host.')) });
    await expect(run()).rejects.toThrow('Unknown host.');
  });

  it('sums up the plan in one row', async () => {
    const { ui, run } = setUp([MANUAL, { press: undefined }]);
    const decide = vi.spyOn(ui, 'decide');
    await expect(run()).rejects.toThrow(Canceled);
    const summary = decide.mock.lastCall?.[0].summary;
    expect(summary).toContain('20');
    expect(summary).toSatisfy(fitsInRow);
  });

  it('offers to allow changes on a read-only connection, before it asks how', async () => {
    await expect(setUp([MANUAL], 'readOnlyConnection').run()).rejects.toThrow(
      /Show Me the Commands/,
    );
    const answers: Answer[] = [{ pick: 'Allow Changes' }, MANUAL, { press: undefined }];
    const { ui, run } = setUp(answers, 'readOnlyConnection');
    await expect(run()).rejects.toThrow(Canceled);
    // Enter picks the first row, which must not change the settings.
    expect(ui.offered[0]?.map(({ value }) => value)).toEqual(['switch', 'allow']);
  });

  it('saves no prefix that fails, and offers to correct it', async () => {
    const { saved, run } = setUp([CLOSE, { type: 'no-such-program' }, REBALANCE]);
    await expect(run()).rejects.toMatchObject({
      fix: { label: 'Edit Command…', argument: { failedPrefix: 'no-such-program' } },
    });
    expect(saved).toEqual([]);
  });

  it('saves no prefix that succeeds without closing anything', async () => {
    fakeCommands(() => Promise.resolve());
    const { saved, ui, run } = setUp([CLOSE, { type: 'ssh {host}' }, REBALANCE]);
    await run();
    expect(ui.notices).toMatchObject([{ actions: [{ label: 'Edit Command…' }] }]);
    expect(saved).toEqual([]);
  });

  it('replaces the saved prefix once its correction has worked', async () => {
    const { ensemble, saved, ui, context } = setUp([{ type: 'ssh {host} sudo' }, REBALANCE]);
    fakeCommands((words) =>
      ensemble.close(ensemble.clients.filter(({ address }) => words.includes(address))),
    );
    saved.push('shh {host}');
    await rebalanceClients({ ...context, failedPrefix: 'shh {host}' });
    expect(ui.prefilled).toEqual(['shh {host}']);
    expect(saved).toEqual(['shh {host}', 'ssh {host} sudo']);
  });

  it('closes and saves nothing unless the user confirms', async () => {
    const { ensemble, saved, run } = setUp([
      { pick: 'Close Connections for Me…' },
      { type: '{host}', refused: /must start with a program/ },
      'accept',
      { press: undefined },
    ]);
    await expect(run()).rejects.toThrow(Canceled);
    expect([ensemble.batches, saved]).toEqual([[], []]);
  });

  it('suggests a prefix that goes through the SSH host of the connection', async () => {
    const answers: Answer[] = [
      { pick: 'Close Connections for Me…' },
      'accept',
      { press: undefined },
    ];
    const { ui, run } = setUp(answers, undefined, { addressMap: { '*': 'ssh://jump' } });
    await expect(run()).rejects.toThrow(Canceled);
    expect(ui.prefilled).toContain('ssh -J jump {host} sudo');
  });

  it('starts with the confirmation once a prefix is saved, and still offers the rest', async () => {
    const { ensemble, ui, saved, run } = setUp([{ press: 'More Options…' }, 'cancel']);
    saved.push('ssh {host} sudo');
    await expect(run()).rejects.toThrow(Canceled);
    expect(ui.asked.join('\n')).toMatch(/Runs: ssh {host} sudo ss -K[^]*Clients: 30/);
    expect(ensemble.batches).toEqual([]);
  });

  it('offers no way to act until the protected clients are included', async () => {
    const { ensemble, ui, run } = setUp([
      { pick: 'Include Protected Clients…' },
      { many: ['Clients whose ephemeral znodes are unknown'] },
      'cancel',
    ]);
    ensemble.owned = undefined;
    await expect(run()).rejects.toThrow(Canceled);
    expect(
      [ui.offered[0], ui.offered.at(-1)].map((items) => items?.map(({ value }) => value)),
    ).toEqual([
      ['include', 'switch'],
      ['prefix', 'manual', 'include', 'switch'],
    ]);
  });
});
