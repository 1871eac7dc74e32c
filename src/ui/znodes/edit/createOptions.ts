import { messageOf } from '../../../base/assert';
import * as l10n from '../../../base/l10n';
import { bytes } from '../../../domain/common/numbers';
import { isProblems } from '../../../domain/common/problem';
import { ALL_PERMISSIONS, type AclEntry } from '../../../domain/znodes/acl';
import { formatAcl, parseAcl } from '../../../domain/znodes/aclText';
import { displayName } from '../../../domain/znodes/displayName';
import { validateTtl } from '../../../domain/znodes/ttl';
import type { CreateMode } from '../../../zk/api/client';
import { describeTooLarge } from '../../../zk/api/errorText';
import { isMasked, readAcl } from '../../../zk/api/permission';
import { editDraft, type PickItem, type PromptHeader } from '../../shared/prompts/prompter';
import {
  type AclChoice,
  type Creation,
  type DataChoice,
  formatCreateTitle,
  isTtlMode,
} from './creation';
import { askDigestId, hasDigestLogin } from './digestUser';
import { TypedValue } from './typedValue';

/** Asks about one option, and stores the answer in the draft. */
type AskOption = (creation: Creation) => Promise<void>;

/** Lets the user change a new znode's type, ACL and data source, until they choose *Done*. */
export async function editCreateOptions(creation: Creation): Promise<void> {
  const { ui, draft } = creation;
  for (;;) {
    const askOption = await ui.pick<AskOption | 'done'>({
      title: formatCreateTitle(creation),
      placeholder: l10n.t('Choose an option to change'),
      items: [
        { label: l10n.t('Done'), icon: 'check', value: 'done' },
        ...Object.values(describeCreateOptions(creation)),
      ],
    });
    if (askOption === 'done') return;

    // *Back* must not leave a half-set option, such as a TTL type without a time.
    await editDraft(draft, () => askOption(creation));
  }
}

/** Returns the options, each with its current value and the prompt that changes it. */
export function describeCreateOptions({
  draft,
  parent,
}: Creation): Record<'type' | 'acl' | 'data', PickItem<AskOption>> {
  const { mode, ttlText, aclChoice, aclText, dataChoice, data } = draft;
  const modeLabel = modeItems().find(({ value }) => value === mode)?.label ?? mode;
  const aclLabel = aclItems(parent).find(({ value }) => value === aclChoice)?.label ?? aclChoice;

  return {
    type: {
      label: l10n.t('Type'),
      description: isTtlMode(mode) ? l10n.t('{0} ({1})', modeLabel, ttlText) : modeLabel,
      icon: 'symbol-enum',
      value: askMode,
    },
    acl: {
      label: l10n.t('ACL'),
      description: aclChoice === 'custom' ? displayName(aclText) : aclLabel,
      icon: 'shield',
      value: askAcl,
    },
    data: {
      label: l10n.t('Data'),
      description: dataChoice === 'typed' ? l10n.t('Ask in the next step') : bytes(data.length),
      icon: 'file',
      value: askData,
    },
  };
}

/** Asks for the create mode, and for the time to live if the mode needs one. */
async function askMode(creation: Creation): Promise<void> {
  const { ui, draft } = creation;
  draft.mode = await ui.pick({
    ...optionHeader(creation),
    placeholder: l10n.t('Choose how long the znode lives'),
    active: draft.mode,
    items: modeItems(),
  });
  if (isTtlMode(draft.mode)) await askTtl(creation);
}

async function askTtl(creation: Creation): Promise<void> {
  const { ui, draft } = creation;
  draft.ttlText = await ui.input({
    ...optionHeader(creation),
    prompt: l10n.t('Delete it after this long without changes, such as 30 s'),
    placeholder: '5 min',
    value: draft.ttlText,
    validate: validateTtl,
  });
}

