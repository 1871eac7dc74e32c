import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/userError';
import { decodeUtf8 } from '../../domain/common/textCoding';
import { PERMISSIONS } from '../../domain/znodes/acl';
import { decodeName } from '../../domain/znodes/displayName';
import { baseName, childPath, type ZPath } from '../../domain/znodes/path';
import { isEphemeral } from '../../domain/znodes/stat';
import { decodeValue } from '../../domain/znodes/values/decode';
import { maskName } from '../../domain/znodes/values/secrets';
import { readPresence, statOf } from '../../zk/api/presence';
import { findZnodes } from '../znodes/subtree/findZnodes';
import { withFollowerReader } from '../znodes/subtree/followers';
import { zlibCodecs } from '../znodes/subtree/zlibCodecs';
import { includesLevel, type Level } from './accessLevel';
import type { ReadRequest } from './tool';

const MAX_ROWS = 200;
const MAX_MATCHES = 100;
/** Maximum length of a returned value, in UTF-16 code units. */
const MAX_TEXT = 20_000;

/** Returns the level that the user would have to grant for a znode's value, if any. */
export async function findRequiredLevel(
  { connection: { level }, session }: ReadRequest,
  path: ZPath,
): Promise<Level | undefined> {
  if (includesLevel(level, 'protected')) return undefined;
  if (!includesLevel(level, 'values')) return 'values';
  const { acl } = await session.client.getAcl(path);
  const isPublic = acl.some(
    ({ scheme, permissions }) => scheme === 'world' && (permissions & PERMISSIONS.read) !== 0,
  );
  return isPublic ? undefined : 'protected';
}

/** Some applications put credentials in names, so a name can be as sensitive as a protected value. */
const maskPath = ({ connection: { level } }: ReadRequest, path: string): string =>
  includesLevel(level, 'protected') ? path : path.split('/').map(maskName).join('/');

/** Returns the number of children, and the names and sizes of the first ones. */
export async function listZnodes(request: ReadRequest): Promise<object> {
  const {
    session: { client },
    path,
  } = request;
  const { names } = await client.getChildren(path);
  const shown = [...names].sort().slice(0, MAX_ROWS);
  const stats = await Promise.all(
    shown.map(async (name) => statOf(await readPresence(client, childPath(path, name)))),
  );
  const znodes = shown.map((name, index) => {
    const stat = stats[index];
    const ephemeral = stat && isEphemeral(stat);
    return {
      name: maskPath(request, name),
      bytes: stat?.dataLength,
      children: stat?.numChildren,
      ephemeral,
    };
  });
  return { total: names.length, znodes };
}

/** Returns a znode's version, size and time, and its value if the access level allows it. */
export async function readZnode(request: ReadRequest): Promise<object> {
  const { connection, session, path, decodeRules } = request;
  const stat = await session.client.exists(path);
  if (!stat) return { error: 'There is no such znode.' };
  const { version, dataLength, numChildren, mtime } = stat;
  const known = { version, bytes: dataLength, children: numChildren, changed: new Date(mtime) };
  const required = await findRequiredLevel(request, path);
  if (required) return { ...known, value: `Hidden. ${connection.explainGrant(required)}` };
  const { data } = await session.client.getData(path);
  const value = decodeValue(path, data, decodeRules, zlibCodecs);
  const text = value.form === 'text' ? decodeUtf8(value.bytes) : undefined;
  if (text === undefined) return { ...known, value: 'The value is not text.' };
  return { ...known, value: text.slice(0, MAX_TEXT), isCut: text.length > MAX_TEXT };
}

/** Returns the first znodes with the text in their names or, if allowed, in their values. */
export async function searchZnodes(request: ReadRequest): Promise<object> {
  const { connection, session, path, rateLimiter, decodeRules } = request;
  const { text = '' } = request.input;
  if (text === '') throw new UserError(l10n.t('Enter the text to search for.'));
  // Returning value lines would require checking each znode's ACL. Matching names does not.
  const where = includesLevel(connection.level, 'protected') ? {} : { in: 'names' as const };
  let valuesNotSearched = 0;
  const onUnsearched = () => valuesNotSearched++;
  const options = { rateLimiter, rules: decodeRules, max: 1, onUnsearched, ...where };
  const wanted = (decodeName(text) ?? text).toLowerCase();
  const matches = await withFollowerReader(session, async (client) => {
    const found: object[] = [];
    for await (const { znode, inValue } of findZnodes(client, path, { text }, options)) {
      const name = baseName(znode.path);
      const shown = maskPath(request, name);
      // A match in the masked part would let a model guess a password letter by letter.
      if (shown !== name && !shown.toLowerCase().includes(wanted)) continue;
      const [line] = inValue;
      found.push({ path: maskPath(request, znode.path), ...(line && { line: line.preview }) });
      if (found.length === MAX_MATCHES) break;
    }
    return found;
  });
  return {
    searched: where.in ?? 'names and values',
    matches,
    ...(valuesNotSearched > 0 && { valuesNotSearched }),
  };
}
