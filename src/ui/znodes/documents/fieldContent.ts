import type { ZPath } from '../../../domain/znodes/path';
import type { DecodeRule } from '../../../domain/znodes/values/rules';
import { toReadableValue } from '../../shared/znodes/readableValue';
import type { EditorContent } from './content';

/** Shows the fields of a Java object or a protobuf message, read-only. Other content is returned unchanged. */
export function addFields(
  content: EditorContent,
  { chroot, path }: { readonly chroot: string; readonly path: ZPath },
  data: Uint8Array,
  rules: readonly DecodeRule[],
): EditorContent {
  const { text, fields } = toReadableValue(path, data, rules, chroot);
  if (!fields) return content;

  const shown = { bytes: Buffer.from(text), shownBytes: content.totalBytes };
  return { ...content, ...shown, form: 'hex', readOnly: 'binary', fields };
}