/** Quick pick items for the seven create modes. */
function modeItems(): PickItem<CreateMode>[] {
  const counterHint = l10n.t('The server appends a ten-digit counter.');
  return [
    {
      label: l10n.t('Persistent'),
      detail: l10n.t('Stays until it is deleted.'),
      value: 'persistent',
    },
    { label: l10n.t('Persistent, sequential'), detail: counterHint, value: 'persistentSequential' },
    {
      label: l10n.t('Ephemeral'),
      detail: l10n.t('Deleted when this window disconnects or closes. Cannot have children.'),
      value: 'ephemeral',
    },
    { label: l10n.t('Ephemeral, sequential'), detail: counterHint, value: 'ephemeralSequential' },
    {
      label: l10n.t('Container'),
      detail: l10n.t(
        'Deleted after its last child is gone. Since 3.10, also if it gets none for 5 minutes. Requires 3.5 or later.',
      ),
      value: 'container',
    },
    {
      label: l10n.t('With time to live (TTL)'),
      detail: l10n.t('Deleted after a set time without changes or children.'),
      value: 'persistentTtl',
    },
    {
      label: l10n.t('With time to live (TTL), sequential'),
      detail: counterHint,
      value: 'persistentSequentialTtl',
    },
  ];
}

/** Asks where the initial data comes from, and loads it into the draft. */
async function askData(creation: Creation): Promise<void> {
  const { ui, draft, sources } = creation;
  const editor = sources.activeEditor();
  const items: PickItem<DataChoice>[] = [
    { label: l10n.t('Ask in the next step'), value: 'typed' },
    { label: l10n.t('From a file…'), value: 'file' },
    { label: l10n.t('From the clipboard'), value: 'clipboard' },
  ];
  if (editor) {
    const label = l10n.t('From the active editor');
    items.push({ label, description: editor.name, value: 'editor' });
  }

  for (;;) {
    draft.dataChoice = await ui.pick<DataChoice>({
      ...optionHeader(creation),
      placeholder: l10n.t('Choose the data of the znode'),
      active: draft.dataChoice,
      items,
    });

    const { isLoaded, problem } = await loadData(creation, editor?.text ?? '');
    if (isLoaded) return;
    if (problem) ui.notify({ severity: 'error', message: problem });
  }
}

interface LoadResult {
  readonly isLoaded: boolean;
  /** Why the data can't be used. A canceled file dialog needs no explanation. */
  readonly problem?: string | undefined;
}

/** Loads the data from the chosen source into the draft. A typed value is asked for later. */
async function loadData(creation: Creation, editorText: string): Promise<LoadResult> {
  const { ui, draft, sources } = creation;
  const loadText = (text: string): LoadResult => {
    draft.data = Buffer.from(text, 'utf8');
    const problem = validateSize(creation);
    return { isLoaded: problem === undefined, problem };
  };

  switch (draft.dataChoice) {
    case 'typed':
      return { isLoaded: true };
    case 'editor':
      return loadText(editorText);
    case 'clipboard':
      return loadText(await sources.readClipboard());
    case 'file': {
      const title = formatCreateTitle(creation);
      const file = await ui.pickFile({ title, action: l10n.t('Use as Data') });
      if (file === undefined) return { isLoaded: false };

      try {
        draft.data = await sources.readFile(file, creation.parent.session.client.maxBuffer);
        return { isLoaded: true };
      } catch (error) {
        return { isLoaded: false, problem: messageOf(error) };
      }
    }
  }
}

/**
 * Asks for the value in an input box, and stores it in the draft. The box turns pasted line breaks
 * into spaces, so `TypedValue` recovers them from the clipboard.
 */
