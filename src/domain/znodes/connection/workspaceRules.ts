// A workspace's settings can define connections, which we call presets. Anyone who can commit to the
// repository can write those settings, so this file limits which fields a preset may set.
// `connectionsSetting.ts` applies the rules when it merges the presets with the user's connections.

import type { ConnectionProfile } from './connection';
import type { connectionField } from './connectionEntry';

/** A field of a connection in the settings. */
type FieldName = keyof ReturnType<typeof connectionField>['fields'];

/**
 * Says whether a preset may set a field:
 * - `approved`: yes, once the user has approved its value.
 * - `stricter`: like `approved`, but the flag stays on if the user's connection with the same ID has it.
 * - `free`: yes, because the field only affects how the connection is displayed.
 * - `never`: no. The value comes from the user's connection, or is the default.
 */
type Rule = 'approved' | 'stricter' | 'free' | 'never';

/** The rule for every field. The type makes a new field an error until it is listed here. */
export const WORKSPACE_RULES = {
  id: 'approved',
  // The name is more than a label: `zkw` finds a connection by it.
  name: 'approved',
  connectString: 'approved',
  auth: 'approved',
  serverPrincipal: 'approved',
  tls: 'approved',
  addressMap: 'approved',
  allowReadOnly: 'approved',
  maxBuffer: 'approved',
  readOnly: 'stricter',
  production: 'stricter',
  folder: 'free',
  color: 'free',
  keepUndo: 'never',
  allowSharedPort: 'never',
  prometheus: 'never',
  adminPort: 'never',
  restartCommand: 'never',
  logCommand: 'never',
  membersCommand: 'never',
  rebalancePrefix: 'never',
} as const satisfies Record<FieldName, Rule>;

/** Lists the fields that have one of these rules. */
export const listFieldsWithRule = (...rules: Rule[]): FieldName[] =>
  (Object.keys(WORKSPACE_RULES) as FieldName[]).filter((field) =>
    rules.includes(WORKSPACE_RULES[field]),
  );

/**
 * Serializes the values that the user accepts by approving a preset. The approval stores this text,
 * and lapses when the preset no longer produces it.
 */
export const termsOf = (preset: ConnectionProfile, rules: Rule[] = ['approved', 'stricter']) =>
  JSON.stringify(listFieldsWithRule(...rules).map((field) => preset[field]));

/** Whether a connection must not be used until the user approves it. */
export const needsApproval = ({ origin, isApproved }: ConnectionProfile): boolean =>
  origin === 'workspace' && isApproved !== true;
