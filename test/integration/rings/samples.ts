import type { Random } from '../../../src/base/random';
import type { Server } from '../../../src/domain/rings/placement/types';
import { effort, randomSeed } from '../../tools/vitest/long';

export const SEED = randomSeed();

const KEY_COUNT = effort(300, 3_000);

/**
 * Pool sizes that are always tested: edge cases, and sizes where rounding changes the point count.
 */
const NOTED_SIZES = [1, 2, 7, 14, 25];

/** Alternates between `NOTED_SIZES` and random sizes. */
export function pickPoolSize(index: number, random: Random): number {
  const noted = index % 2 === 0 ? NOTED_SIZES[(index / 2) % NOTED_SIZES.length] : undefined;
  return noted ?? 1 + random.below(25);
}

const words = [
  'cart',
  'ключ',
  'корзина',
  '日本語',
  '漢字かな',
  'é',
  'naïve',
  'ß',
  '🙂',
  '👩‍🚀',
  '한국어',
];
const tags = ['{', '}', '{}', '{a}', '{user1000}', '}{', '{{bar}}', '{ключ}', '$', '$$'];

/**
 * Generates realistic keys: 1-250 bytes of UTF-8 without whitespace, commas or control characters.
 */
export function textKeys(random: Random, count = KEY_COUNT): Buffer[] {
  return Array.from({ length: count }, (_, index) => Buffer.from(textKey(index, random)));
}

function textKey(index: number, random: Random): string {
  const word = (): string => random.pick(words) ?? '';
  const tag = (): string => random.pick(tags) ?? '';
  switch (index % 6) {
    case 0:
      return `user:${random.below(100_000)}`;
    case 1:
      return random.uuid();
    case 2:
      return `${word()}${tag()}${random.below(1000)}${tag()}${word()}`;
    case 3:
      return `${word()}:${word()}:${random.below(1_000_000)}`;
    case 4:
      return `/img/${random.below(1000)}/${word()}.png?v=${random.below(9)}`;
    default:
      // Block hashes are sensitive to length, so step through lengths up to memcached's 250-byte
      // limit.
      return random
        .uuid()
        .repeat(7)
        .slice(0, 1 + ((7 * Math.floor(index / 6)) % 250));
  }
}

/**
 * Generates keys of 1-80 arbitrary bytes, including NULs and invalid UTF-8. One in six is a text
 * key.
 */
export function byteKeys(random: Random, count = KEY_COUNT): Buffer[] {
  return Array.from({ length: count }, (_, index) =>
    index % 6 === 0
      ? Buffer.from(textKey(index / 6, random))
      : Buffer.from(Array.from({ length: 1 + (index % 80) }, () => random.below(256))),
  );
}

/**
 * Generates text and binary keys that are safe in text protocols: no control characters, spaces or
 * commas.
 */
export function transportKeys(random: Random): Buffer[] {
  const raw = byteKeys(random, KEY_COUNT / 2).map((key) =>
    Buffer.from(key.map((byte) => ((byte & 0x7f) > 0x20 && byte !== 0x7f ? byte : 0xfe))),
  );
  return [...textKeys(random, KEY_COUNT / 2), ...raw.map(withoutCommas)];
}

/** Generates client addresses: IPv4, and IPv6 in its full, shortened and IPv4-mapped forms. */
export function addressKeys(random: Random, count = KEY_COUNT): Buffer[] {
  const v4 = (): string =>
    [1 + random.below(222), ...[1, 2, 3].map(() => random.below(255))].join('.');
  const groups = (length: number): string =>
    Array.from({ length }, () => (1 + random.below(0xffff)).toString(16)).join(':');
  // Programs that hash an address as text shorten it first.
  const padded = (): string =>
    ['2001', ...Array.from({ length: 7 }, () => random.pick(['0', '0000', '00A', groups(1)]))].join(
      ':',
    );
  const forms = [
    v4,
    () => groups(8),
    v4,
    () => `${groups(2)}::${groups(3)}`,
    () => `::ffff:${v4()}`,
    padded,
  ];
  return Array.from({ length: count }, (_, i) => Buffer.from(forms[i % forms.length]?.() ?? ''));
}

const withoutCommas = (key: Buffer): Buffer =>
  Buffer.from(key.map((byte) => (byte === 0x2c ? 0x2d : byte)));

export interface ServerTraits {
  /** Inclusive upper bound. If omitted, servers have no weight. */
  readonly maximumWeight?: number;
  readonly named?: boolean;
}

/** Generates distinct servers on loopback addresses, some on memcached's default port. */
export function servers(random: Random, count: number, traits: ServerTraits = {}): Server[] {
  const found = new Map<string, Server>();
  while (found.size < count) {
    const address = addressOf(random);
    found.set(address, {
      address,
      ...(traits.maximumWeight && { weight: 1 + random.below(traits.maximumWeight) }),
      ...(traits.named && { name: `cache-${found.size}.${random.below(1000)}` }),
    });
  }

  return [...found.values()];
}

function addressOf(random: Random): string {
  const host = `127.${random.below(255)}.${random.below(255)}.${1 + random.below(254)}`;
  return `${host}:${random.below(4) === 0 ? 11211 : 20_000 + random.below(12_000)}`;
}

/** Returns `count` random items of a list, in random order. */
export function sample<T>(random: Random, list: readonly T[], count: number): T[] {
  const rest = [...list];
  return Array.from({ length: count }, () => rest.splice(random.below(rest.length), 1)).flat();
}
