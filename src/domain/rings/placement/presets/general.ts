import * as l10n from '@vscode/l10n';
import { problem, type Result } from '../../../common/problem';
import { encodeUtf8 } from '../../../common/textCoding';
import { xxHash64 } from '../hashes/xxHash64';
import { Jump } from '../lookup/jump';
import { buildPoints, type PlacedServer, type PointRules } from '../lookup/points';
import { Rendezvous } from '../lookup/rendezvous';
import { HashRing } from '../lookup/ring';
import { LookupTable } from '../lookup/table';
import { nameOf } from '../members';
import type { Preset } from '../types';
import { genericHashes, XXH64 } from './hashNames';
import { choiceOption, integer, number, textValue } from './options';
import { indexesOf, moduloRules } from './ringRules';
import { type Definition, type Input, type KeyHash64, weightOf } from './rules';

const hashOption = choiceOption(
  'hash',
  l10n.t('Hash function for keys.'),
  Object.keys(genericHashes),
);
const keyHash = ({ options }: Input): KeyHash64 =>
  genericHashes[textValue(options, 'hash')] ?? XXH64;

function buildRendezvous(members: readonly PlacedServer[], weighted: boolean): Rendezvous {
  const hi = new Uint32Array(members.length);
  const lo = new Uint32Array(members.length);
  members.forEach(({ server }, i) => {
    const name = encodeUtf8(server.name ?? server.address);
    const out = new Uint32Array(2);
    xxHash64(name, name.length, 0, out);
    hi[i] = out[0] ?? 0;
    lo[i] = out[1] ?? 0;
  });
  const weights = Float64Array.from(members, (member) => (weighted ? weightOf(member) : 1));
  return new Rendezvous(indexesOf(members), weights, hi, lo, weighted);
}

const generic = (
  preset: Pick<Preset, 'id' | 'title' | 'description' | 'source' | 'picture'> & Partial<Preset>,
): Preset => ({
  program: l10n.t('Algorithm'),
  version: '',
  status: 'plain',
  options: [hashOption],
  weighted: false,
  ...preset,
});

