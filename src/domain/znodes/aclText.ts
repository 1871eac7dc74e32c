import * as l10n from '../../base/l10n';
import { commaList } from '../common/joinText';
import { invalid, type Problem, type Result } from '../common/problem';
import { ALL_PERMISSIONS, PERMISSIONS, type AclEntry } from './acl';
import { parseNetwork } from './connection/address';
import { displayName } from './displayName';

/** The permission letters, in the order that `zkCli` prints them. */
const LETTERS = [
  ['c', PERMISSIONS.create],
  ['d', PERMISSIONS.delete],
  ['r', PERMISSIONS.read],
  ['w', PERMISSIONS.write],
  ['a', PERMISSIONS.admin],
] as const;

/**
 * Finds the end of an entry by its permissions, because X.509 IDs contain commas and digest IDs
 * contain colons.
 */
const ENTRY = /\s*([A-Za-z][\w-]*):(.*?):([A-Za-z]+)\s*(?:,|$)/gsy;

/** A user name followed by a Base64 hash: SHA-1, or 256 or 512 bits with `digestAlg`. */
const DIGEST = /^[^:]+:(?=[A-Za-z0-9+/]+=*$)(?:[^=]{27}=|[^=]{43}=|[^=]{86}==)$/;

/** Formats permission bits as a subset of `cdrwa`. */
export function formatPermissions(permissions: number): string {
  return LETTERS.map(([letter, bit]) => ((permissions & bit) === 0 ? '' : letter)).join('');
}

/** Formats an entry like `digest:bob:hash:cdrwa`. */
export function formatAclEntry({ scheme, id, permissions }: AclEntry): string {
  return `${scheme}:${id}:${formatPermissions(permissions)}`;
}

/** Formats an ACL as comma-separated `scheme:id:cdrwa` entries, as `zkCli` accepts them. */
export function formatAcl(acl: readonly AclEntry[]): string {
  return acl.map(formatAclEntry).join(',');
}

/**
 * Parses the output of `formatAclEntry`. Does not check whether a server would accept the entry.
 */
export function parseAclEntry(text: string): AclEntry | undefined {
  const [, scheme, id, letters] = /^([^:]+):([^]*):([a-z]*)$/.exec(text) ?? [];
  const permissions = letters === undefined ? undefined : parsePermissions(letters);
  if (scheme === undefined || id === undefined || permissions === undefined) return undefined;
  return { scheme, id, permissions };
}

/** Parses `scheme:id:cdrwa,…`, or returns the problem with the first invalid entry. */
export function parseAcl(text: string): Result<AclEntry[], [Problem]> {
  if (text.trim() === '') {
    return invalid(l10n.t('Enter at least one entry, for example world:anyone:r'));
  }

  const acl: AclEntry[] = [];
  let end = 0;
  for (const [found, scheme = '', id = '', letters = ''] of text.matchAll(ENTRY)) {
    end += found.length;
    const permissions = parsePermissions(letters);
    if (permissions === undefined) {
      return invalid(describeInvalidPermissions(maskPasswords(found.trim())));
    }

    const entry = { scheme, id, permissions };
    const problem = validateAclEntry(entry);
    if (problem) return invalid(problem);
    acl.push(entry);
  }

  const rest = text.slice(end).trim();
  if (rest !== '' || text.trimEnd().endsWith(',')) {
    return invalid(
      l10n.t(
        '“{0}” is not an entry. Use scheme:id:permissions, separated by commas.',
        maskPasswords(rest),
      ),
    );
  }

  return acl;
}

/**
 * Says why the server would reject an entry, or would accept but never match it. Other schemes only
 * need a non-empty ID.
 */
