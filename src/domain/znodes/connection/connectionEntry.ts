import * as l10n from '../../../base/l10n';
import { choice, flag, group, optional, text, integer } from '../../common/fields/fields';
import { readField } from '../../common/fields/readField';
import { isProblems, joinMessages } from '../../common/problem';
import { DEFAULT_MAX_BUFFER, MAX_MAX_BUFFER } from '../maxBuffer';
import { ADDRESS_MAP_FIELD } from './addressMap';
import { hasAddressPassword } from './addressPassword';
import { type ConnectionProfile, MAX_ID_LENGTH, COLORS } from './connection';
import { validateTlsFiles, tlsField } from './connectionTls';
import { PROMETHEUS_FIELD } from './prometheus';

/** Maximum name length in UTF-16 code units. */
export const MAX_NAME_LENGTH = 80;

const LONG = { max: 10_000 };
const ID = {
  fits: (id: unknown) => typeof id === 'string' && /^[a-z0-9-]+$/.test(id),
  expected: l10n.t('1 to {0} characters: a-z, 0-9 and -', MAX_ID_LENGTH),
};
const PRINCIPAL = {
  fits: isServerPrincipal,
  expected: l10n.t('a principal such as zookeeper/zk.example.com'),
};

/** The tree shows a connect string, and `zkw` gets it in a file, even if it can't be parsed. */
const NO_CREDENTIALS = {
  fits: (address: unknown) => !hasAddressPassword(String(address)),
  expected: l10n.t('addresses without credentials'),
};

/**
 * The schema of an entry in the `connections` setting. The fields are documented in package.json.
 */
export const connectionField = (origin: ConnectionProfile['origin']) =>
  group(
    '',
    {
      id: text('', { max: MAX_ID_LENGTH, rule: ID }),
      name: text('', { ...LONG, default: '' }),
      connectString: text('', { ...LONG, rule: NO_CREDENTIALS }),
      readOnly: flag('', true),
      production: flag('', false),
      keepUndo: flag('', true),
      auth: choice('', ['none', 'digest', 'sasl', 'kerberos'], 'none'),
      serverPrincipal: optional(text('', { ...LONG, rule: PRINCIPAL })),
      tls: optional(tlsField(origin)),
      addressMap: optional(ADDRESS_MAP_FIELD),
      allowSharedPort: optional(flag('')),
      allowReadOnly: optional(flag('')),
      maxBuffer: optional(integer('', { min: DEFAULT_MAX_BUFFER, max: MAX_MAX_BUFFER })),
      adminPort: optional(integer('', { min: 1, max: 65_535 })),
      restartCommand: optional(text('', LONG)),
      logCommand: optional(text('', LONG)),
      membersCommand: optional(text('', LONG)),
      rebalancePrefix: optional(text('', LONG)),
      prometheus: optional(PROMETHEUS_FIELD),
      folder: optional(text('', LONG)),
      color: optional(choice('', COLORS)),
    },
    { allowsOthers: true },
  );

/**
 * Parses one entry of the setting, or returns an error message that contains no values. Any invalid
 * field rejects the whole entry, because ignoring it could make the connection less secure.
 */
export function parseEntry(
  entry: unknown,
  origin: ConnectionProfile['origin'],
): ConnectionProfile | string {
  const read = readField(connectionField(origin), entry, {
    where: 'connection',
    hidesValues: true,
  });
  if (isProblems(read)) return joinMessages(read);

  const { id, name, folder, tls = {} } = read;
  return (
    validateTlsFiles(tls) ?? {
      ...read,
      name: cleanName(name) || id,
      ...(folder !== undefined && { folder: cleanName(folder) }),
      origin,
    }
  );
}

/** Whether the value has the form `service/host` or `service/host@REALM`. */
export function isServerPrincipal(value: unknown): value is string {
  return typeof value === 'string' && /^[\w.-]+\/[\w.-]+(?:@[\w.-]+)?$/.test(value);
}

/**
 * Makes a name safe for display: one line, no control or bidi characters, and at most
 * `MAX_NAME_LENGTH` long.
 */
export function cleanName(name: string): string {
  return name
    .replace(/[\p{Cc}\p{Cf}\s]+/gu, ' ')
    .slice(0, MAX_NAME_LENGTH)
    .trim();
}
