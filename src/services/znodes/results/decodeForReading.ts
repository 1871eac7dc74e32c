import { decodeProtobuf } from '../../../domain/applications/decodeProtobuf';
import type { ZPath } from '../../../domain/znodes/path';
import { type DecodedValue, decodeValue } from '../../../domain/znodes/values/decode';
import { listJavaFields } from '../../../domain/znodes/values/javaFields';
import type { DecodeRule } from '../../../domain/znodes/values/rules';
import { zlibCodecs } from '../subtree/zlibCodecs';

/** The binary format whose fields a text lists. */
export type FieldFormat =
  | { readonly kind: 'java' }
  /** Without an application, the fields are a guess. */
  | {
      readonly kind: 'protobuf';
      readonly bytes: Uint8Array;
      readonly application: string | undefined;
    };

interface ReadableValue extends Pick<DecodedValue, 'bytes' | 'form' | 'problem'> {
  /** Set if the text lists the fields of a binary value. */
  readonly fields?: FieldFormat;
}

/**
 * Decodes a value with the given rules, or else by its content, including Java objects and protobuf.
 * With a `problem`, the bytes are the stored ones.
 */
export function decodeForReading(
  path: ZPath,
  data: Uint8Array,
  rules: readonly DecodeRule[],
  chroot: string,
): ReadableValue {
  const { bytes, form, language, problem } = decodeValue(path, data, rules, zlibCodecs);
  if (problem) return { bytes: data, form: bytes === data ? form : 'binary', problem };

  const java = language === undefined ? listJavaFields(bytes) : undefined;
  if (java) return { bytes: Buffer.from(java), form: 'text', fields: { kind: 'java' } };

  const message = language === undefined && decodeProtobuf((chroot + path) as ZPath, bytes);
  // Text can parse as protobuf by accident, so it counts only if an application recognizes it.
  const isMessage = message && (form === 'binary' || message.application !== undefined);
  if (!isMessage) return { bytes, form };

  const { text, application } = message;
  return {
    bytes: Buffer.from(text),
    form: 'text',
    fields: { kind: 'protobuf', bytes, application },
  };
}
