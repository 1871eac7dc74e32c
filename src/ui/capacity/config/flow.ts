import { isDeepStrictEqual } from 'node:util';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import type { ConfigTarget } from '../../../domain/capacity/config/common/file';
import { type ConfigChanges, configChanges } from '../../../domain/capacity/config/configChanges';
import type { FileChange } from '../../../domain/capacity/config/merge/merge';
import { findOtherPlan, toConfigFolder } from '../../../domain/capacity/config/planFolder';
import { parsePlanHost } from '../../../domain/capacity/inputs/hosts';
import { parsePlan } from '../../../domain/capacity/plan/document';
import { changeInputs } from '../../../domain/capacity/plan/edit';
import type { PlanFacts } from '../../../domain/capacity/report/plan';
import { commaList, sentences } from '../../../domain/common/joinText';
import { isProblems } from '../../../domain/common/problem';
import { hostText } from '../../../domain/common/serverLine';
import { expectNextPrompt } from '../../shared/prompts/answeredPrompt';
import type { Notice, Prompter, PromptHeader } from '../../shared/prompts/prompter';
import { plainText } from '../../shared/text/plainText';
import {
  askConfigQuestions,
  type ConfigChoices,
  type ConfigFolder,
  pathIn,
  planFileOf,
  readIn,
  type TargetChoice,
  type WriteRequest,
} from './questions';

export interface ConfigContext {
  readonly ui: Prompter;
  readonly folder: ConfigFolder;
  /** The plan itself remembers the folder. */
  readonly remember: (chosen: Omit<TargetChoice, 'folder'>) => Promise<void>;
  /** Returns follow-up actions for the success notification. */
  readonly next?: (
    chosen: TargetChoice,
    changes: readonly FileChange[],
  ) => NonNullable<Notice['actions']>;
}

/**
 * Prompts for the targets and folder, previews the changes, and writes them after the user
 * confirms.
 */
export async function writeConfigFiles(
  request: WriteRequest,
  context: ConfigContext,
): Promise<void> {
  await askConfigQuestions(request, context.ui, context.folder, (chosen, header) =>
    reviewAndWrite(request, chosen, header, context),
  );
}

async function reviewAndWrite(
  request: WriteRequest,
  chosen: ConfigChoices,
  header: PromptHeader,
  context: ConfigContext,
): Promise<'choose' | undefined> {
  const { ui, folder, remember, next } = context;
  const { targets, name } = chosen;
  await remember({ targets, name });
  const found = await computeChanges(request, chosen, context);
  const { changes } = found;
  const notes = [...found.notes, ...targetNotes(chosen.targets, changes)];
  const pending = changes.filter(({ kind }) => kind === 'new' || kind === 'changed');
  const skipped = changes.filter(({ kind }) => kind === 'foreign').map(({ path }) => path);
  if (pending.length === 0) {
    const recorded = await recordInPlan(request, chosen, found.servers, folder);
    if (recorded.length > 0) await folder.write(recorded);
    ui.notify({ severity: 'info', message: nothingText(changes, skipped) });
    showNotes(notes, ui);
    return undefined;
  }
  for (const { path } of pending) {
    const refusal = await folder.refusal(path);
    if (refusal !== undefined) throw new UserError(refusal);
  }
  const other = await findOtherPlan(planFileOf(request), (paths) =>
    readIn(folder, chosen.folder, paths).catch(() => new Map<string, string>()),
  );
  const warnings = [
    ...(other ? [{ label: l10n.t('This folder has the files of {0}', plainText(other)) }] : []),
    ...missedItems(chosen.facts),
  ];
  if (pending.some(({ kind }) => kind === 'changed')) await folder.showChanges(pending);
  if ((await confirm(warnings, header, changes, pending, context)) === 'choose') return 'choose';
  // Files may have changed during the review, so verify that the preview is still accurate.
  const now = await computeChanges(request, chosen, context);
  if (JSON.stringify(now) !== JSON.stringify(found)) {
    throw new UserError(
      l10n.t(
        'A file changed while you were reviewing the changes, so nothing was written. Try again.',
      ),
    );
  }
  await folder.write([...pending, ...(await recordInPlan(request, chosen, found.servers, folder))]);
  ui.notify({
    severity: skipped.length > 0 ? 'warning' : 'info',
    message: doneText(pending.length, chosen.folder, skipped),
    ...(next && { actions: next(chosen, pending) }),
  });
  showNotes(notes, ui);
  return undefined;
}

/** Returns the change that has the plan remember its folder, its hosts and TLS, if there is one. */
async function recordInPlan(
  { planPath: path }: WriteRequest,
  chosen: ConfigChoices,
  servers: ConfigChanges['servers'],
  folder: ConfigFolder,
): Promise<FileChange[]> {
  if ((await folder.refusal(path)) !== undefined) return [];
  const text = (await folder.read([path])).get(path) ?? '';
  const document = parsePlan(text);
  if (isProblems(document)) return [];
  const { configFolder, ensemble } = document.input;
  const entries = servers
    .map(({ id, host, isNew }) => {
      // A running server's entry also has its ports.
      const entry = isNew ? undefined : ensemble.hosts[id];
      return [String(id), entry ?? hostText(host)] as const;
    })
    .filter((entry) => parsePlanHost(...entry));
  const hosts = servers.length > 0 ? Object.fromEntries(entries) : ensemble.hosts;
  const inputs = [
    [['configFolder'], configFolder, toConfigFolder(path, chosen.folder) ?? configFolder],
    [['ensemble', 'hosts'], ensemble.hosts, hosts],
    [['ensemble', 'tls'], ensemble.tls, ensemble.tls || chosen.facts.input.ensemble.tls],
  ] as const;
  const changed = changeInputs(
    text,
    inputs.flatMap(([at, was, value]) =>
      isDeepStrictEqual(was, value) ? [] : { path: at, value },
    ),
  );
  return changed === text ? [] : [{ kind: 'changed', path, text: changed }];
}

