import { parseContender } from '../../applications/curator/contenders';
import { displayName } from '../../znodes/displayName';
import { baseName, parentPath, ROOT, type ZPath } from '../../znodes/path';
import { detectMembership } from './detect';
import { parseMembers } from './parse';

/** Returns the `host:port` in a registration's name or value, escaped for display. */
export function parseInstanceAddress(
  path: ZPath,
  data: Uint8Array | undefined,
): string | undefined {
  const parent = parentPath(path) ?? ROOT;
  const name = baseName(path);
  const children = [{ name, ...(data && { data }) }];
  const kind = detectMembership(parent, children);
  // A lock's or an election's znode may hold JSON with an address, but is not a registration.
  if (!kind || (kind === 'json' && parseContender(name))) return undefined;

  const [member] = parseMembers(kind, { path: parent, children }).members;
  return member && displayName(member.address, 60);
}
