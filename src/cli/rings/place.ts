import * as l10n from '@vscode/l10n';
import { describeRefusedKey } from '../../domain/rings/placement/keyKinds';
import { nameIn } from '../../domain/rings/placement/members';
import type { Placement } from '../../domain/rings/placement/placement';
import type { Explanation } from '../../domain/rings/placement/types';
import { defineCommand, EXIT, JSON_LINES_OPTION, UsageError } from '../shared/command';
import { ByteWriter, write } from '../shared/output';
import { KEY_OPTIONS, type KeyValues, parseKey, readKeys } from './keys';
import { PLACEMENT_OPTIONS, PLACEMENT_USAGE, resolvePlacement } from './placementArguments';

export const command = defineCommand({
  summary: l10n.t('Print the server of each key'),
  description: l10n.t('Reads one key per line from standard input and prints key<TAB>server.'),
  usage: PLACEMENT_USAGE,
  arguments: [],
  options: {
    ...PLACEMENT_OPTIONS,
    explain: { type: 'string', value: 'key', help: l10n.t('explain why a key goes to its server') },
    ...KEY_OPTIONS,
    ...JSON_LINES_OPTION,
  },
  examples: {
    'zkw place --pool haproxy.cfg:web < keys.txt': l10n.t('Place keys as a proxy does'),
    'zkw place --preset twemproxy-ketama --servers servers.json --explain user:42': l10n.t(
      'Follow one key, step by step',
    ),
  },
  async run(_, values) {
    const { placement } = await resolvePlacement(values);
    if (values.explain === undefined) await placeKeys(placement, values);
    else await explainKey(placement, values.explain, values);
    return EXIT.ok;
  },
});

/**
 * Prints each key followed by a tab and its owner. With `json`, prints one object per line that
 * also includes the address.
 */
async function placeKeys(
  placement: Placement,
  { keys: path = '-', 'key-encoding': encoding, json }: KeyValues,
): Promise<void> {
  const out = new ByteWriter();
  const { preset, servers } = placement;
  const endings = servers.map((server) => Buffer.from(`\t${nameIn(preset, server)}\n`));
  try {
    await readKeys(path, encoding, {
      placements: [placement],
      onKey: (line, key) => {
        if (json) {
          const { address } = servers[placement.ownerOf(key)] ?? {};
          const text = Buffer.from(line).toString();
          const answer = placement.answerOf(key);
          return out.append(Buffer.from(`${JSON.stringify({ key: text, answer, address })}\n`));
        }
        out.append(line);
        const ending = endings[placement.ownerOf(key)];
        // If the key has no owning server, print its partition or shard instead.
        out.append(ending ?? Buffer.from(`\t${placement.answerOf(key)}\n`));
      },
      afterChunk: () => out.flush(),
    });
  } finally {
    // If a key is invalid, still print the keys that came before it.
    await out.flush();
  }
}

/** Prints how a key maps to its owner. */
async function explainKey(
  placement: Placement,
  key: string,
  { 'key-encoding': encoding, json }: KeyValues,
): Promise<void> {
  const bytes = parseKey(key, encoding);
  if (typeof bytes === 'string') throw new UsageError(bytes);
  if (!placement.accepts(bytes)) throw new UsageError(describeRefusedKey(placement));
  const explanation = placement.explain(bytes);
  const text = json
    ? JSON.stringify(explanation, null, 2)
    : formatExplanation(explanation, placement).join('\n');
  await write(`${text}\n`);
}

function formatExplanation(explanation: Explanation, { preset, servers }: Placement): string[] {
  const { keyHex, hashedHex, hashName, hashHex, pointHex, virtualNode, cell, address } =
    explanation;
  const next = explanation.fallbacks
    .flatMap((index) => servers[index] ?? [])
    .map((server) => nameIn(preset, server))
    .join(', ');
  const rows: [string, string | number | undefined][] = [
    ['key', keyHex],
    ['hashed part', hashedHex],
    ['hash', `${hashName} ${hashHex}`],
    ['point', pointHex],
    ['virtual node', virtualNode],
    ['cell', cell],
    ['owner', explanation.answer],
    ['address', address === explanation.answer ? undefined : address],
    ['next', next === '' ? undefined : next],
    ['failover', preset.failover],
  ];
  return [
    explanation.sentence,
    ...rows.flatMap(([name, value]) => (value === undefined ? [] : [`${name}\t${value}`])),
  ];
}
