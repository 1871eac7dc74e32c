import { EVENT_ID, getScalarValue, parseEvents, SCALAR_STYLE, YAMLException } from 'js-yaml';
import * as l10n from '../../../base/l10n';
import type { Budget } from './budget';
import { MalformedFileError } from './reasons';

/** A YAML or JSON node: a scalar (kept as text), a sequence or a mapping. */
export interface YamlNode {
  /** The 1-based start line. For a mapping value, the line of its key. */
  readonly line: number;
  readonly text?: string;
  /** Whether a scalar has no quotes or tag, so that its text decides its type. */
  readonly isPlain?: boolean;
  /** The offsets of a scalar in the file, without its quotes. They are negative if it is empty. */
  readonly start?: number;
  readonly end?: number;
  readonly items?: readonly YamlNode[];
  readonly fields?: ReadonlyMap<string, YamlNode>;
  /** A mapping's keys as they are written, including those that repeat. */
  readonly keys?: readonly YamlNode[];
}

interface OpenCollection {
  readonly node: YamlNode;
  readonly anchor: string;
  readonly add: (node: YamlNode) => void;
  /** Total size of the children read so far. See `SizedNode.size`. */
  size: number;
}

interface SizedNode {
  readonly node: YamlNode;
  /** Approximate length in characters with all aliases expanded. */
  readonly size: number;
}

/** Per-node overhead for indentation and punctuation, in characters. */
const NODE_SIZE = 4;

/**
 * Parses the YAML documents in a text. An alias shares its
 * anchor's node but is charged to the budget at full size, so callers can safely walk the whole
 * tree.
 * @throws BudgetError if aliases expand beyond the budget
 * @throws MalformedFileError if the text is not YAML
 */
export function readYaml(text: string, budget: Budget): YamlNode[] {
  try {
    return buildTrees(text, budget);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;

    const line = (error.mark?.line ?? 0) + 1;
    throw new MalformedFileError(l10n.t('Line {0} is not valid YAML: {1}.', line, error.reason));
  }
}

function buildTrees(text: string, budget: Budget): YamlNode[] {
  const documents: YamlNode[] = [];
  const anchors = new Map<string, SizedNode>();
  const lineOf = createLineFinder(text);
  const open: OpenCollection[] = [];
  const finish = ({ node, size }: SizedNode, anchor: string): void => {
    if (anchor !== '') anchors.set(anchor, { node, size });

    const parent = open.at(-1);
    if (parent === undefined) return;
    parent.add(node);
    parent.size += size + NODE_SIZE;
  };

  for (const event of parseEvents(text, {})) {
    const anchor = 'anchorStart' in event ? text.slice(event.anchorStart, event.anchorEnd) : '';
    switch (event.type) {
      case EVENT_ID.DOCUMENT:
        open.push({ node: { line: 1 }, anchor, size: 0, add: (node) => documents.push(node) });
        break;
      case EVENT_ID.SEQUENCE: {
        const items: YamlNode[] = [];
        const node = { line: lineOf(event.start), items };
        open.push({ node, anchor, size: 0, add: (item) => items.push(item) });
        break;
      }
      case EVENT_ID.MAPPING:
        open.push({ ...openMapping(lineOf(event.start)), anchor, size: 0 });
        break;
      case EVENT_ID.SCALAR: {
        const { valueStart: start, valueEnd: end } = event;
        const isPlain = event.style === SCALAR_STYLE.PLAIN && event.tagStart < 0;
        const node = {
          line: lineOf(start),
          text: getScalarValue(text, event),
          isPlain,
          start,
          end,
        };
        finish({ node, size: node.text.length }, anchor);
        break;
      }
      case EVENT_ID.ALIAS: {
        // An anchor is not registered until its node closes, so aliases cannot form cycles.
        const target = anchors.get(anchor) ?? { node: { line: 0 }, size: 0 };
        budget.addRepeatedText(target.size);
        finish(target, '');
        break;
      }
      case EVENT_ID.POP: {
        const closed = open.pop();
        if (closed && open.length > 0) finish(closed, closed.anchor);
      }
    }
  }

  return documents;
}

function openMapping(line: number): Pick<OpenCollection, 'node' | 'add'> {
  const fields = new Map<string, YamlNode>();
  const keys: YamlNode[] = [];
  let key: YamlNode | undefined;
  return {
    node: { line, fields, keys },
    add: (node) => {
      if (key?.text === '<<') {
        for (const merged of node.items ?? [node]) {
          for (const [name, value] of merged.fields ?? []) {
            if (!fields.has(name)) fields.set(name, value);
          }
        }
      } else if (key) fields.set(key.text ?? '', { ...node, line: key.line });
      else keys.push(node);
      key = key ? undefined : node;
    },
  };
}

/** Finds the line of a position by stepping from the previous one, which is always nearby. */
function createLineFinder(text: string): (position: number) => number {
  let line = 1;
  let at = 0;
  return (position) => {
    // Empty values have no position.
    if (position < 0) return line;
    while (at < position) if (text[at++] === '\n') line++;
    while (at > position) if (text[--at] === '\n') line--;
    return line;
  };
}

/**
 * Returns the descendant at a path of field names. Each name matches in snake_case or camelCase.
 */
export function nodeAt(
  node: YamlNode | undefined,
  ...names: readonly string[]
): YamlNode | undefined {
  return names.reduce(
    (found: YamlNode | undefined, name) =>
      found?.fields?.get(name) ?? found?.fields?.get(camelCase(name)),
    node,
  );
}

/**
 * Yields the mappings in a tree in file order, each with the name of the nearest field above it.
 * @param isLeaf whether to skip the mappings inside a mapping
 */
export function* walkMappings(
  root: YamlNode,
  isLeaf?: (node: YamlNode, field: string) => boolean,
): Generator<readonly [YamlNode, string]> {
  const pending: (readonly [YamlNode, string])[] = [[root, '']];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const [{ fields, items }, field] = next;
    if (fields) yield next;
    if (fields && isLeaf?.(...next)) continue;

    const children = items?.map((item) => [field, item] as const) ?? [...(fields ?? [])];
    for (const [name, child] of children.reverse()) {
      if (child.text === undefined) pending.push([child, name]);
    }
  }
}

/** The readers ask every mapping for the same few names, so their conversions are cached. */
const camelCaseNames = new Map<string, string>();

function camelCase(name: string): string {
  const converted =
    camelCaseNames.get(name) ?? name.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
  camelCaseNames.set(name, converted);
  return converted;
}
