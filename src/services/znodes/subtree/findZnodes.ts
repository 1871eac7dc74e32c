import { createContext, Script, type Context } from 'node:vm';
import { codeOf } from '../../../base/assert';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { decodeUtf8, encodeUtf8 } from '../../../domain/common/textCoding';
import { summarizePaths } from '../../../domain/znodes/displayName';
import { baseName, type ZPath } from '../../../domain/znodes/path';
import { decodeValue, type DecodedValue } from '../../../domain/znodes/values/decode';
import {
  addPercentEncoded,
  findAsStored,
  findInValue,
} from '../../../domain/znodes/values/escapes';
import { extractFieldsOrText } from '../../../domain/znodes/values/javaFields';
import type { DecodeRule } from '../../../domain/znodes/values/rules';
import {
  compileEncodedSearch,
  compileSearch,
  findInText,
  matchesGlobList,
  type SearchQuery,
  type TextMatch,
} from '../../../domain/znodes/values/search';
import { decodeName } from '../../../domain/znodes/visibleText';
import type { ZkReader } from '../../../zk/api/client';
import { readTreeInBatches, type FoundZnode, type ReadTreeOptions } from './readTree';
import { zlibCodecs } from './zlibCodecs';

/** A znode that matches a search. */
export interface ZnodeMatches {
  readonly znode: FoundZnode;
  /** Matches in the znode's name. Their line is 0 and their preview is the decoded or stored name. */
  readonly inName: readonly TextMatch[];
  readonly inValue: readonly TextMatch[];
  /** The value as it was searched: of a binary one, only the text. Undefined if empty or not read. */
  readonly value: DecodedValue | undefined;
}

export interface FindOptions extends Pick<
  ReadTreeOptions,
  'rateLimiter' | 'onClosed' | 'onProgress'
> {
  readonly rules: readonly DecodeRule[];
  /** Restricts the search. By default, both names and values are searched. */
  readonly in?: 'names' | 'values';
  /** Maximum number of matches per znode. */
  readonly max: number;
  /** Called for each value that is unreadable or binary. A binary format can hide text from a search. */
  readonly onUnsearched?: (path: ZPath) => void;
}

/** Names the first few znodes that `onUnsearched` reported, and counts the rest. */
export const describeUnsearched = (paths: readonly string[]): string =>
  l10n.t('Binary or unreadable values not fully searched: {0}.', summarizePaths(paths, 3));

/**
 * Searches a subtree in tree order. Rejects like `compileSearch` if the query is invalid.
 */
export async function* findZnodes(
  client: ZkReader,
  start: ZPath,
  query: SearchQuery,
  { rules, in: where, max, onUnsearched, ...options }: FindOptions,
): AsyncGenerator<ZnodeMatches> {
  const pattern = compileSearch(query);
  const encoded = compileEncodedSearch(query);
  const { include = '', exclude = '' } = query;
  const isIncluded = ({ path }: FoundZnode): boolean =>
    include.trim() === '' || matchesGlobList(path, include);
  // People search for the name that the tree shows, or paste the stored one.
  const findInName = (name: string): TextMatch[] => {
    const shown = findInText(decodeName(name) ?? '', pattern, max);
    return shown.length > 0 ? shown : findInText(name, encoded ?? pattern, max);
  };

  const find = (znode: FoundZnode): ZnodeMatches[] => {
    const { path, data } = znode;
    const inName = where === 'values' ? [] : findInName(baseName(path));
    const value = data?.length
      ? toSearchable(decodeValue(path, data, rules, zlibCodecs))
      : undefined;
    const text = value && decodeUtf8(value.bytes);
    if (where !== 'names' && value?.form !== 'text' && znode.stat?.dataLength !== 0) {
      onUnsearched?.(path);
    }

    const findExact = query.isRegex ? findAsStored : findInValue;
    const exact = findExact(baseName(path), text ?? '', pattern, max);
    const inValue = encoded ? addPercentEncoded(exact, text ?? '', encoded, max) : exact;
    return inName.length + inValue.length === 0 ? [] : [{ znode, inName, inValue, value }];
  };

  const tree = readTreeInBatches(client, start, {
    ...options,
    data: where !== 'names',
    ...(exclude !== '' && { isExcluded: (path) => matchesGlobList(path, exclude) }),
  });
  for await (const group of tree) {
    const search = (): ZnodeMatches[] => group.filter(isIncluded).flatMap(find);
    yield* query.isRegex ? withRegexTimeout(search) : search();
  }
}

/** Reduces a binary value to its readable text. It stays read-only. */
function toSearchable(value: DecodedValue): DecodedValue {
  return value.form === 'text'
    ? value
    : { ...value, bytes: encodeUtf8(extractFieldsOrText(value.bytes)) };
}

const TIMEOUT_MS = 1_000;
const CALL = new Script('task()');
let context: Context | undefined;

/**
 * Runs a synchronous task that evaluates a regular expression from the user, and throws if it takes
 * more than a second. Backtracking can take exponential time and would block the event loop; only the
 * timeout of `node:vm` can interrupt it.
 */
function withRegexTimeout<T>(task: () => T): T {
  context ??= createContext({});
  context['task'] = task;
  try {
    return CALL.runInContext(context, { timeout: TIMEOUT_MS }) as T;
  } catch (error) {
    if (codeOf(error) !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    throw new UserError(
      l10n.t('This regular expression takes too long. Avoid nested repetition such as (a+)+.'),
      { cause: error },
    );
  } finally {
    context['task'] = undefined;
  }
}
