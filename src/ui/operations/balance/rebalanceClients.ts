import { once } from 'node:events';
import { messageOf } from '../../../base/assert';
import { abortable } from '../../../base/async';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { commaList, sentences } from '../../../domain/common/joinText';
import { capitalize } from '../../../domain/common/language';
import { isProblems, joinMessages } from '../../../domain/common/problem';
import { AddressesNeeded } from '../../../domain/health/monitoring/coverage';
import { nameServers } from '../../../domain/health/monitoring/serverNames';
import { parsePrefix } from '../../../domain/operations/balance/closeCommand';
import { reportsDangers } from '../../../domain/operations/balance/danger';
import { INCLUDABLE, type Includable } from '../../../domain/operations/balance/protection';
import {
  computeExcess,
  planRebalance,
  type RebalancePlan,
} from '../../../domain/operations/balance/rebalancePlan';
import {
  countClients,
  describeEnding,
  describeMoves,
  describePlan,
  describeProtected,
  describeProtection,
  describeUnmonitored,
  formatLoad,
  formatLoads,
  formatTarget,
  describeLoads,
  isSettled,
} from '../../../domain/operations/balance/rebalanceText';
import { suggestSsh } from '../../../domain/znodes/connection/addressMap';
import { escapeDeceptive } from '../../../domain/znodes/visibleText';
import type { ClientReader } from '../../../services/operations/balance/clientReader';
import {
  type CloseChoice,
  CloseFailed,
  type CloseMethod,
  createCloser,
  listCloseMethods,
  listListeners,
} from '../../../services/operations/balance/closers';
import {
  readRebalanceInput,
  rebalance,
  type RebalanceOptions,
} from '../../../services/operations/balance/rebalance';
import type { Session } from '../../../zk/sessions';
import { Commands } from '../../shared/host/contributions';
import { createEditAction, FixableError } from '../../shared/host/fixableError';
import {
  Canceled,
  type NoticeAction,
  type PickItem,
  type Prompter,
} from '../../shared/prompts/prompter';
import type { Services } from '../../shared/services';
import {
  describeUnlabeledTarget,
  formatTargetName,
  requireWritable,
  withProductionLabel,
  type WriteTarget,
} from '../../shared/znodes/target';

export interface RebalanceContext extends Pick<Services, 'ui' | 'withProgress' | 'log'> {
  readonly session: Pick<Session, 'id'> & {
    readonly writer: Pick<Session['writer'], 'refusal' | 'checkEnsemble'>;
  };
  readonly target: WriteTarget;
  readonly reader: ClientReader;
  /** The command that runs `ss` on a server, such as `ssh {host} sudo`. Empty until one has worked. */
  readonly prefix: { read(): string; save(text: string): PromiseLike<void> };
  /** A prefix that has just failed, which the user wants to correct. */
  readonly failedPrefix?: string | undefined;
  readonly copy: (text: string) => PromiseLike<void>;
  /** Makes a read-only connection writable. */
  readonly allowChanges: () => PromiseLike<unknown>;
  /** Shows each server with its clients, so that the user can watch them even out. */
  readonly showServers: () => PromiseLike<unknown>;
  /** Called when a run has ended, however it ended, since clients may have moved. */
  readonly onDidRun: () => void;
}

/** A `CloseChoice` that lacks the manual method's prompt, because that needs the run's progress. */
type MethodChoice = (Exclude<CloseChoice, { method: 'manual' }> | { readonly method: 'manual' }) & {
  /** The prefix as the user typed it. It is saved only once it has closed a connection. */
  readonly prefixText?: string;
};

/**
 * A way to carry out the plan, or a request to first `allow` changes, `include` protected clients,
 * or `switch` between balancing connections and request rates.
 */
type MenuAnswer = CloseMethod | 'allow' | 'include' | 'switch';

/** The facts that decide which actions the menu offers. */
interface MenuState {
  readonly prefix: string;
  readonly included: readonly Includable[];
  readonly methods: readonly CloseMethod[];
  readonly isReadOnly: boolean;
  readonly target: WriteTarget;
}

