import * as l10n from '../../../../base/l10n';
import type { ConfigTarget } from '../../../../domain/capacity/config/common/file';
import { configChanges } from '../../../../domain/capacity/config/configChanges';
import type { FileChange } from '../../../../domain/capacity/config/merge/merge';
import type { EvaluatedPlan } from '../../../../domain/capacity/report/plan';
import { isProblems } from '../../../../domain/common/problem';
import type { PickItem, Prompter, PromptHeader } from '../../../shared/prompts/prompter';
import { wrapIntoRows } from '../../../shared/prompts/wrapIntoRows';
import type { Destination } from './destination';

/** What the user sees before anything is written. Paths are relative to `folder`. */
interface FileList {
  readonly folder: string;
  readonly changes: readonly FileChange[];
  readonly warnings: readonly string[];
  readonly optional: readonly PickItem<ConfigTarget[]>[];
}

/** Returns the optional targets that would add a file to `changes`. */
export async function listOptionalFiles(
  evaluated: EvaluatedPlan,
  destination: Destination,
  changes: readonly FileChange[],
): Promise<FileList['optional']> {
  const hasZooCfg = destination.targets.has('zoo');
  const candidates: PickItem<ConfigTarget[]>[] = [
    { label: l10n.t('Add the pool’s proxy configuration'), value: ['pool'] },
    // Containers always have metrics.
    hasZooCfg
      ? {
          label: l10n.t('Add metrics and alerts for Prometheus'),
          detail: l10n.t('Needs Apache’s release, not Debian’s'),
          value: ['metrics', 'prometheus'],
        }
      : { label: l10n.t('Add alerts for Prometheus'), value: ['prometheus'] },
  ];
  if (hasZooCfg) {
    candidates.push({
      label: l10n.t('Move the server list to zoo.cfg.dynamic'),
      detail: l10n.t('For adding and removing servers with reconfig'),
      value: ['dynamic'],
    });
  }

  const listed = new Set(changes.map(({ path }) => path));
  const items = [];
  for (const item of candidates) {
    const targets = new Set(item.value);
    // If a file can't be read or written, just don't offer it.
    const found = await configChanges(
      evaluated,
      { ...destination, targets },
      destination.read,
    ).catch(() => undefined);
    if (!found || isProblems(found)) continue;
    if (found.changes.some(({ path }) => !listed.has(path))) items.push(item);
  }

  return items;
}

/** As many characters as a row shows in a window that is 800 px wide. */
const WARNING_WIDTH = 58;

/** A number is the index of a warning. */
type Answer = 'write' | number | FileChange | ConfigTarget[];

/**
 * Lists the warnings and files, and previews each file that the user chooses.
 * @returns the targets to add, or undefined once the user confirms
 */
export async function reviewFiles(
  list: FileList,
  header: PromptHeader,
  ui: Prompter,
  show: (changes: readonly FileChange[]) => Promise<void>,
): Promise<ConfigTarget[] | undefined> {
  const kinds = {
    new: { icon: 'diff-added', description: l10n.t('new') },
    changed: { icon: 'diff-modified', description: l10n.t('changed') },
    edited: { icon: 'edit', description: l10n.t('edited; overwritten only if you agree') },
  };
  const items: PickItem<Answer>[] = [
    writeItem(list),
    ...list.warnings.flatMap((text, at) => wrapIntoRows(text, 'warning', at, WARNING_WIDTH)),
    // The list covers the top of the diff, so it leaves out the files that stay as they are.
    ...list.changes.flatMap((value) =>
      value.kind === 'unchanged'
        ? []
        : { label: value.path, ...kinds[value.kind], group: l10n.t('Config files'), value },
    ),
    ...list.optional.map((item) => ({ ...item, icon: 'add', group: l10n.t('Optional') })),
  ];
  const placeholder = l10n.t('Write these files, or choose one to preview it');
  // The chosen row stays active, so that a second Enter does not write the files.
  for (let active: Answer = 'write'; ;) {
    active = await ui.pick<Answer>({ ...header, placeholder, active, items });
    if (active === 'write') return undefined;
    if (Array.isArray(active)) return active;
    if (typeof active === 'object') await show([active]);
  }
}

function writeItem({ changes, folder }: FileList): PickItem<'write'> {
  const count = changes.filter(({ kind }) => kind !== 'unchanged').length;
  const item = { description: folder, value: 'write' } as const;
  if (count === 0) return { ...item, icon: 'check', label: l10n.t('Nothing to write') };

  const label = count === 1 ? l10n.t('Write 1 file') : l10n.t('Write {0} files', count);
  return { ...item, icon: 'save-all', label };
}

/** Asks about an edited file. Unlike a dialog, a quick pick lets the user scroll through the diff. */
export function askToOverwrite(path: string, title: string, ui: Prompter): Promise<boolean> {
  return ui.pick({
    title,
    placeholder: l10n.t('{0} was edited. Overwrite it?', path),
    active: false,
    items: [
      {
        label: l10n.t('Keep my file'),
        description: l10n.t('Writes no files'),
        value: false,
      },
      {
        label: l10n.t('Overwrite my edits'),
        description: l10n.t('The new file’s header says where edits belong'),
        value: true,
      },
    ],
  });
}
