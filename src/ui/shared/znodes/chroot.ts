import { parsePath, type ZPath } from '../../../domain/znodes/path';
import { chrootOf } from '../../../zk/api/connectString';
import type { ConnectionRoute } from '../../../zk/sessions';

/**
 * Converts a server-side path to a path relative to the connection's chroot. Returns undefined if
 * it is outside the chroot.
 */
export function withoutChroot(
  full: string,
  { connectString }: Pick<ConnectionRoute, 'connectString'>,
): ZPath | undefined {
  const chroot = chrootOf(connectString);
  const path = full === chroot ? '/' : full.startsWith(`${chroot}/`) && full.slice(chroot.length);
  return path === false ? undefined : parsePath(path);
}
