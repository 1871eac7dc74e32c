import * as l10n from '@vscode/l10n';
import type { Exam } from '../domain/capacity/exam/exam';
import { examColumns, examRows, examSummary, machineText } from '../domain/capacity/exam/examText';
import { parsePlan } from '../domain/capacity/plan/document';
import { columnsOf, padded } from '../domain/columns';
import { planFacts, type PlanFacts } from '../domain/config/facts';
import { short } from '../domain/numbers';
import { isProblems } from '../domain/problem';
import { parseQuantity, SECONDS } from '../domain/quantity';
import { examine, type ExamStep } from '../zk/exam/examine';
import { examineLive, type LiveExamOptions } from '../zk/exam/live';
import { findInstallations } from '../zk/local/programs';
import { type CommandGroup, FAILED, readArguments, USAGE, UsageError } from './command';
import { type Confirmation, confirmLoad } from './confirmation';
import {
  accessTo,
  ENSEMBLE_OPTIONS,
  type EnsembleValues,
  samplerOf,
  withEnsemble,
} from './ensemble';
import { complain, write } from './output';
import { readPlanFile, refuse } from './planCommand';

const options = {
  ...ENSEMBLE_OPTIONS,
  live: { type: 'string' },
  confirm: { type: 'string' },
  json: { type: 'boolean', default: false },
  for: { type: 'string' },
} as const;

/** `zkw exam`: whether a plan keeps its promises. */
export const examCommand: CommandGroup = {
  names: ['exam'],
  usage: {
    'zkw exam <file>': l10n.t(
      "start a plan's servers on this machine, put load on them, kill some, and report which of the plan's promises they kept; the result is saved next to the plan",
    ),
    'zkw exam <file> --live <connect-string>': l10n.t(
      "raise an ensemble's load to that of a plan and report whether it performs as planned; stops when writes slow down or a session expires",
    ),
  },
  options,
  run,
};

async function run(argv: string[]): Promise<number> {
  const { values, positionals } = readArguments(argv, options);
  const [, path, ...rest] = positionals;
  if (path === undefined || rest.length > 0) throw new UsageError(l10n.t('exam takes one file'));
  const usual = values.live === undefined ? '2 min' : '1 min';
  const seconds = parseQuantity(values.for ?? usual, SECONDS);
  if (!seconds) throw new UsageError(l10n.t('--for takes a time such as 40 s'));
  const text = await readPlanFile(path);
  if (text === undefined) return USAGE;
  const document = parsePlan(text);
  if (isProblems(document)) return refuse(path, document, USAGE);
  const facts = planFacts(document.input);
  if (isProblems(facts)) return refuse(path, facts, FAILED);
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(name, () => stop.abort());
  const { signal } = stop;
  const exam = await (values.live === undefined
    ? examineHere(facts, { planFile: path, seconds, signal })
    : examineThere(facts, values.live, values, { planFile: path, seconds, signal }));
  if (exam.live !== '') complain(machineText(exam));
  await write(values.json ? `${JSON.stringify(exam)}\n` : tableOf(exam));
  return exam.promises.some(({ mark }) => mark === 'missed') || exam.ended.by !== 'itself'
    ? FAILED
    : 0;
}

type Conditions = Pick<LiveExamOptions, 'planFile' | 'seconds' | 'signal'>;

async function examineHere(facts: PlanFacts, conditions: Conditions): Promise<Exam> {
  const [installation] = await findInstallations(process.env);
  if (!installation)
    throw new Error(l10n.t('ZooKeeper was not found on the PATH, in ZOOKEEPER_HOME or in /opt'));
  return examine(facts, {
    ...conditions,
    installation,
    onStep: (step) => complain(STEPS[step]),
    onPredicted: (predicted) => complain(machineText(predicted)),
  });
}

async function examineThere(
  facts: PlanFacts,
  connectString: string,
  values: EnsembleValues & Pick<Confirmation, 'confirm'>,
  conditions: Conditions,
): Promise<Exam> {
  const { link, reach } = accessTo(connectString, values);
  return withEnsemble(connectString, values, async (client) => {
    await confirmLoad({ client, connectString, ...values });
    const sampler = samplerOf({ connectString, ...reach }, client);
    try {
      return await examineLive(facts, {
        ...conditions,
        name: connectString,
        client,
        sampler,
        link: { connectString, ...link },
        onLoad: (perSecond) => complain(l10n.t('{0} operations/s', short(perSecond))),
      });
    } finally {
      sampler.dispose();
    }
  });
}

const STEPS: Readonly<Record<ExamStep, string>> = {
  start: l10n.t('starting the servers'),
  machine: l10n.t('measuring this machine'),
  planned: l10n.t('putting the planned load on them'),
  knee: l10n.t('finding their maximum throughput'),
  failures: l10n.t('killing some of them'),
};

function tableOf(exam: Exam): string {
  const rows = [
    examColumns(),
    ...examRows(exam).map(({ label, planned, predicted, measured, outcome }) => [
      label,
      planned,
      predicted,
      measured,
      outcome,
    ]),
  ];
  const widths = examColumns().map((_, at) =>
    Math.max(...rows.map((row) => columnsOf(row[at] ?? ''))),
  );
  const lines = rows.map((row) => row.map((cell, at) => padded(cell, widths[at] ?? 0)).join('  '));
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n\n${examSummary(exam)}\n`;
}
