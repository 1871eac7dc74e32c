import {
  createCipheriv,
  createDecipheriv,
  createHmac,
  pbkdf2,
  randomBytes,
  timingSafeEqual,
} from 'node:crypto';
import { promisify } from 'node:util';

/** An encryption type: AES with SHA-1 (RFC 3962), or with SHA-2 (RFC 8009), which has a `label`. */
interface Kind {
  readonly keyBytes: number;
  readonly hash: string;
  readonly macBytes: number;
  readonly checksumType: number;
  readonly iterations: number;
  readonly label?: string;
}

const SHA1 = { hash: 'sha1', macBytes: 12, iterations: 4_096 };
const KINDS: Readonly<Record<number, Kind>> = {
  20: {
    keyBytes: 32,
    hash: 'sha384',
    macBytes: 24,
    checksumType: 20,
    iterations: 32_768,
    label: 'aes256-cts-hmac-sha384-192',
  },
  19: {
    keyBytes: 16,
    hash: 'sha256',
    macBytes: 16,
    checksumType: 19,
    iterations: 32_768,
    label: 'aes128-cts-hmac-sha256-128',
  },
  18: { ...SHA1, keyBytes: 32, checksumType: 16 },
  17: { ...SHA1, keyBytes: 16, checksumType: 15 },
};

/** The encryption types that we know, the strongest first. */
export const ENCRYPTION_TYPES: readonly number[] = [20, 19, 18, 17];

/** A KDC that wants more rounds than that wants to keep us busy. */
const MOST_ITERATIONS = 1 << 20;
const BLOCK = 16;
const NO_VECTOR = Buffer.alloc(BLOCK);

/** What a derived key is for (RFC 3961 §5.3). */
const CHECKSUM = 0x99;
const ENCRYPTION = 0xaa;
const INTEGRITY = 0x55;

/** What was to be decrypted is of another key. */
export class WrongKey extends Error {
  override readonly name = 'WrongKey';
}

/** A key with its encryption type. `usage` is the number of RFC 4120 §7.5.1 or RFC 4121 §2. */
export class Key {
  private readonly kind: Kind;

  constructor(
    readonly type: number,
    private readonly bytes: Uint8Array,
  ) {
    const kind = KINDS[type];
    if (kind?.keyBytes !== bytes.length)
      throw new Error(`kerberos: invalid key for encryption type ${type}`);
    this.kind = kind;
  }

  get checksumType(): number {
    return this.kind.checksumType;
  }

  encrypt(usage: number, text: Uint8Array): Buffer {
    const plain = Buffer.concat([randomBytes(BLOCK), text]);
    const cipher = encryptCts(this.derive(usage, ENCRYPTION), plain);
    return Buffer.concat([cipher, this.integrity(usage, plain, cipher)]);
  }

  /** Throws `WrongKey` when the text was not encrypted with this key for this use. */
  decrypt(usage: number, data: Buffer): Buffer {
    const end = data.length - this.kind.macBytes;
    if (end <= BLOCK) throw new Error('kerberos: the ciphertext is too short');
    const cipher = data.subarray(0, end);
    const plain = decryptCts(this.derive(usage, ENCRYPTION), cipher);
    if (!timingSafeEqual(this.integrity(usage, plain, cipher), data.subarray(end))) {
      throw new WrongKey('kerberos: the message was not encrypted with the expected key');
    }
    return plain.subarray(BLOCK);
  }

  checksum(usage: number, text: Uint8Array): Buffer {
    return this.mac(this.derive(usage, CHECKSUM), text);
  }

  /** SHA-1 is of the text, SHA-2 of what is sent. */
  private integrity(usage: number, plain: Uint8Array, cipher: Uint8Array): Buffer {
    const key = this.derive(usage, INTEGRITY);
    return this.kind.label ? this.mac(key, NO_VECTOR, cipher) : this.mac(key, plain);
  }

  private mac(key: Uint8Array, ...texts: readonly Uint8Array[]): Buffer {
    const hmac = createHmac(this.kind.hash, key);
    for (const text of texts) hmac.update(text);
    return hmac.digest().subarray(0, this.kind.macBytes);
  }