type PlanReading = Awaited<ReturnType<typeof readPlanAndListeners>>;

const MEASURE_MS = 10_000;

/**
 * Shows a plan for evening out the servers' load and, once the user confirms, carries it out. Any
 * other answer leads to a new plan.
 * @throws `Canceled` if the user declines, or `UserError` if the connection's server is read-only
 */
export async function rebalanceClients(context: RebalanceContext): Promise<void> {
  try {
    await planAndRun(context);
  } catch (error) {
    if (!(error instanceof AddressesNeeded)) throw error;
    throw new FixableError(error.message, createEditAction(context.session.id, 'hosts'));
  }
}

async function planAndRun(context: RebalanceContext): Promise<void> {
  const { ui, session, target } = context;
  let options: RebalanceOptions = { included: [] };
  let prefix = context.failedPrefix ?? context.prefix.read();

  for (let isFirstPlan = true; ; isFirstPlan = false) {
    const reading = await readPlanAndListeners(context, options);
    const { plan, sample } = reading;
    const menu: MenuState = {
      prefix,
      included: options.included,
      methods: listCloseMethods(sample),
      isReadOnly: session.writer.refusal === 'readOnlyConnection',
      target,
    };

    // If there is nothing to choose, start with the confirmation, which explains the plan best.
    const maySkipMenu = isFirstPlan && !session.writer.refusal;
    const defaultMethod = maySkipMenu ? findDefaultMethod(plan, menu) : undefined;
    const answer = defaultMethod ?? (await askNextStep(ui, plan, menu));

    if (answer === 'allow') {
      await context.allowChanges();
    } else if (answer === 'include') {
      options = { ...options, included: await askIncluded(ui, plan, options.included) };
    } else if (answer === 'switch') {
      options = { ...options, measureMs: options.measureMs ? undefined : MEASURE_MS };
    } else {
      requireWritable(session.writer, target);
      const mayEditPrefix = !defaultMethod || context.failedPrefix !== undefined;
      if (answer === 'prefix' && mayEditPrefix) prefix = await askPrefix(context, prefix);

      const choice = prepareMethod(answer, reading, prefix);
      if (!(await confirmPlan(context, plan, listNotes(choice, reading)))) continue;
      await context.showServers();

      const abort = new AbortController();
      return runPlan(context, plan, options, choice, abort).finally(() => {
        abort.abort();
        context.onDidRun();
      });
    }
  }
}

/**
 * Reads the plan, and the hosts and ports that the servers listen on. Those are read now, because no
 * dialog may follow a later request, and because a plan that can't be carried out must not be offered.
 */
function readPlanAndListeners(
  { ui, reader, session }: RebalanceContext,
  options: RebalanceOptions,
) {
  const progress = {
    title: l10n.t('Rebalance Clients'),
    message: options.measureMs
      ? l10n.t('Measuring request rates for ten seconds')
      : l10n.t('Listing the clients'),
  };

  return ui.progress(progress, async (signal) => {
    await session.writer.checkEnsemble?.();
    const input = await readRebalanceInput(reader, { ...options, signal });
    const plan = planRebalance(input);

    const { sample } = input.survey;
    const needsListeners = plan.moves.length > 0 && !listCloseMethods(sample).includes('simulated');
    return { sample, plan, listeners: needsListeners ? await listListeners(reader, plan) : [] };
  });
}

/** Returns a method that needs no setup, if the plan evens out the load as it is. */
function findDefaultMethod(
  plan: RebalancePlan,
  { methods, prefix }: MenuState,
): CloseMethod | undefined {
  if (plan.moves.length === 0 || !plan.willBeEven) return undefined;
  return methods.find((method) => method === 'simulated' || (method === 'prefix' && prefix !== ''));
}

/** Gathers what the method needs. */
function prepareMethod(
  method: CloseMethod,
  { listeners }: PlanReading,
  prefixText: string,
): MethodChoice {
  if (method !== 'prefix') return { method };

  const parsed = parsePrefix(prefixText);
  if (isProblems(parsed)) throw new UserError(joinMessages(parsed));
  return { method, prefix: parsed.words, prefixText, listeners };
}