export function validateAclEntry({ scheme, id, permissions }: AclEntry): string | undefined {
  const entry = maskPasswords(`${scheme}:${id}`);
  if (permissions < 1 || permissions > ALL_PERMISSIONS) return describeInvalidPermissions(entry);
  switch (scheme) {
    case 'world':
      if (id === 'anyone') return undefined;
      return l10n.t('“{0}”: the only id in the world scheme is anyone.', entry);
    case 'auth':
      if (id === '') return undefined;
      return l10n.t('“{0}”: the auth scheme has no id. It refers to the current user.', entry);
    case 'digest':
      if (DIGEST.test(id)) return undefined;
      return /^[^:]*:x$/.test(id)
        ? l10n.t('“{0}” is a placeholder for a hash that the server hides.', entry)
        : l10n.t('“{0}”: the id must be a user, a colon and a Base64 hash.', entry);
    case 'ip':
      // The server allows leading zeros, and reads such numbers as decimal.
      if (parseNetwork(id.replace(/\b0+(?=\d)/g, ''))) return undefined;
      return l10n.t('“{0}”: the id must be an IP address, optionally with /bits.', entry);
    default:
      return id === '' ? l10n.t('“{0}”: the id is missing.', entry) : undefined;
  }
}

/** People often type the password where its hash belongs, and a script's errors end up in logs. */
function maskPasswords(entries: string): string {
  return entries.replace(/\b((?:digest|auth):[^:]+:)(?!x$).+/s, '$1•••');
}

function describeInvalidPermissions(entry: string): string {
  return l10n.t('“{0}”: permissions are c, d, r, w and a, each at most once.', entry);
}

/** Whether two ACLs have the same entries, in any order. */
export function sameAcl(a: readonly AclEntry[], b: readonly AclEntry[]): boolean {
  const key = (acl: readonly AclEntry[]): string => acl.map(formatAclEntry).sort().join('\n');
  // Exports and comparisons ask for every znode, and nearly always the order is the same too.
  const isInPlace = ({ scheme, id, permissions }: AclEntry, at: number): boolean => {
    const other = b[at];
    return other?.scheme === scheme && other.id === id && other.permissions === permissions;
  };

  return a.length === b.length && (a.every(isInPlace) || key(a) === key(b));
}

function parsePermissions(letters: string): number | undefined {
  let bits = 0;
  for (const letter of letters) {
    const bit = LETTERS.find(([known]) => known === letter)?.[1];
    if (bit === undefined || (bits & bit) !== 0) return undefined;
    bits |= bit;
  }

  return bits;
}

/** Names the identity that an ACL entry applies to. */
export function describeGrantee({ scheme, id }: AclEntry): string {
  const name = displayName(id);
  switch (scheme) {
    case 'world':
      return l10n.t('Anyone');
    case 'auth':
      return l10n.t('The current user');
    case 'digest':
      return l10n.t('User {0}', name.split(':', 1)[0] ?? '');
    case 'ip':
      return l10n.t('Address {0}', name);
    case 'sasl':
      return l10n.t('SASL user {0}', name);
    case 'x509':
      return l10n.t('Certificate of {0}', name);
    case 'hidden':
      return l10n.t('Users that you can’t see');
    default:
      return `${displayName(scheme)}: ${name}`;
  }
}

/** The five permissions, each with its name, what it allows and its bit. */
export function listPermissions(): { label: string; detail: string; value: number }[] {
  const { read, write, create, delete: remove, admin } = PERMISSIONS;
  return [
    { label: l10n.t('read'), detail: l10n.t('see data and list children'), value: read },
    { label: l10n.t('write'), detail: l10n.t('change data'), value: write },
    { label: l10n.t('create'), detail: l10n.t('create children'), value: create },
    { label: l10n.t('delete'), detail: l10n.t('delete children'), value: remove },
    { label: l10n.t('admin'), detail: l10n.t('change this ACL'), value: admin },
  ];
}

/** Formats permission bits, for example `read, write` or `all permissions`. */
export function describePermissions(permissions: number): string {
  if ((permissions & ALL_PERMISSIONS) === ALL_PERMISSIONS) return l10n.t('all permissions');

  const names = listPermissions().filter(({ value }) => (permissions & value) !== 0);
  return names.length === 0 ? l10n.t('no permissions') : commaList(names.map(({ label }) => label));
}