export const general: readonly Definition[] = [
  {
    preset: generic({
      id: 'jump',
      title: l10n.t('Jump consistent hash'),
      description: l10n.t(
        'Lamping and Veach 2014: perfect balance, but servers join and leave only at the end.',
      ),
      source: 'arXiv 1406.2294; dgryski/go-jump',
      status: 'publishedVectors',
      picture: 'buckets',
    }),
    rules: (input) => ({
      key: keyHash(input),
      space: { kind: 'lookup', build: (members) => new Jump(indexesOf(members), false) },
    }),
  },
  {
    preset: generic({
      id: 'guava-consistent-hash',
      program: 'Guava',
      version: '31.1',
      title: 'Guava Hashing.consistentHash',
      description: l10n.t(
        "Jump consistent hash with Java's rounding, which occasionally picks another bucket.",
      ),
      options: [{ ...hashOption, default: 'murmur3_128' }],
      source: 'google/guava Hashing.java',
      status: 'proved',
      picture: 'buckets',
    }),
    rules: (input) => ({
      key: keyHash(input),
      space: { kind: 'lookup', build: (members) => new Jump(indexesOf(members), true) },
    }),
  },
  {
    preset: generic({
      id: 'rendezvous',
      title: l10n.t('Rendezvous (highest random weight)'),
      description: l10n.t('Each server gets a score for the key; the highest wins.'),
      source: 'dgryski/go-rendezvous',
      picture: 'buckets',
      names: 'hashed',
    }),
    rules: (input) => ({
      key: keyHash(input),
      space: { kind: 'lookup', build: (members) => buildRendezvous(members, false) },
    }),
  },
  {
    preset: generic({
      id: 'rendezvous-weighted',
      title: l10n.t('Weighted rendezvous'),
      description: l10n.t(
        'Rendezvous with the score weight / -ln(u), so that shares follow the weights exactly.',
      ),
      source: 'Resch, "New Hashing Algorithms for Data Storage", 2015',
      picture: 'buckets',
      weighted: true,
      names: 'hashed',
    }),
    rules: (input) => ({
      key: keyHash(input),
      space: { kind: 'lookup', build: (members) => buildRendezvous(members, true) },
    }),
  },
  {
    preset: generic({
      id: 'bounded-load',
      title: l10n.t('Consistent hashing with bounded loads'),
      description: l10n.t(
        'Partitions on a ring; a full server passes them on to the next (Mirrokni et al. 2016).',
      ),
      options: [
        {
          name: 'capacity_factor',
          help: l10n.t('Maximum partitions per server, relative to the average.'),
          default: 1.25,
          minimum: 1,
          maximum: 100,
          real: true,
        },
        integer(
          'partitions',
          l10n.t('Number of partitions, preferably a prime.'),
          271,
          1,
          1_000_003,
        ),
        integer('replicas', l10n.t('Points per server.'), 20, 1, 10_000),
      ],
      source: 'buraksezer/consistent consistent.go',
      picture: 'slots',
      virtualNodes: 'replicas',
      names: 'hashed',
    }),
    rules: ({ options }) => ({
      key: XXH64,
      space: {
        kind: 'lookup',
        build: (members) => {
          const cells = boundedCells(
            members,
            number(options, 'partitions'),
            number(options, 'replicas'),
            number(options, 'capacity_factor'),
          );
          return cells instanceof Int32Array ? new LookupTable(cells, 2 ** 64) : cells;
        },
      },
    }),
  },
  {
    preset: generic({
      id: 'modulo',
      title: l10n.t('Hash modulo servers'),
      description: l10n.t('hash % n: perfect balance, but nearly every key moves when n changes.'),
      source: 'definition',
      picture: 'buckets',
      instability: 'modulo',
    }),
    rules: (input) => moduloRules(keyHash(input)),
  },
  {
    preset: generic({
      id: 'textbook-modulo',
      title: l10n.t('Textbook: key mod P + 1'),
      description: l10n.t('For comparison only: the key read as a number, modulo P, plus 1.'),
      options: [],
      source: 'definition',
      picture: 'buckets',
      instability: 'modulo',
      comparisonOnly: true,
    }),
    rules: () => moduloRules(genericHashes['decimal'] ?? XXH64),
  },
];

/** Limits on ring size and on worst-case work (servers × partitions). */
const MAX_POINTS = 2_000_000;
const MAX_WORK = 20_000_000;

/**
 * Assigns partitions in order. Each starts at the first point at or after the hash of its number
 * and moves clockwise to the first server that holds fewer than ceil(partitions / servers ×
 * factor).
 */
function boundedCells(
  members: readonly PlacedServer[],
  partitions: number,
  replicas: number,
  factor: number,
): Result<Int32Array> {
  if (members.length * replicas > MAX_POINTS || members.length * partitions > MAX_WORK) {
    const message = l10n.t('Too many points and partitions. Lower "replicas" or "partitions".');
    return [problem('points.tooMany', 'options.replicas', message)];
  }
  const out = new Uint32Array(2);
  const write: PointRules['write'] = ({ server }, count, sink) => {
    for (let i = 0; i < count; i++) {
      const name = encodeUtf8(`${i}:${nameOf(server)}`);
      xxHash64(name, name.length, 0, out);
      sink.hi[sink.at] = out[0] ?? 0;
      if (sink.lo) sink.lo[sink.at] = out[1] ?? 0;
      sink.at++;
    }
  };
  const ring = new HashRing(
    buildPoints(
      { bits: 64, tie: 'last', write },
      members,
      members.map(() => replicas),
    ),
    'ge',
  );
  const max = Math.ceil((partitions / members.length) * factor);
  const loads = new Map<number, number>();
  const number = new Uint8Array(8);
  const view = new DataView(number.buffer);
  return Int32Array.from({ length: partitions }, (_, partition) => {
    view.setUint32(0, partition, true);
    xxHash64(number, 8, 0, out);
    for (const owner of ring.walk(out[0] ?? 0, out[1] ?? 0)) {
      const load = loads.get(owner) ?? 0;
      if (load + 1 > max) continue;
      loads.set(owner, load + 1);
      return owner;
    }
    return -1;
  });
}
