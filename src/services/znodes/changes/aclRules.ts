import {
  CREATOR_ACL,
  isAnyone,
  isPublicAcl,
  PERMISSIONS,
  type AclEntry,
} from '../../../domain/znodes/acl';
import {
  isMasked,
  isMaskedEntry,
  matchesIdentity,
  permits,
  type Identity,
} from '../../../zk/api/permission';
import { isAuthenticated } from './lockout';

type Acl = readonly AclEntry[];

/** The session's identities from `whoAmI`; undefined on servers that lack that request. */
export type Identities = readonly Identity[] | undefined;

/**
 * The closest ACL that can be written in place of `shown` without granting other clients more.
 * A masked ACL keeps its visible entries, and this session's user replaces the masked ones.
 *
 * @returns undefined if the session has no user and the visible entries would leave the znode
 * without an administrator
 */
export function reproduceAcl(shown: Acl, who: Identities): Acl | undefined {
  if (!isMasked(shown)) return shown;

  const visible = shown.filter((entry) => !isMaskedEntry(entry));
  if (visible.length > 0 && permits(visible, PERMISSIONS.admin, who) === true) {
    return who && isAuthenticated(who) ? [...visible, ...CREATOR_ACL] : visible;
  }

  // Without `whoAmI`, let the server decide: it rejects `auth` from a session that has no user.
  return who === undefined || isAuthenticated(who) ? [...visible, ...CREATOR_ACL] : undefined;
}

/**
 * `acl`, extended if necessary so that this session has `permission` and can set the final ACL later.
 * The extra entry names the session's user or, without one, its IP address.
 *
 * @returns `acl` itself if it already grants `permission`, or if the session's identity is unknown
 */
export function withAccessForSelf(acl: Acl, permission: number, who: Identities): Acl {
  if (!who || permits(acl, permission, who) === true) return acl;

  const permissions = permission | PERMISSIONS.admin;
  if (isAuthenticated(who)) return [...acl, { scheme: 'auth', id: '', permissions }];

  const address = who.find(({ scheme }) => scheme === 'ip')?.user;
  return address === undefined ? acl : [...acl, { scheme: 'ip', id: address, permissions }];
}

/** Permission bits that one ACL grants beyond another. */
interface AccessGain {
  /** Gained by clients without credentials, through `world` and `ip` entries. */
  readonly anonymous: number;
  /** Gained by named users other than this session's. */
  readonly users: number;
}

/** The permissions that `after` grants and `before` does not. Entries are compared by id. */
export function accessGain(before: Acl, after: Acl): AccessGain {
  let anonymous = 0;
  let users = 0;
  for (const entry of after) {
    if (entry.scheme === 'auth' || entry.scheme === 'hidden') continue;

    const granted = before
      .filter((old) => isAnyone(old) || hasSameId(old, entry))
      .reduce((bits, old) => bits | old.permissions, 0);
    const gained = entry.permissions & ~granted;
    if (isAnyone(entry) || entry.scheme === 'ip') anonymous |= gained;
    else users |= gained;
  }

  return { anonymous, users };
}

/** Like `accessGain`, for the permissions that reveal a value: READ, and ADMIN, which can grant READ. */
export function readAccessGain(before: Acl, after: Acl): AccessGain {
  if (isPublicAcl(before)) return { anonymous: 0, users: 0 };

  const { anonymous, users } = accessGain(before, after);
  const revealing = PERMISSIONS.read | PERMISSIONS.admin;
  return { anonymous: anonymous & revealing, users: users & revealing };
}

/** Whether the server stores `stored` when this session writes `written`, in which it expands `auth`. */
export function isStoredForm(written: Acl, stored: Acl, who: Identities): boolean {
  const isSame = (a: AclEntry, b: AclEntry) => a.permissions === b.permissions && hasSameId(a, b);
  const isSelf = ({ scheme, id }: AclEntry) =>
    who?.some((me) => matchesIdentity(me, scheme, id)) ?? true;
  const matches = (sent: AclEntry, actual: AclEntry) =>
    sent.scheme === 'auth'
      ? sent.permissions === actual.permissions && !isAnyone(actual) && isSelf(actual)
      : isSame(sent, actual);
  return (
    written.every((sent) => stored.some((actual) => matches(sent, actual))) &&
    stored.every((actual) => written.some((sent) => matches(sent, actual)))
  );
}

function hasSameId(a: AclEntry, b: AclEntry): boolean {
  if (a.scheme !== b.scheme) return false;
  if (!isMaskedEntry(a) && !isMaskedEntry(b)) return a.id === b.id;
  return a.id.split(':', 1)[0] === b.id.split(':', 1)[0];
}
