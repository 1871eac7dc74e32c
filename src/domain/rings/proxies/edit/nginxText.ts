/** Edits an `upstream` block. */

import { groupBy } from '../../../common/groupBy';
import { type Directive, parseDirectives } from '../nginxDirectives';
import type { PoolLocation, PoolRing } from '../pool';
import type { PlannedMethod, EditedServer, PoolText, ListedLine } from './poolText';
import { addAfter, insert, joinSpans, replace, type TextEdit } from './textEdits';

type Line = ListedLine & { readonly directive: Directive };

/** The parameters that tie sessions to a server. */
const IDENTIFIERS = /^(?:route|sid|id)$/;

/** See `PoolTextReader`. */
export function readNginxText(text: string, pool: PoolLocation & PoolRing): PoolText | undefined {
  const block = findUpstream(text, pool);
  const listed = block.filter(({ words }) => words[0] === 'server');
  const last = listed.at(-1);
  // A hash leaves out the backups, and the reader may order the servers as nginx does.
  const counted = listed.filter(
    ({ words }) => pool.hashingAlternative ?? !words.includes('backup'),
  );
  const byAddress = groupBy(counted, ({ words }) => words[1]);
  const lines = pool.servers.flatMap((server) => {
    const directive = byAddress.get(server.address)?.shift();
    if (!directive) return [];

    const parameters = readParameters(text, directive);
    for (const name of ['weight', 'backup']) parameters.delete(name);
    return { ...joinSpans(directive.spans), server, parameters, directive };
  });
  if (!last || lines.length !== pool.servers.length) return undefined;

  return {
    // Without a method, the user must choose what to hash.
    limits: {
      presets: pool.hashingAlternative ? [] : ['nginx-hash', 'nginx-consistent'],
      options: [],
    },
    lines,
    maxWeight: 999_999_999,
    socket: /^unix:\/[\w./-]+$/,
    parameters: { personal: IDENTIFIERS, unique: IDENTIFIERS, parse: parseParameters },
    writeServers: (servers) =>
      servers.flatMap((planned) => {
        const line = lines[planned.index ?? -1];
        if (line && !planned.parameters) return changeServer(line, planned);

        const statement = formatServer(planned);
        return line ? replace(line, statement) : addAfter(text, joinSpans(last.spans), statement);
      }),
    writeMethod: (method) => writeMethod(text, block, method),
  };
}

/** Returns the directives of the pool's block. */
function findUpstream(text: string, { name, line }: PoolLocation): Directive[] {
  // The second pool of one name has a number after it.
  const names = [name, name.replace(/ \(\d+\)$/, '')];
  const block: Directive[] = [];
  let depth = 0;
  for (const directive of parseDirectives(text)) {
    const { words, end } = directive;
    if (depth === 0) {
      const isPool = words.at(-2) === 'upstream' && names.includes(words.at(-1) ?? '');
      if (isPool && directive.line === line) depth++;
      continue;
    }

    if (depth === 1 && end === ';') block.push(directive);
    if (end === '{') depth++;
    if (end === '}' && --depth === 0) break;
  }

  return block;
}

function readParameters(text: string, { words, spans }: Directive): Map<string, string> {
  const parameters = new Map<string, string>();
  for (const [i, { start, end }] of spans.slice(2, -1).entries()) {
    parameters.set(words[i + 2]?.split('=')[0] ?? '', text.slice(start, end));
  }

  return parameters;
}

function parseParameters(typed: string): Map<string, string> | undefined {
  const words = typed.split(' ').filter((word) => word !== '');
  if (!words.every((word) => /^\w+(?:=[\w.:-]+)?$/.test(word))) return undefined;
  return new Map(words.map((word) => [word.split('=')[0] ?? '', word]));
}

function formatServer({ server, isDrained, parameters = [] }: EditedServer): string {
  const { address, weight = 1 } = server;
  const words = ['server', address];
  if (weight !== 1) words.push(`weight=${weight}`);
  words.push(...parameters);
  if (isDrained) words.push('down');
  return `${words.join(' ')};`;
}

function changeServer(
  { server: old, directive }: Line,
  { server, isDrained }: EditedServer,
): TextEdit[] {
  const { words, spans } = directive;
  const { weight = 1 } = server;
  const { end } = joinSpans(spans.slice(0, -1));
  const edits: TextEdit[] = [];
  if (weight !== (old.weight ?? 1)) {
    const span = spans[words.findLastIndex((word) => word.startsWith('weight='))];
    edits.push(span ? replace(span, `weight=${weight}`) : insert(end, ` weight=${weight}`));
  }

  if (isDrained) edits.push(insert(end, ' down'));
  return edits;
}

/** Replaces the method in its place, because one that follows `keepalive` would turn that off. */
function writeMethod(
  text: string,
  block: readonly Directive[],
  { preset, options }: PlannedMethod,
): TextEdit[] {
  const method = block.findLast(({ words }) => words[0] === 'hash' || words[0] === 'ip_hash');
  if (!method) return [];

  const span = method.words.length > 1 ? method.spans[1] : undefined;
  const key = span ? text.slice(span.start, span.end) : String(options['key']);
  const statement = preset === 'nginx-consistent' ? `hash ${key} consistent;` : `hash ${key};`;
  return [replace(joinSpans(method.spans), statement)];
}
