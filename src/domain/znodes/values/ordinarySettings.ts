import { isSecretName, OPAQUE_NAME } from './secrets';
import { hasSecretLabel } from './secretValue';

/** A longer line may hold several settings, and is too long to check. */
const MAX_LINE_LENGTH = 300;
/** In YAML, the dash of an item counts as indentation. */
const INDENT = /^(?:[ \t]|- )*/;
const SETTING = /^["']?([\p{L}\d_.-]{1,100})["']?[ \t]*[=:][ \t]*(?!=)/u;
const SECTION = /^\[+([\w .-]+)\]+$/;
const COMMENT = /^(?:[#;!]|\/\/|---$)/;
const BRACKETS = /^[{}[\], ]*$/;

const isOrdinaryName = (name: string): boolean => !isSecretName(name) && !OPAQUE_NAME.test(name);

/**
 * Finds the lines of properties, INI, YAML or indented JSON that are a setting of their own, with
 * an ordinary name and only ordinary names above it. Such a line is no part of another line's
 * secret, but the caller must still check its own text. It takes linear time.
 * @returns the offsets at which those lines start
 */
export function findOrdinarySettings(text: string): Set<number> {
  const starts = new Set<number>();
  if (hasSecretLabel(text)) return starts;

  let next = 0;
  let isContinued = false;
  let isOrdinarySection = true;
  /** The lines that are indented more than this one belong to its value. */
  let owner: { readonly indent: number; needsIndent: boolean } | undefined;
  for (const whole of text.split('\n')) {
    const start = next;
    next += whole.length + 1;
    const indent = INDENT.exec(whole)?.[0].length ?? 0;
    const line = whole.slice(indent).trimEnd();
    const isContinuation = isContinued;
    isContinued = line.endsWith('\\');
    if (isContinuation || line === '' || COMMENT.test(line)) continue;
    if (owner && indent > owner.indent) {
      owner.needsIndent = false;
      continue;
    }

    if (owner?.needsIndent) break;
    owner = undefined;
    if (BRACKETS.test(line)) continue;

    const section = SECTION.exec(line)?.[1];
    if (section !== undefined) {
      isOrdinarySection = isOrdinaryName(section);
      continue;
    }

    const [lead, name] = SETTING.exec(line) ?? [];
    const value = line.slice(lead?.length);
    // What follows an unknown construct, such as a tag or an open quote, may be inside it.
    if (hasOpenQuote(value) || (name === undefined && (indent === 0 || line.includes('<')))) break;

    const isOrdinary = name !== undefined && isOrdinaryName(name);
    if (isOrdinary && isOrdinarySection && whole.length <= MAX_LINE_LENGTH) starts.add(start);
    if (!isOrdinary || !BRACKETS.test(value)) {
      owner = { indent, needsIndent: /[{[(]$/.test(value) };
    }
  }

  return starts;
}

function hasOpenQuote(value: string): boolean {
  const [quote = ''] = value;
  if (!/["'`]/.test(quote)) return value.startsWith('<<') || value.startsWith('-----BEGIN');
  return value.replace(/\\./g, '').split(quote).length % 2 === 0;
}