/** Shows each note separately, because VS Code truncates long notifications. */
function showNotes(notes: readonly string[], ui: Prompter): void {
  for (const message of notes) ui.notify({ severity: 'warning', message });
}

/** Computes the changes, translating paths between the output folder and the workspace folder. */
async function computeChanges(
  request: WriteRequest,
  { facts, targets, folder: base, name, hosts }: ConfigChoices,
  { folder }: ConfigContext,
): Promise<Omit<ConfigChanges, 'notes'> & { notes: string[] }> {
  const at = (path: string): string => pathIn(base, path);
  const options = { targets: new Set(targets), planFile: planFileOf(request), name, hosts };
  const found = await configChanges(facts, options, (paths) => readIn(folder, base, paths));
  if (isProblems(found)) {
    const texts = found.map(({ where, message }) => `${at(where)}: ${message}`);
    throw new UserError(l10n.t('Nothing was written. {0}', sentences(texts)));
  }
  return {
    changes: found.changes.map((change) => ({ ...change, path: at(change.path) })),
    notes: found.notes.map(({ path, text }) => text(at(path))),
    servers: found.servers,
  };
}

type Answer = FileChange | 'write' | 'choose' | 'warning';

/** Lists the files and previews each selection until the user confirms or cancels. */
async function confirm(
  warnings: readonly { label: string; detail?: string }[],
  header: PromptHeader,
  changes: readonly FileChange[],
  pending: readonly FileChange[],
  { ui, folder }: ConfigContext,
): Promise<'write' | 'choose'> {
  const kinds = {
    new: { icon: 'diff-added', text: l10n.t('new') },
    changed: { icon: 'diff-modified', text: l10n.t('changed') },
    unchanged: { icon: 'check', text: l10n.t('unchanged') },
    foreign: { icon: 'circle-slash', text: l10n.t('skipped: not generated from a plan') },
  };
  // Keep the previewed file active so that a second Enter does not write the files.
  for (let active: Answer = 'write'; ;) {
    const answer: Answer = await ui.pick<Answer>({
      ...header,
      placeholder: l10n.t('Write these files, or choose one to preview it'),
      active,
      items: [
        { value: 'write', icon: 'save-all', ...writeItem(pending) },
        { value: 'choose', icon: 'gear', label: l10n.t('Choose Other Files or Another Folder…') },
        ...warnings.map((warning) => ({ value: 'warning' as const, icon: 'warning', ...warning })),
        ...changes.map((change) => ({
          value: change,
          label: change.path,
          icon: kinds[change.kind].icon,
          description: kinds[change.kind].text,
        })),
      ],
    });
    if (answer === 'write' || answer === 'choose') return answer;
    expectNextPrompt();
    if (answer !== 'warning') await folder.showChanges([answer]);
    active = answer;
  }
}

/** Returns the "Write N files" item of the confirmation quick pick. */
function writeItem(pending: readonly FileChange[]) {
  const changed = pending.filter(({ kind }) => kind === 'changed').length;
  const added = pending.length - changed;
  return {
    label:
      pending.length === 1 ? l10n.t('Write 1 file') : l10n.t('Write {0} files', pending.length),
    description: l10n.t('{0} new, {1} changed', added, changed),
  };
}

/** Returns a warning item if the plan misses any of its goals. */
function missedItems({ plan }: PlanFacts) {
  const missed = plan.goals.filter(({ isMet }) => !isMet);
  if (missed.length === 0) return [];
  return [
    {
      label: l10n.t('This plan needs a change'),
      detail: commaList(missed.map(({ label }) => label)),
    },
  ];
}

/** Returns warnings about selected targets that lack a prerequisite. */
function targetNotes(targets: readonly ConfigTarget[], changes: readonly FileChange[]): string[] {
  const has = (target: ConfigTarget): boolean => targets.includes(target);
  const notes: string[] = [];
  if (has('prometheus') && has('zoo') && !has('metrics')) {
    notes.push(
      l10n.t(
        'The alert rules need the metrics provider. Also choose Metrics if your build includes it.',
      ),
    );
  }
  if (has('pool') && !changes.some(({ path }) => /(^|\/)pool\//.test(path))) {
    notes.push(l10n.t('The plan has no pool for a program that uses this kind of file.'));
  }
  return notes;
}

/** Explains why there is nothing to write. */
function nothingText(changes: readonly FileChange[], skipped: readonly string[]): string {
  const same = changes.length - skipped.length;
  const text =
    changes.length === 0
      ? l10n.t('This plan has nothing to write for that choice.')
      : l10n.t('Nothing to write: all {0} files already match the plan.', same);
  return skipped.length === 0 ? text : sentences(text, skippedText(skipped));
}

/** Summarizes the written and skipped files. */
function doneText(count: number, folder: string, skipped: readonly string[]): string {
  const where = folder === '' ? '.' : folder;
  const text =
    count === 1
      ? l10n.t('1 file written to the folder {0}.', where)
      : l10n.t('{0} files written to the folder {1}.', count, where);
  return skipped.length === 0 ? text : sentences(text, skippedText(skipped));
}

const skippedText = (paths: readonly string[]): string =>
  l10n.t('Skipped (not generated from a plan): {0}.', commaList(paths));
