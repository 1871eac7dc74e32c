import { isObject } from '../../../base/json';
import * as l10n from '../../../base/l10n';
import { COMMAND_FIELDS, type ConnectionProfile, hasSameClientOptions } from './connection';
import { parseEntry } from './connectionEntry';
import { withTls } from './connectionTls';
import { listFieldsWithRule, termsOf } from './workspaceRules';

const OPERATION_FIELDS = ['adminPort', ...COMMAND_FIELDS] as const;

interface ParsedProfiles {
  readonly profiles: readonly ConnectionProfile[];
  /**
   * Messages for the log. They name the entry and the rule but never a value, which could be a
   * secret.
   */
  readonly problems: readonly string[];
}

/**
 * Parses the connections setting. Invalid entries are skipped and reported as problems. Omitted
 * fields get safe defaults: read-only, no credentials, undo enabled, and the ID as the name.
 */
export function parseProfiles(raw: unknown, origin: ConnectionProfile['origin']): ParsedProfiles {
  const profiles: ConnectionProfile[] = [];
  const problems: string[] = [];
  const ids = new Set<string>();
  const scope = origin === 'user' ? l10n.t('user settings') : l10n.t('workspace settings');
  if (raw !== undefined && raw !== null && !Array.isArray(raw)) {
    problems.push(`connections (${scope}): ${l10n.t('The setting must be a list.')}`);
  }

  for (const [index, entry] of entriesOf(raw).entries()) {
    const where = `connections[${index}] (${scope})`;
    const { allowed, ignored } = origin === 'workspace' ? restrict(entry) : { allowed: entry };
    if (ignored) problems.push(`${where}: ${l10n.t('Only user settings can set {0}.', ignored)}`);

    const parsed = parseEntry(allowed, origin);
    const problem = typeof parsed === 'string' ? parsed : checkDuplicateId(ids, parsed.id);
    if (problem) problems.push(`${where}: ${problem}`);
    if (problem || typeof parsed === 'string') continue;
    ids.add(parsed.id);
    profiles.push(parsed);
  }

  return { profiles, problems };
}

/** Keeps the fields that a workspace may set, and names the known ones that it may not. */
function restrict(entry: unknown): { allowed: unknown; ignored?: string } {
  if (!isObject(entry)) return { allowed: entry };

  const isSet = (field: string): boolean => field in entry;
  const fields = listFieldsWithRule('approved', 'stricter', 'free').filter(isSet);
  return {
    allowed: Object.fromEntries(fields.map((field) => [field, entry[field]])),
    ignored: listFieldsWithRule('never').filter(isSet).join(', '),
  };
}

function checkDuplicateId(ids: ReadonlySet<string>, id: string): string | undefined {
  return ids.has(id) ? l10n.t('An earlier entry has the same id.') : undefined;
}

/**
 * Merges user profiles and workspace presets. A preset replaces the user profile with the same ID,
 * within `WORKSPACE_RULES`. One that merely repeats that profile needs no approval.
 * @param presets from `parseProfiles`, which drops the fields that a workspace can never set
 * @param approvals the `termsOf` the presets that the user has approved, by ID
 */
export function mergeProfiles(
  user: readonly ConnectionProfile[],
  presets: readonly ConnectionProfile[],
  approvals: Readonly<Record<string, unknown>>,
): readonly ConnectionProfile[] {
  const merged = new Map(user.map((profile) => [profile.id, profile]));
  for (const preset of presets) {
    const own = merged.get(preset.id);
    const isRepeated = own && termsOf(own, ['approved']) === termsOf(preset, ['approved']);
    const inherited = listFieldsWithRule('never').map((field) => [field, own?.[field]] as const);
    const turnedOn = listFieldsWithRule('stricter').filter((field) => own?.[field]);
    merged.set(preset.id, {
      ...preset,
      // The user's Prometheus and commands describe the user's servers, and no others.
      ...(own &&
        (hasSameClientOptions(own, preset)
          ? Object.fromEntries(inherited)
          : { keepUndo: own.keepUndo })),
      ...Object.fromEntries(turnedOn.map((field) => [field, true])),
      isApproved: isRepeated === true || approvals[preset.id] === termsOf(preset),
    });
  }

  return [...merged.values()];
}

/**
 * Returns the setting with the profile added or replaced. Unknown keys and invalid entries are preserved.
 */
export function withProfile(raw: unknown, profile: ConnectionProfile): unknown[] {
  const entries = listEntriesToKeep(raw);
  const at = entries.findIndex((entry) => defines(entry, profile.id));
  const { tls: tlsBefore, ...before } = (at < 0 ? {} : entries[at]) as Record<string, unknown>;
  const { id, name, connectString, readOnly, auth, tls, addressMap } = profile;
  const { production, keepUndo, allowReadOnly, serverPrincipal, folder, color } = profile;
  const entry = {
    ...before,
    id,
    name,
    connectString,
    readOnly,
    production,
    keepUndo,
    auth,
    ...(serverPrincipal !== undefined && { serverPrincipal }),
    ...(tls && { tls: withTls(tlsBefore, tls) }),
    addressMap, // undefined removes it
    allowSharedPort: profile.allowSharedPort,
    prometheus: profile.prometheus,
    ...(allowReadOnly !== undefined && { allowReadOnly }),
    ...(profile.maxBuffer !== undefined && { maxBuffer: profile.maxBuffer }),
    ...Object.fromEntries(
      OPERATION_FIELDS.flatMap((field) =>
        profile[field] === undefined ? [] : [[field, profile[field]]],
      ),
    ),
    ...(folder !== undefined && { folder }),
    ...(color !== undefined && { color }),
  };
  return at < 0 ? [...entries, entry] : entries.with(at, entry);
}

/** Returns the setting without the valid entries that have this ID. */
export function withoutProfile(raw: unknown, id: string): unknown[] {
  return listEntriesToKeep(raw).filter((entry) => !defines(entry, id));
}

/** Lists the IDs in the setting. Those of invalid entries count, since the user may yet correct them. */
export function listEntryIds(raw: unknown): string[] {
  return listEntriesToKeep(raw)
    .map(idOf)
    .filter((id) => typeof id === 'string');
}

/** Whether an entry of the user settings is the connection with this ID. An invalid one is hidden. */
function defines(entry: unknown, id: string): boolean {
  return idOf(entry) === id && typeof parseEntry(entry, 'user') !== 'string';
}

/** An entry that was written without the list around it must survive a save too. */
function listEntriesToKeep(raw: unknown): unknown[] {
  return Array.isArray(raw) || raw === undefined || raw === null ? entriesOf(raw) : [raw];
}

function entriesOf(raw: unknown): unknown[] {
  return Array.isArray(raw) ? (raw as unknown[]) : [];
}

function idOf(entry: unknown): unknown {
  return typeof entry === 'object' && entry !== null ? (entry as { id?: unknown }).id : undefined;
}
