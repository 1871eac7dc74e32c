import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { adler32 } from '../../../src/dataFolder/adler32';
import { JuteWriter } from '../../../src/zk/wire/juteWriter';

/** The default `snapCount`. */
const TRANSACTIONS_PER_FILE = 100_000;

/** One transaction, with its header. */
export interface LogRecord {
  readonly zxid: bigint;
  readonly bytes: Buffer;
}

/** Writes transactions to a data folder, in ZooKeeper's own format. */
export function writeLogFiles(folder: string, records: readonly LogRecord[]): void {
  mkdirSync(join(folder, 'version-2'), { recursive: true });
  for (let start = 0; start < records.length; start += TRANSACTIONS_PER_FILE) {
    const part = records.slice(start, start + TRANSACTIONS_PER_FILE);
    const out = new JuteWriter();
    for (const word of [0x5a4b4c47, 2, 0, 0]) out.int(word);
    for (const { bytes } of part) {
      out.long(BigInt(adler32(bytes, 0, bytes.length)));
      out.bytes(bytes);
      // An entry ends with the byte `B`.
      out.int(0x42 << 24);
      out.truncate(out.length - 3);
    }

    // Servers pad a log with zeros.
    for (const word of [0, 0, 0, 0]) out.int(word);
    writeFileSync(join(folder, 'version-2', `log.${part[0]?.zxid.toString(16)}`), out.take());
  }
}
