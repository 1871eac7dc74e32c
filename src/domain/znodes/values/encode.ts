import * as l10n from '../../../base/l10n';
import { decodeUtf8, encodeUtf8 } from '../../common/textCoding';
import { displayName } from '../displayName';
import { equalBytes } from './bytes';
import { decodeCharset, encodeCharset } from './charset';
import type { Coding } from './decode';
import { closeLayer, openLayer, type Codecs, type LayerKind } from './layers';

const BYTE_ORDER_MARK = '\ufeff';

/**
 * Encodes edited text into the bytes to write to the znode.
 * @param coding the coding that the value was decoded with
 * @param original the previous value, or empty if there was none. It is returned as is if the text
 *   is unchanged. Otherwise its gzip header, base64 style and UTF-16 byte order mark are preserved.
 * @param text the edited text as UTF-8
 * @returns the bytes, or a sentence that says why the text can't be saved in the value's encoding
 */
export function encodeValue(
  coding: Coding,
  original: Uint8Array,
  text: Uint8Array,
  codecs: Codecs,
): Uint8Array | string {
  const { chain, charset } = coding;
  if (text.length === 0 && original.length === 0) return original;

  const stages = open(chain, original, codecs);
  if (stages && isSame(stages.at(-1), charset, text)) return original;

  const typed = decodeUtf8(text);
  if (typed === undefined) return l10n.t('The text is not valid UTF-8.');

  const inner = encodeCharset(charset, keepByteOrderMark(typed, charset, stages?.at(-1)));
  if (!(inner instanceof Uint8Array)) {
    const character = displayName(inner.character);
    return l10n.t('This znode’s encoding, {0}, cannot represent {1}.', charset, character);
  }

  let bytes = inner;
  for (const [i, step] of [...chain.entries()].reverse()) {
    const closed = closeLayer(step, bytes, stages?.[i], codecs);
    const reopened = openLayer(step, closed, codecs);
    if (typeof reopened === 'string' || !equalBytes(reopened.bytes, bytes)) {
      // A rule may put compressed data in a Java string, which can hold only text.
      return l10n.t('This text cannot be encoded as {0} without loss.', step);
    }

    bytes = closed;
  }

  return bytes;
}

/**
 * Returns the value followed by the contents of each layer, or undefined if it doesn't match the
 * chain.
 */
function open(
  chain: readonly LayerKind[],
  original: Uint8Array,
  codecs: Codecs,
): Uint8Array[] | undefined {
  const stages = [original];
  if (original.length === 0) return chain.length === 0 ? stages : undefined;

  let bytes = original;
  for (const step of chain) {
    const layer = openLayer(step, bytes, codecs);
    if (typeof layer === 'string') return undefined;
    bytes = layer.bytes;
    stages.push(bytes);
  }

  return stages;
}

/** Without its mark, UTF-16 can't be recognized, and Java reads it as big-endian. */
function keepByteOrderMark(text: string, charset: string, original?: Uint8Array): string {
  if (!original || !charset.startsWith('utf-16') || text.startsWith(BYTE_ORDER_MARK)) return text;

  const hadMark = decodeCharset(charset, original.subarray(0, 2)) === BYTE_ORDER_MARK;
  return hadMark ? BYTE_ORDER_MARK + text : text;
}

function isSame(inner: Uint8Array | undefined, charset: string, text: Uint8Array): boolean {
  const decoded = inner && decodeCharset(charset, inner);
  return decoded !== undefined && equalBytes(encodeUtf8(decoded), text);
}