/** Returns the confirmation's last lines: what will run where, and what can't be monitored. */
function listNotes(choice: MethodChoice, { sample }: PlanReading): string[] {
  const commandNotes =
    choice.method === 'prefix'
      ? [
          l10n.t('Runs: {0}', `${choice.prefix.join(' ')} ss -K …`),
          l10n.t('On these hosts and ports: {0}', escapeDeceptive(commaList(choice.listeners))),
        ]
      : [];
  return reportsDangers(sample) ? commandNotes : [...commandNotes, describeUnmonitored()];
}

function askPrefix({ reader, ui }: RebalanceContext, known: string): Promise<string> {
  return ui.input({
    title: l10n.t('Rebalance Clients'),
    prompt: l10n.t(
      'Enter a command that runs ss as root on {0} without a password, or “env” for this machine.',
      '{host}',
    ),
    value: known || `${suggestSsh(reader.options.addressMap)} sudo`,
    validate: (typed) => {
      const parsed = parsePrefix(typed);
      return isProblems(parsed) ? joinMessages(parsed) : undefined;
    },
  });
}

/** Asks whether to carry out the plan. Returns false if the user wants the menu instead. */
async function confirmPlan(
  { ui, target }: RebalanceContext,
  plan: RebalancePlan,
  notes: readonly string[],
): Promise<boolean> {
  const paragraphs = [
    describeUnlabeledTarget(target),
    plan.servers.map((server) =>
      l10n.t(
        '{0}: {1} → {2}',
        capitalize(nameServers([server.member])),
        formatLoad(server.before),
        formatTarget(plan, server),
      ),
    ),
    [describePlan(plan)],
    describeProtected(plan),
    notes,
  ];

  const isConfirmed = await withProductionLabel(target, ui).decide({
    message: l10n.t('Disconnect clients to even out the servers?'),
    detail: paragraphs.flatMap((lines) => (lines.length > 0 ? lines.join('\n') : [])).join('\n\n'),
    summary: describeMoves(plan),
    reviewLabel: l10n.t('Review the moves…'),
    actions: [
      { label: l10n.t('Rebalance'), value: true },
      { label: l10n.t('More Options…'), value: false },
    ],
  });
  if (isConfirmed === undefined) throw new Canceled();
  return isConfirmed;
}

/** Waits for the user to run a round's commands. Declining stops the rebalancing. */
async function promptForCommands(
  context: RebalanceContext,
  title: string,
  scripts: readonly string[],
  abort: AbortController,
): Promise<void> {
  await abortable(showCommands(context, title, scripts), abort.signal).catch((error: unknown) => {
    if (error instanceof Canceled) abort.abort();
    throw error;
  });
  waitInQuickInput(context.ui, abort);
}

/** Keeps a quick input open for the next round's question. Closing it stops the rebalancing. */
function waitInQuickInput(ui: Prompter, abort: AbortController): void {
  const info = { title: l10n.t('Rebalance Clients'), message: l10n.t('Listing the clients') };
  ui.progress(info, () => once(abort.signal, 'abort')).catch(() => abort.abort());
}

/**
 * Lists the commands until the user asks to verify the result. They are shown in the quick input,
 * because it would cover an editor that showed them. Picking a row copies its host's commands.
 */
async function showCommands(
  { ui, copy }: RebalanceContext,
  title: string,
  scripts: readonly string[],
): Promise<void> {
  const rows = scripts.flatMap((script) =>
    script
      .trimEnd()
      .split('\n')
      .map((label, at) => ({ label, icon: at === 0 ? 'copy' : 'blank', value: { script } })),
  );

  for (let isCopied = false; ; isCopied = true) {
    const choice = await ui.pick<'copy' | 'verify' | { script: string }>({
      title,
      placeholder: l10n.t('Run the commands on the servers now, then verify the result'),
      items: [
        { label: l10n.t('Copy Commands'), icon: 'copy', value: 'copy' },
        { label: l10n.t('Verify and Continue'), icon: 'check', value: 'verify' },
        ...rows.map((row) => ({ ...row, group: '' })),
      ],
      active: isCopied ? 'verify' : 'copy',
    });
    if (choice === 'verify') return;
    await copy(choice === 'copy' ? scripts.join('') : choice.script);
  }
}