  private derive(usage: number, purpose: number): Buffer {
    const constant = Buffer.alloc(5, purpose);
    constant.writeUInt32BE(usage);
    const { label, keyBytes, macBytes } = this.kind;
    const length = label && purpose !== ENCRYPTION ? macBytes : keyBytes;
    return derive(this.kind, this.bytes, constant, length);
  }
}

/** The key of a user. `iterations` is what the KDC says of it. */
export async function keyOfPassword(
  type: number,
  password: string,
  salt: Uint8Array,
  iterations = KINDS[type]?.iterations ?? 0,
): Promise<Key> {
  const kind = KINDS[type];
  if (!kind || iterations < 1 || iterations > MOST_ITERATIONS) {
    throw new Error(`kerberos: cannot derive a key of type ${type} with ${iterations} iterations`);
  }
  const { label, keyBytes, hash } = kind;
  const salted = label ? Buffer.concat([Buffer.from(`${label}\0`), salt]) : salt;
  const base = await promisify(pbkdf2)(password, salted, iterations, keyBytes, hash);
  return new Key(type, derive(kind, base, Buffer.from('kerberos'), keyBytes));
}

function derive({ label, hash }: Kind, key: Uint8Array, constant: Buffer, length: number): Buffer {
  if (label) {
    const bits = Buffer.alloc(5);
    bits.writeUInt32BE(length * 8, 1);
    const first = Buffer.from([0, 0, 0, 1]);
    const mac = createHmac(hash, key).update(first).update(constant).update(bits);
    return mac.digest().subarray(0, length);
  }
  const blocks = [encryptCbc(key, nFold(constant))];
  if (length > BLOCK) blocks.push(encryptCbc(key, blocks[0] ?? NO_VECTOR));
  return Buffer.concat(blocks);
}

/**
 * Stretches a text to 128 bits (RFC 3961 §5.1): copies of it, each turned by 13 bits more, are added with
 * the carry brought round, which is what a remainder is.
 */
export function nFold(text: Buffer): Buffer {
  const bits = BigInt(text.length * 8);
  const copies = BLOCK / Math.min(BLOCK, text.length & -text.length);
  let turned = BigInt(`0x${text.toString('hex')}`);
  let all = 0n;
  for (let copy = 0; copy < copies; copy++) {
    all = (all << bits) | turned;
    turned = (turned >> 13n) | ((turned & 0x1fffn) << (bits - 13n));
  }
  const sum = all % ((1n << 128n) - 1n);
  return Buffer.from(sum.toString(16).padStart(2 * BLOCK, '0'), 'hex');
}

function encryptCbc(key: Uint8Array, blocks: Uint8Array): Buffer {
  return createCipheriv(`aes-${key.length * 8}-cbc`, key, NO_VECTOR)
    .setAutoPadding(false)
    .update(blocks);
}

function decryptCbc(key: Uint8Array, blocks: Uint8Array): Buffer {
  return createDecipheriv(`aes-${key.length * 8}-cbc`, key, NO_VECTOR)
    .setAutoPadding(false)
    .update(blocks);
}

/** Where the last block of a text begins, which may be a short one. */
const lastBlock = (text: Uint8Array): number => Math.floor((text.length - 1) / BLOCK) * BLOCK;

/** CBC with ciphertext stealing (RFC 3962 §5): the last two blocks change places, and the text its end. */
function encryptCts(key: Uint8Array, plain: Uint8Array): Buffer {
  const at = lastBlock(plain);
  const padded = Buffer.alloc(at + BLOCK);
  padded.set(plain);
  const blocks = encryptCbc(key, padded);
  const parts = [
    blocks.subarray(0, at - BLOCK),
    blocks.subarray(at),
    blocks.subarray(at - BLOCK, at),
  ];
  return Buffer.concat(parts).subarray(0, plain.length);
}

function decryptCts(key: Uint8Array, cipher: Uint8Array): Buffer {
  const at = lastBlock(cipher);
  const last = cipher.subarray(at - BLOCK, at);
  const short = cipher.subarray(at);
  const stolen = decryptCbc(key, last).subarray(short.length);
  const blocks = Buffer.concat([cipher.subarray(0, at - BLOCK), short, stolen, last]);
  return decryptCbc(key, blocks).subarray(0, cipher.length);
}
