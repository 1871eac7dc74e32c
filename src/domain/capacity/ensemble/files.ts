import { sumOf } from '../../common/arithmetic';
import type { ZnodeGroup } from '../load/zooKeeperLoad';

/** Overhead per log record in bytes: checksum 8, length 4, end marker 1, transaction header 32. */
const FRAME = 13 + 32;
/** Bytes of the tree digest and its version, logged with every transaction since 3.6. */
const DIGEST = 12;
const LENGTH = 4;
/** Header size of log and snapshot files: magic number, version and database ID. */
const FILE_HEADER = 16;
/** Serialized size of the default ACL, `world:anyone`. */
export const OPEN_ACL_BYTES = 27;

/**
 * Bytes per transaction type in addition to the path and data, such as length prefixes and
 * versions.
 */
const EXTRA = {
  create: 2 * LENGTH + OPEN_ACL_BYTES + 5, // ephemeral flag 1, parent's cversion 4
  setData: 2 * LENGTH + 4,
  delete: LENGTH,
} as const;

/** A transaction's type and the byte lengths of its path and data. */
export interface TransactionSize {
  readonly type: keyof typeof EXTRA;
  readonly pathBytes: number;
  readonly dataBytes?: number;
}

/** Bytes of one record in the transaction log, without padding (FileTxnLog, ZooKeeper 3.6+). */
export const logRecordBytes = ({ type, pathBytes, dataBytes = 0 }: TransactionSize): number =>
  FRAME + EXTRA[type] + pathBytes + dataBytes + DIGEST;

/** Snapshot overhead per znode in bytes, excluding path and data: lengths 8, ACL key 8, stat 60. */
export const SNAPSHOT_ENTRY = 76;

/**
 * Returns the size of an uncompressed snapshot with one ACL (FileSnap, 3.6 to 3.8; 3.9 adds 21
 * bytes). For an exact result, `znodes` must include the root (whose path is empty), /zookeeper,
 * and its quota and config children.
 */
export function snapshotBytes(
  znodes: readonly Pick<ZnodeGroup, 'count' | 'pathBytes' | 'dataBytes'>[],
  sessions: number,
): number {
  const entries = sumOf(
    znodes,
    ({ count, pathBytes, dataBytes }) => count * (SNAPSHOT_ENTRY + pathBytes + dataBytes),
  );
  const sessionBytes = 4 + 12 * sessions;
  const aclCache = 4 + 8 + OPEN_ACL_BYTES;
  const endOfTree = 5;
  const zxidDigest = 20;
  // One checksum follows the tree, and a second follows the digest, which was added to the format
  // later.
  const seals = 2 * 13;
  return FILE_HEADER + sessionBytes + aclCache + entries + endOfTree + zxidDigest + seals;
}