export async function askTypedValue(creation: Creation): Promise<void> {
  const { ui, draft, sources } = creation;
  const typedValue = new TypedValue(draft.typedText, () => sources.readClipboard());

  let problem: string | undefined;
  for (;;) {
    const answer = await ui.input({
      ...optionHeader(creation),
      prompt: l10n.t('Stored as one line, in UTF-8. Quotes are part of the value.'),
      placeholder: l10n.t('Value of {0} (optional)', displayName(draft.name)),
      value: typedValue.text,
      problem,
      validate: (text) => {
        draft.data = Buffer.from(text, 'utf8');
        return validateSize(creation);
      },
      note: async (text) => {
        await typedValue.update(text);
        if (typedValue.lineCount === 1) return undefined;
        return l10n.t('Stored as {0} lines. Pasted line breaks are kept.', typedValue.lineCount);
      },
    });

    void typedValue.update(answer);
    if (await typedValue.settle()) break;
    problem = l10n.t(
      'The clipboard can’t be read, so any line breaks became spaces. Press Enter to store one line.',
    );
  }

  draft.typedText = typedValue.value;
  draft.data = Buffer.from(draft.typedText, 'utf8');
}

function validateSize({ draft: { data }, parent }: Creation): string | undefined {
  return data.length <= parent.session.client.maxBuffer
    ? undefined
    : l10n.t('The data is {0}: {1}.', bytes(data.length), describeTooLarge());
}

/** Asks which ACL to use. `create.ts` turns the choice into entries once the name is known. */
async function askAcl(creation: Creation): Promise<void> {
  const { ui, draft, parent } = creation;
  const parentAcl = await ui.progress(
    { ...optionHeader(creation), message: l10n.t('Reading the ACL') },
    () => readAcl(parent.session.client, parent.path),
  );

  draft.aclChoice = await ui.pick<AclChoice>({
    ...optionHeader(creation),
    placeholder: l10n.t('Choose who may read and change the znode'),
    active: draft.aclChoice,
    items: aclItems(parent).map((item) =>
      item.value === 'parent' ? { ...item, detail: describeParentAcl(parentAcl) } : item,
    ),
  });
  if (draft.aclChoice === 'custom') await askAclText(creation);
  if (draft.aclChoice === 'password') {
    const id = await askDigestId(ui, optionHeader(creation));
    draft.acl = [{ scheme: 'digest', id, permissions: ALL_PERMISSIONS }];
  }
}

function aclItems({ session }: Creation['parent']): PickItem<AclChoice>[] {
  return [
    { label: l10n.t('Same as the parent'), value: 'parent' },
    { label: l10n.t('Open'), detail: l10n.t('Full access for anyone.'), value: 'open' },
    hasDigestLogin(session)
      ? {
          label: l10n.t('A user with a password…'),
          detail: l10n.t('Full access for that user only.'),
          value: 'password',
        }
      : {
          label: l10n.t('Only the creator'),
          detail: l10n.t('Full access for your credentials only.'),
          value: 'creator',
        },
    { label: l10n.t('Custom…'), detail: 'scheme:id:cdrwa', value: 'custom' },
  ];
}

function describeParentAcl(acl: readonly AclEntry[]): string {
  return isMasked(acl)
    ? l10n.t('Partly hidden: only you and its visible entries get access.')
    : displayName(formatAcl(acl), 120);
}

async function askAclText(creation: Creation): Promise<void> {
  const { ui, draft } = creation;
  draft.aclText = await ui.input({
    ...optionHeader(creation),
    prompt: l10n.t(
      'Entries as scheme:id:permissions, separated by commas. Permissions: c d r w a.',
    ),
    placeholder: 'world:anyone:r,auth::cdrwa',
    value: draft.aclText,
    validate: (text) => {
      const acl = parseAcl(text);
      return isProblems(acl) ? acl[0].message : undefined;
    },
  });

  const acl = parseAcl(draft.aclText);
  if (!isProblems(acl)) draft.acl = acl;
}

/** The prompt for the value or an option counts as a second step, which gives it a *Back* button. */
function optionHeader(creation: Creation): PromptHeader {
  return { title: formatCreateTitle(creation), step: 2, totalSteps: 2 };
}
