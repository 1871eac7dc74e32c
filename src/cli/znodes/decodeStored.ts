import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import type { ZPath } from '../../domain/znodes/path';
import { decodeValue, describeDecodeProblem } from '../../domain/znodes/values/decode';
import { encodeValue } from '../../domain/znodes/values/encode';
import { parseRules, selectRules, type DecodeRule } from '../../domain/znodes/values/rules';
import { decodeForReading } from '../../services/znodes/results/decodeForReading';
import { zlibCodecs } from '../../services/znodes/subtree/zlibCodecs';
import type { Ensemble } from '../shared/ensemble';
import { printError } from '../shared/output';
import { readSavedConnections } from '../shared/savedConnections';

/**
 * Decodes a value with the user's decoder rules, or else by its content.
 * @returns UTF-8 text or, if the content is binary and has no known fields, its unpacked bytes
 * @throws UserError if the value is damaged or doesn't match its rule
 */
export async function decodeStored(
  path: ZPath,
  data: Uint8Array,
  ensemble: Ensemble,
): Promise<Uint8Array> {
  const rules = await readSavedDecoders(ensemble);
  const { bytes, problem } = decodeForReading(path, data, rules, ensemble.address.chroot);
  if (problem) {
    throw new UserError(
      l10n.t(
        '{0} cannot be decoded: {1}. Without --decode, you get the stored bytes.',
        path,
        describeDecodeProblem(problem),
      ),
    );
  }

  return bytes;
}

/**
 * Encodes UTF-8 text in the same way as the value that it replaces.
 * @throws UserError if that value is damaged or binary, or its encoding can't represent the text
 */
export async function encodeLikeStored(
  path: ZPath,
  stored: Uint8Array,
  text: Uint8Array,
  ensemble: Ensemble,
): Promise<Uint8Array> {
  const { coding, form, problem } = decodeValue(
    path,
    stored,
    await readSavedDecoders(ensemble),
    zlibCodecs,
  );
  if (problem) {
    throw new UserError(
      l10n.t(
        '{0} cannot be decoded: {1}. Without --encode, your bytes are stored unchanged.',
        path,
        describeDecodeProblem(problem),
      ),
    );
  }

  if (form === 'binary') {
    throw new UserError(
      l10n.t(
        '{0} is binary or in an unknown encoding. Pipe in the encoded bytes without --encode, or add a decoder rule.',
        path,
      ),
    );
  }

  const encoded = encodeValue(coding, stored, text, zlibCodecs);
  if (typeof encoded === 'string') throw new UserError(encoded);
  return encoded;
}

/** Reads the user's decoder rules for a connection, and prints what is wrong with them. */
export async function readSavedDecoders({ saved }: Ensemble): Promise<DecodeRule[]> {
  const { rules, problems } = parseRules((await readSavedConnections()).decoders);
  for (const problem of problems) printError(problem);
  return selectRules(rules, saved?.id);
}
