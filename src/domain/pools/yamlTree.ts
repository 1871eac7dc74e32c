import { EVENT_ID, getScalarValue, parseEvents } from 'js-yaml';

/** A value of a YAML document: a text as it is written, a list or fields. JSON is YAML. */
export interface YamlNode {
  /** Where it begins, from 1; of a field, where its name is. */
  readonly line: number;
  readonly text?: string;
  readonly items?: readonly YamlNode[];
  readonly fields?: ReadonlyMap<string, YamlNode>;
}

interface OpenCollection {
  readonly node: YamlNode;
  readonly anchor: string;
  readonly add: (node: YamlNode) => void;
}

/** The documents in a text; none when it isn't YAML. A value that is used again is not copied. */
export function readYaml(text: string): YamlNode[] {
  try {
    return treesOf(text);
  } catch {
    return [];
  }
}

function treesOf(text: string): YamlNode[] {
  const documents: YamlNode[] = [];
  const anchors = new Map<string, YamlNode>();
  const lineOf = lineFinder(text);
  const open: OpenCollection[] = [];
  const finish = (node: YamlNode, anchor: string): void => {
    if (anchor !== '') anchors.set(anchor, node);
    open.at(-1)?.add(node);
  };
  for (const event of parseEvents(text, {})) {
    const anchor = 'anchorStart' in event ? text.slice(event.anchorStart, event.anchorEnd) : '';
    switch (event.type) {
      case EVENT_ID.DOCUMENT:
        open.push({ node: { line: 1 }, anchor, add: (node) => documents.push(node) });
        break;
      case EVENT_ID.SEQUENCE: {
        const items: YamlNode[] = [];
        const node = { line: lineOf(event.start), items };
        open.push({ node, anchor, add: (item) => items.push(item) });
        break;
      }
      case EVENT_ID.MAPPING:
        open.push({ ...openMapping(lineOf(event.start)), anchor });
        break;
      case EVENT_ID.SCALAR:
        finish({ line: lineOf(event.valueStart), text: getScalarValue(text, event) }, anchor);
        break;
      case EVENT_ID.ALIAS:
        // Unknown within itself: there are no circles.
        finish(anchors.get(anchor) ?? { line: 0 }, '');
        break;
      case EVENT_ID.POP: {
        const closed = open.pop();
        if (closed && open.length > 0) finish(closed.node, closed.anchor);
      }
    }
  }
  return documents;
}

function openMapping(line: number): Omit<OpenCollection, 'anchor'> {
  const fields = new Map<string, YamlNode>();
  let key: YamlNode | undefined;
  return {
    node: { line, fields },
    add: (node) => {
      if (key) fields.set(key.text ?? '', { ...node, line: key.line });
      key = key ? undefined : node;
    },
  };
}

/** Tells the line of a position; positions mostly rise. */
function lineFinder(text: string): (position: number) => number {
  let [line, at] = [1, 0];
  return (position) => {
    // Empty values are nowhere.
    if (position < 0) return line;
    if (position < at) [line, at] = [1, 0];
    for (let next = text.indexOf('\n', at); next >= 0 && next < position;) {
      line++;
      at = next + 1;
      next = text.indexOf('\n', at);
    }
    return line;
  };
}

/** What lies below a node by the names of fields; each may be written in one of two ways. */
export function below(
  node: YamlNode | undefined,
  ...names: readonly string[]
): YamlNode | undefined {
  return names.reduce(
    (found: YamlNode | undefined, name) =>
      found?.fields?.get(name) ?? found?.fields?.get(camelCase(name)),
    node,
  );
}

const camelCase = (name: string): string =>
  name.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