/** Disconnects clients in rounds, shows the progress, and reports the result. */
async function runPlan(
  context: RebalanceContext,
  firstPlan: RebalancePlan,
  options: RebalanceOptions,
  choice: MethodChoice,
  abort: AbortController,
): Promise<void> {
  const { ui, withProgress, reader, session, target, log } = context;
  let latestProgress = { rounds: 0, plan: firstPlan };
  const prompt = (scripts: readonly string[]): Promise<void> => {
    const title = l10n.t(
      'Round {0} · {1}',
      latestProgress.rounds + 1,
      describeLoadChange(latestProgress.plan),
    );
    return promptForCommands(context, title, scripts, abort);
  };

  const isManual = choice.method === 'manual';
  // Like any write, every step is logged, and refused if the connection has become read-only.
  const closer = createCloser(reader, isManual ? { ...choice, prompt } : choice, (action) => {
    requireWritable(session.writer, target);
    log.info(`${session.id}: rebalance: ${action}`);
  });

  const runRounds = async (report?: (text: string, percent: number) => void) => {
    await session.writer.checkEnsemble?.();
    return rebalance(reader, closer, { ...options, signal: abort.signal }, (progress) => {
      latestProgress = progress;
      report?.('', 100 * (1 - computeExcess(progress.plan) / computeExcess(firstPlan)));
    });
  };

  if (isManual) waitInQuickInput(ui, abort);

  const running = isManual
    ? runRounds()
    : withProgress(l10n.t('Rebalancing clients'), (signal, report) => {
        signal.addEventListener('abort', () => abort.abort());
        return runRounds(report);
      });

  const { prefixText } = choice;
  const correction =
    prefixText === undefined ? undefined : createCorrection(session.id, prefixText);
  const result = await running.catch((error: unknown) => {
    throw correction && error instanceof CloseFailed
      ? new FixableError(messageOf(error), correction)
      : error;
  });
  const hasWorked = result.closed > 0;
  if (prefixText !== undefined && hasWorked && prefixText !== context.prefix.read()) {
    await context.prefix.save(prefixText);
  }

  notifyResult(ui, result, correction);
}

/** Returns the button that starts over, and asks for the prefix again. */
const createCorrection = (connectionId: string, failedPrefix: string): NoticeAction => ({
  label: l10n.t('Edit Command…'),
  command: Commands.ensembleRebalance,
  argument: { connectionId, failedPrefix },
});

function notifyResult(
  ui: Prompter,
  { ending, plan, disturbed }: Awaited<ReturnType<typeof rebalance>>,
  correction: NoticeAction | undefined,
): void {
  if (ending === 'even') {
    const message = sentences(l10n.t('The load is now about even.'), describeLoads(plan));
    return ui.notify({ severity: 'info', message });
  }

  const summary = l10n.t('Disconnected {0}.', countClients(disturbed));
  const reasons = ending === 'limited' ? describeProtected(plan).map((line) => line.trim()) : [];

  ui.notify({
    severity: isSettled(ending) || ending === 'canceled' ? 'info' : 'warning',
    message: sentences(describeEnding(ending, plan), summary, ...reasons),
    actions: ending === 'nothingClosed' && correction ? [correction] : [],
  });
}

/** States the loads now and after any moves: `Clients: 30 / 0 / 0 → 5 to 15 on each server`. */
function describeLoadChange(plan: RebalancePlan): string {
  if (plan.moves.length === 0) return describeLoads(plan);

  const targets = plan.servers.map((server) => formatTarget(plan, server));
  const after = plan.willBeEven
    ? l10n.t('{0} on each server', targets[0] ?? '')
    : targets.join(' / ');
  return describeLoads(plan, `${formatLoads(plan)} → ${after}`);
}

