import { messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { commaList, sentences } from '../../domain/common/joinText';
import { parseQuantity, SECONDS } from '../../domain/common/quantity';
import { shellQuote } from '../../domain/common/shellQuote';
import { modelEnsemble, presenceOf } from '../../domain/health/monitoring/ensembleModel';
import type { RolloutOutcome, RolloutPreview } from '../../domain/operations/rollout/progress';
import { describeStep } from '../../domain/rollout/steps';
import { parseServerCommand } from '../../services/health/check/serverCommand';
import type { EnsembleSampler } from '../../services/health/monitor/sampler';
import {
  commandDriver,
  describePreparation,
  exampleCommand,
  listTouchedHosts,
} from '../../services/operations/rollout/commandDriver';
import type { RolloutDriver } from '../../services/operations/rollout/driver';
import { findFollowUp, formatReceipt } from '../../services/operations/rollout/ending';
import { KubectlDriver } from '../../services/operations/rollout/kubectlDriver';
import type { RolloutOptions, RolloutRisk } from '../../services/operations/rollout/options';
import { findPodGroup, type PodGroup } from '../../services/operations/rollout/podEnsemble';
import { previewRollout } from '../../services/operations/rollout/preview';
import {
  listRestartMethods,
  type RestartMethod,
} from '../../services/operations/rollout/restartMethods';
import { runRollout } from '../../services/operations/rollout/rollout';
import type { ZkClient } from '../../zk/api/client';
import { createNodeClient } from '../../zk/engine/nodeClient';
import { EXIT, JSON_OPTION, type OptionValues, UsageError } from '../shared/command';
import { listFlags, suggestOn } from '../shared/commandLine';
import { CONFIRM_OPTION, confirmChange } from '../shared/confirmation';
import {
  createSampler,
  type Ensemble,
  ENSEMBLE_OPTIONS,
  requireSharedPortIfNeeded,
  resolveEnsemble,
  withClient,
} from '../shared/ensemble';
import { isUsageFailure } from '../shared/failure';
import { formatName, printError, write } from '../shared/output';
import { endPreview } from '../shared/preview';
import { progress } from '../shared/progress';
import { askYesNo } from '../shared/prompt';
import {
  createProgressPrinter,
  formatOutcome,
  formatPreview,
  formatRolloutJson,
  formatFollowUp,
} from './rolloutOutput';

/** The options that `zkw restart` and `zkw members` share. */
export const ROLLOUT_OPTIONS = {
  apply: { type: 'boolean', help: l10n.t('carry out the steps') },
  run: {
    type: 'string',
    value: 'command',
    help: l10n.t('run this for each step, with {0} filled in', '{host} {id} {action} {servers}'),
  },
  manual: { type: 'boolean', help: l10n.t('print each step, and wait until the servers show it') },
  'log-command': {
    type: 'string',
    value: 'command',
    help: l10n.t('with --run, a command that prints a server’s log'),
  },
  on: { type: 'string', value: 'hosts', help: l10n.t('additional hosts that --run may act on') },
  'step-timeout': {
    type: 'string',
    value: 'time',
    default: '5min',
    help: l10n.t('how long a server may take to return'),
  },
  'stable-for': {
    type: 'string',
    value: 'time',
    help: l10n.t('how long to watch the first server, and at the end all of them (default: 60s)'),
  },
  ...JSON_OPTION,
  ...CONFIRM_OPTION,
  'allow-outage': {
    type: 'boolean',
    group: CONFIRM_OPTION.confirm.group,
    help: l10n.t('take steps that leave some or all clients without a server'),
  },
  'allow-unlocked': {
    type: 'boolean',
    group: CONFIRM_OPTION.confirm.group,
    help: l10n.t('go ahead if the lock can’t be created'),
  },
  ...ENSEMBLE_OPTIONS,
} as const;

export type RolloutValues = OptionValues<typeof ROLLOUT_OPTIONS> & {
  readonly kubectl?: boolean;
  readonly 'allow-degraded'?: boolean;
};

/** A command's own part of the shared flow. */
export interface RolloutJob extends Pick<RolloutOptions, 'resize' | 'only'> {
  /** Returns the command line that restarts these servers. */
  readonly formatResumeCommand?: (ids: readonly number[]) => string;
  /** The hosts in the command's own options. Like those of `--on`, they need no confirmation. */
  readonly typedHosts?: readonly string[];
  /** More properties for `--json`. */
  readonly json?: object;
  /** The questions before the first step, keyed by the missing flag that would answer each. */
  readonly questions?: Readonly<Record<string, string>>;
}

export interface RolloutContext {
  readonly sampler: EnsembleSampler;
  readonly client: ZkClient;
  readonly ensemble: Ensemble;
}

/**
 * Prints the steps. With `--apply` or `--manual`, it also carries them out.
 * @returns the exit code. For a preview, it says whether the first step is safe
 * @throws `UsageError` if the options are invalid, or leave a question or the restart method open
 * @throws `UserError` if the connection is read-only, or the driver's check fails
 */
export async function runRolloutCommand(
  context: RolloutContext,
  values: RolloutValues,
  job: RolloutJob,
): Promise<number> {
  const { sampler, client, ensemble } = context;
  const { resize, only } = job;
  const isResize = resize !== undefined;

  const methods = await listOpenMethods(context, values, isResize);
  const ownMethod = methods.find((method) => method.kind === 'own');
  const builtInDriver = values.kubectl ? new KubectlDriver(choosePods(sampler)) : ownMethod?.driver;
  const { stepTimeoutMs, stableMs = ownMethod?.stableMs } = checkOptions(values);
  const acceptsLackOfRoom = values['allow-outage'];
  const options = { sampler, resize, only, stepTimeoutMs, stableMs, acceptsLackOfRoom };

  const preview = await whileChecking(previewRollout(options, builtInDriver));
  await builtInDriver?.check?.(preview);
  // A rollout waits for obstacles to pass, but neither time nor a flag can supply an address.
  const acts = (values.apply || values.manual) && !preview.needsAddresses;
  if (!values.json) await write(formatPreview(preview, acts));
  if (!acts) {
    if (values.json) await write(formatRolloutJson(preview, job.json));
    return endRolloutPreview(preview, methods, isResize, ensemble);
  }

  await confirmChange({ ...values, client, ensemble });
  const confirmedRows = await confirmHosts(preview, values, job, ensemble);

  const driver =
    builtInDriver ?? chooseDriver(confirmedRows, values, isResize, ensemble.saved?.logCommand);
  const outcome = await act(options, driver, values);

  const receipt = formatReceipt(options, outcome);
  const followUp = await findFollowUp(options, outcome);
  if (values.json) {
    const result = { ...outcome, receipt, connectString: followUp?.connectString };
    await write(formatRolloutJson(preview, job.json, result));
  } else {
    await write(formatOutcome(outcome) + receipt);
    const connection = [ensemble.name, ...listFlags(ENSEMBLE_OPTIONS, values)];
    if (followUp) await write(formatFollowUp(followUp, connection));
    await printResumeCommand(outcome, job);
  }

  return outcome.ending === 'done' ? EXIT.ok : EXIT.failed;
}

/** Shows progress while the servers are sampled, which takes many round trips. */
export function whileChecking<T>(checking: Promise<T>): Promise<T> {
  progress.start(l10n.t('Checking the servers'));
  return checking.finally(() => progress.stop());
}

/**
 * Lists the restart methods, or none if an option has already chosen one.
 * @throws UsageError if the user wants to act, and has yet to choose
 */
async function listOpenMethods(
  { sampler, ensemble }: RolloutContext,
  values: RolloutValues,
  isResize: boolean,
): Promise<RestartMethod[]> {
  if (values.kubectl === true || values.manual || values.run !== undefined) return [];

  const methods = await listRestartMethods(sampler, { isResize });
  if (values.apply && !methods.some(({ kind }) => kind === 'own')) {
    throw new UsageError(describeMethods(methods, isResize, ensemble));
  }

  return methods;
}

/** Says what to do after a preview, and returns the exit code. */
function endRolloutPreview(
  { verdict }: RolloutPreview,
  methods: readonly RestartMethod[],
  isResize: boolean,
  ensemble: Ensemble,
): number {
  const isBlocked = verdict === 'unsafe' || verdict === 'unknown';
  const nextStep = isBlocked
    ? l10n.t('resolve the problem above, then run this again')
    : describeMethods(methods, isResize, ensemble);
  endPreview(verdict === 'done' ? undefined : nextStep);

  // A restart has no steps only if it names no member.
  return verdict === 'done' && !isResize ? EXIT.inconclusive : GATE[verdict];
}

/**
 * Asks the job's questions, and whether `--run` may act on hosts that the user didn't name.
 * @returns the rows of the servers that it may act on
 * @throws UsageError if a question stays open
 */
async function confirmHosts(
  preview: RolloutPreview,
  values: RolloutValues,
  job: RolloutJob,
  ensemble: Ensemble,
): Promise<RolloutPreview['rows']> {
  const namedHosts = [
    ...ensemble.address.hosts.map(({ host }) => host),
    ...(values.on ?? '').split(','),
    ...(job.only ?? []),
    ...(job.typedHosts ?? []),
  ];
  // The other hosts come from the servers.
  const otherHosts = listTouchedHosts(preview).filter((host) => !namedHosts.includes(host));

  const questions = { ...job.questions };
  if (values.run !== undefined && otherHosts.length > 0) {
    const flag = suggestOn(values.on, otherHosts);
    questions[flag] = l10n.t('Run the command for {0} too?', commaList(otherHosts));
  }

  await requireAnswers(questions, preview, values);
  return preview.rows.filter(({ host }) => [...namedHosts, ...otherHosts].includes(host));
}

/** Prints how to restart the servers that the rollout didn't reach, if there are any. */
async function printResumeCommand(
  { rest, canResume }: RolloutOutcome,
  job: RolloutJob,
): Promise<void> {
  const commandLine = rest.length > 0 && job.formatResumeCommand?.(rest);
  if (!commandLine) return;

  await write(
    canResume
      ? `${l10n.t('To restart the rest, run:')}\n  ${commandLine}\n`
      : `${l10n.t('Left to restart afterward: server {0}.', commaList(rest))}\n`,
  );
}

/**
 * Checks the options and connects.
 * @param describeOutage says what to do if the servers run without a quorum
 * @throws UserError with that text
 */
export async function withServers(
  connection: string,
  values: RolloutValues,
  describeOutage: () => string,
  task: (context: RolloutContext) => Promise<number>,
): Promise<number> {
  checkOptions(values);
  const found = await resolveEnsemble(connection, values);
  requireSharedPortIfNeeded(found);
  // A session in read-only mode would hide that the quorum is lost.
  const ensemble = { ...found, clientOptions: { ...found.clientOptions, allowReadOnly: false } };
  const { connectString, route, clientOptions } = ensemble;
  let sampler = undefined as EnsembleSampler | undefined;
  const open = (client: ZkClient): RolloutContext => {
    sampler = createSampler({ connectString, ...route }, client, clientOptions, ensemble.saved);
    return { sampler, client, ensemble };
  };

  progress.start(l10n.t('Connecting'));
  try {
    return await withClient(ensemble, (client) => task(open(client)));
  } catch (error) {
    if (sampler || isUsageFailure(error)) throw error;

    const client = createNodeClient({ connectString });
    await client.close();
    const { sample } = await open(client).sampler.sampleNow();
    const isRunning = sample.members.some(
      (member) => presenceOf(member, sample).state === 'outside',
    );
    if (!isRunning || modelEnsemble(sample).hasQuorum) throw error;
    throw new UserError(describeOutage());
  } finally {
    sampler?.dispose();
  }
}

const GATE = {
  safe: EXIT.ok,
  done: EXIT.ok,
  consent: EXIT.failed,
  unsafe: EXIT.failed,
  unknown: EXIT.inconclusive,
} as const;

/** Names the flags of each method. If the user has chosen one, only `--apply` is missing. */
function describeMethods(
  methods: readonly RestartMethod[],
  isResize: boolean,
  { route, saved }: Ensemble,
): string {
  const flags = {
    own: '--apply',
    guided: '--manual',
    kubectl: '--apply --kubectl',
    command: `--apply --run ${shellQuote(exampleCommand(isResize, { ...route, logCommand: saved?.logCommand }))}`,
  };
  return l10n.t(
    'to make the change, add {0}',
    methods.map(({ kind }) => flags[kind]).join(' | ') || '--apply',
  );
}

/** Checks the options, and returns the times that they set. */
function checkOptions({
  run,
  'log-command': logCommand,
  manual,
  ...values
}: RolloutValues): Pick<RolloutOptions, 'stepTimeoutMs' | 'stableMs'> {
  if ([manual, values.kubectl, run].filter(Boolean).length > 1) {
    throw new UsageError(l10n.t('choose one of {0}', '--manual, --kubectl, --run'));
  }

  try {
    for (const text of [run, logCommand]) if (text !== undefined) parseServerCommand(text);
  } catch (error) {
    throw new UsageError(messageOf(error));
  }

  const parseMs = (name: 'step-timeout' | 'stable-for', least: number): number | undefined => {
    const text = values[name];
    if (text === undefined) return undefined;

    const seconds = parseQuantity(text, { ...SECONDS, bare: 's' }) ?? -1;
    if (seconds >= least && seconds <= 3600) return 1000 * seconds;
    throw new UsageError(l10n.t('{0} takes a time between {1} and 1h', `--${name}`, `${least}s`));
  };

  return { stepTimeoutMs: parseMs('step-timeout', 1), stableMs: parseMs('stable-for', 0) };
}

function choosePods({ route }: EnsembleSampler): PodGroup {
  const pods = findPodGroup(route);
  if (!pods) {
    throw new UsageError(
      l10n.t('--kubectl needs a saved connection that reaches the pods through Kubernetes'),
    );
  }

  printError(`StatefulSet ${formatName(`${pods.context}/${pods.namespace}/${pods.name}`)}`);
  return pods;
}

/** @throws UsageError that names every missing flag, unless the user answers yes in a terminal */
async function requireAnswers(
  questions: Readonly<Record<string, string>>,
  { remaining, lackOfRoom }: RolloutPreview,
  values: RolloutValues,
): Promise<void> {
  const open = Object.entries(questions);
  while (open[0] && (await askYesNo(open[0][1]))) open.shift();
  if (open.length === 0) return;

  // The rollout itself would ask about an outage next.
  const hasOutage = lackOfRoom.length > 0 || remaining.some(({ consent }) => consent === 'outage');
  if (hasOutage && !values['allow-outage']) {
    open.push(['--allow-outage', l10n.t('Accept an outage?')]);
  }

  const flags = open.map(([flag]) => flag).join(' ');
  throw new UsageError(
    sentences(...open.map(([, question]) => question), l10n.t('If so, add {0}', flags)),
  );
}

function chooseDriver(
  confirmed: RolloutPreview['rows'],
  { run, 'log-command': logCommand }: RolloutValues,
  isResize: boolean,
  savedLogCommand: string | undefined,
): RolloutDriver {
  if (run === undefined) {
    return {
      isManual: true,
      act(action) {
        const { step, host, change } = action;
        const what = l10n.t('{0} ({1})', describeStep(step, isResize), host);
        printError(
          l10n.t('your turn: {0}. Waiting for the servers to show it; Ctrl+C stops', what),
        );
        for (const line of describePreparation(action)) printError(line);
        for (const line of change?.lines ?? []) process.stderr.write(`${line}\n`);
        return Promise.resolve();
      },
    };
  }

  const folder = process.cwd();
  const logs =
    logCommand === undefined ? { logCommand: savedLogCommand } : { logCommand, logFolder: folder };
  return commandDriver({ command: run, folder, ...logs, confirmed });
}

const CONSENT_FLAGS = {
  outage: 'allow-outage',
  crowded: 'allow-outage',
  degraded: 'allow-degraded',
  unlocked: 'allow-unlocked',
} as const;

async function act(options: RolloutOptions, driver: RolloutDriver, values: RolloutValues) {
  const stop = new AbortController();
  const abort = new AbortController();
  const interrupt = (): void => {
    if (stop.signal.aborted) return abort.abort();
    printError(l10n.t('stopping after this step; press Ctrl+C again to exit at once'));
    stop.abort();
  };

  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  const askConsent = async (risk: RolloutRisk, text: string) => {
    const flag = CONSENT_FLAGS[risk];
    if (values[flag]) return true;
    if (await askYesNo(l10n.t('{0} Go ahead?', text))) return true;
    throw new UsageError(sentences(text, l10n.t('To go ahead, add {0}.', `--${flag}`)));
  };

  const onProgress = createProgressPrinter(driver);
  try {
    return await runRollout(
      { ...options, stopSignal: stop.signal, signal: abort.signal, onProgress, askConsent },
      driver,
    );
  } finally {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}