/** Shows the plan, and asks how to carry it out or what to change about it. */
function askNextStep(ui: Prompter, plan: RebalancePlan, menu: MenuState): Promise<MenuAnswer> {
  const hasMoves = plan.moves.length > 0;
  const advice = menu.isReadOnly
    ? l10n.t('The connection is read-only, so this is only a preview.')
    : describeMoves(plan);

  const offersProtected =
    (plan.protectedCounts.size > 0 && !plan.isEven) || menu.included.length > 0;
  return ui.pick<MenuAnswer>({
    title: describeLoadChange(plan),
    placeholder: hasMoves ? advice : describePlan(plan),
    items: [
      ...(hasMoves && !menu.isReadOnly ? listMethodItems(menu) : []),
      ...(offersProtected ? [createIncludeItem(plan)] : []),
      createSwitchItem(plan),
      // This changes the settings, so it must never be the first row of a mere preview.
      ...(hasMoves && menu.isReadOnly ? listUnlockItems(menu.target) : []),
    ],
  });
}

function listMethodItems({ methods, prefix }: MenuState): PickItem<MenuAnswer>[] {
  const items: Record<CloseMethod, Omit<PickItem<CloseMethod>, 'value'>> = {
    prefix: {
      label: l10n.t('Close Connections for Me…'),
      description: prefix,
      detail: l10n.t('Runs ss -K on the servers, through a command such as ssh'),
      icon: 'play',
    },
    manual: {
      label: l10n.t('Show Me the Commands…'),
      detail: l10n.t('You run each round’s ss -K commands, and the result is verified'),
      icon: 'terminal',
    },
    simulated: {
      label: l10n.t('Close Connections for Me…'),
      detail: l10n.t('Simulated. On real servers, this runs ss -K through a command such as ssh'),
      icon: 'play',
    },
  };
  return methods.map((value) => ({ ...items[value], value }));
}

function listUnlockItems(target: WriteTarget): PickItem<MenuAnswer>[] {
  // Only its settings can make a workspace's connection writable.
  if (target.origin !== 'user') return [];

  return [
    {
      label: l10n.t('Allow Changes'),
      detail: l10n.t('{0} is read-only', formatTargetName(target)),
      icon: 'unlock',
      value: 'allow',
    },
  ];
}

const createIncludeItem = (plan: RebalancePlan): PickItem<MenuAnswer> => ({
  label: l10n.t('Include Protected Clients…'),
  description: plan.willBeEven ? '' : l10n.t('needed for an even result'),
  detail: [...plan.protectedCounts]
    .map(([kind, count]) => describeProtection(kind, count))
    .join(' · '),
  icon: 'shield',
  value: 'include',
});

const createSwitchItem = (plan: RebalancePlan): PickItem<MenuAnswer> => ({
  label:
    plan.by === 'requests'
      ? l10n.t('Balance Connections Instead')
      : l10n.t('Balance Request Rates Instead'),
  icon: 'arrow-swap',
  value: 'switch',
});

/** Asks which protected clients may be disconnected, and says what each would lose. */
function askIncluded(
  ui: Prompter,
  plan: RebalancePlan,
  chosen: readonly Includable[],
): Promise<Includable[]> {
  const costs = {
    locks: l10n.t('They may give up their locks'),
    leaders: l10n.t('Curator’s leaders step down, and Flink may fail over'),
    clickhouse: l10n.t('Their sessions end, and replicated tables are briefly read-only'),
    unknown: l10n.t('The servers refuse dump, so any client could hold a lock'),
  };

  return ui.pickMany({
    title: l10n.t('Rebalance Clients'),
    placeholder: l10n.t('Which protected clients may be disconnected?'),
    items: INCLUDABLE.filter((kind) => plan.protectedCounts.has(kind) || chosen.includes(kind)).map(
      (kind) => ({
        label: describeProtection(kind),
        detail: costs[kind],
        value: kind,
      }),
    ),
    chosen,
  });
}
