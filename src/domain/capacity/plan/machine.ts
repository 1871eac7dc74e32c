// Turns what a server uses into a machine that can be ordered. A *need* is calculated from the
// stated load alone, and decides whether a plan passes. A *recommendation* adds the usual margins.

import * as l10n from '@vscode/l10n';
import { bytes, GIB, MIB, short } from '../../common/numbers';
import type { estimateDisk } from '../ensemble/disk';
import { type estimateHeap, largestHeapIn, MAX_HEAP, memoryFor } from '../ensemble/heap';
import type { EnsembleInput } from '../inputs/inputFields';
import { hasBurst, type ZooKeeperLoad } from '../load/zooKeeperLoad';
import { type EnsembleShape, restartUtilization } from './ensembleShape';

/** One dimension of a server, in cores, bytes or bytes per second. */
export interface Size {
  /** What the plan uses: the stated size, or else the recommended one. */
  readonly size: number;
  readonly isStated: boolean;
  readonly needed: number;
  /** Rounded up to a size that can be ordered. */
  readonly recommended: number;
  /** What decides the size, in a few words. */
  readonly reason: string;
}

/** The machine of each ZooKeeper server. */
export interface Machine {
  /** `busy` is the use that the reason names. */
  readonly cores: Size & { readonly busy: number };
  readonly memory: Size;
  /** `-Xmx`: the recommended heap, or the largest that fits in the stated memory. */
  readonly heap: Size;
  readonly disk: Size;
  readonly network: Size;
  /** One sentence on what a machine between need and recommendation wouldn't survive, or empty. */
  readonly caution: string;
}

const CORES = [2, 4, 8, 16, 32, 48, 64, 96, 128];
export const MEMORY_SIZES = [0.25, 0.5, 1, 2, 4, 8, 16, 32, 48, 64, 96, 128].map((n) => n * GIB);
/** Smaller volumes save little money, and small cloud volumes are slow. */
const DISK_SIZES = [20, 50, 100, 200, 500, 1024, 2048, 4096, 8192, 16_384].map((n) => n * GIB);
/** The largest share of a recommended machine's memory for the heap. The rest is page cache. */
const HEAP_SHARE = 0.75;
/** Assumed: the collector and the compiler get a core for this much heap, and at least one. */
const HEAP_PER_CORE = 8 * GIB;
/** The largest ensemble in the measurements behind the throughput model (Hunt et al., 2010). */
const MAX_MEASURED_SERVERS = 13;

/** Beyond the largest size, rounds up to a multiple of it. */
function roundUpTo(sizes: readonly number[], value: number): number {
  const largest = Math.max(...sizes);
  return sizes.find((size) => size >= value) ?? largest * Math.ceil(value / largest);
}

interface Estimates {
  readonly heap: ReturnType<typeof estimateHeap>;
  readonly disk: ReturnType<typeof estimateDisk>;
}

/** Sizes each dimension that the plan doesn't state. Stated ones are kept, even if too small. */
export function chooseMachine(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  shape: EnsembleShape,
  estimates: Estimates,
): Machine {
  const { heap, memory } = sizeMemory(input, load, estimates.heap);
  const cores = sizeCores(input, load, shape, heap.size);
  const disk = sizeDisk(input, estimates.disk);
  const network: Size = {
    size: shape.available.network,
    isStated: input.networkBytesPerSecond > 0,
    needed: shape.needed.network,
    recommended: shape.available.network,
    reason: l10n.t('The leader sends up to {0}/s', bytes(shape.burst.usage.network, 2)),
  };
  const sizes = { cores, memory, heap, disk, network };
  return { ...sizes, caution: findCaution(sizes, shape, estimates) ?? '' };
}

function findCaution(
  { cores, memory, heap, disk }: Omit<Machine, 'caution'>,
  { shape }: EnsembleShape,
  estimates: Estimates,
): string | undefined {
  const isBelow = ({ size, needed }: Size, enough: number) => size >= needed && size < enough;
  if (isBelow(heap, estimates.heap.recommended)) {
    return heap.size < heap.recommended
      ? l10n.t(
          'A long run of large transactions would exhaust this heap; we recommend {0} of heap in {1} of memory.',
          bytes(heap.recommended),
          bytes(memory.recommended),
        )
      : l10n.t('This heap is the largest that we plan, and leaves less than the usual margin.');
  }
  if (isBelow(disk, estimates.disk.recommended)) {
    return l10n.t(
      'This disk could fill up if purging failed for a day; we recommend {0}.',
      bytes(disk.recommended),
    );
  }
  if (isBelow(cores, cores.recommended)) {
    return l10n.t(
      'Garbage collection would delay requests; we recommend {0} cores.',
      cores.recommended,
    );
  }
  return shape.voters + shape.observers > MAX_MEASURED_SERVERS
    ? l10n.t('Our model has no measurements of this many servers. Consider caching in the clients.')
    : undefined;
}

const toSize = (stated: number, parts: Omit<Size, 'size' | 'isStated'>): Size => ({
  size: stated || parts.recommended,
  isStated: stated > 0,
  ...parts,
});

function sizeMemory(input: EnsembleInput, { sessions }: ZooKeeperLoad, model: Estimates['heap']) {
  const clients = { sessions, tls: input.tls, pendingReplyBytes: model.pendingReplyBytes };
  const needed = MIB * Math.ceil(model.needed / MIB);
  const step = model.recommended > 4 * GIB ? GIB : GIB / 4;
  const recommended = Math.min(MAX_HEAP, step * Math.ceil(model.recommended / step));
  const fitting = input.memoryBytes > 0 ? largestHeapIn(input.memoryBytes, clients) : Infinity;
  const size = input.heapBytes || Math.min(recommended, MIB * Math.floor(fitting / MIB));
  const heap: Size = {
    size: Math.max(0, size),
    isStated: input.heapBytes > 0,
    needed,
    recommended,
    reason:
      size <= needed
        ? l10n.t('needs {0}', bytes(needed))
        : size > 2 * needed
          ? l10n.t('needs {0}, the rest is for large transactions', bytes(needed))
          : l10n.t('needs {0}, the rest is a margin', bytes(needed)),
  };
  const orderFor = (heapBytes: number): number =>
    roundUpTo(MEMORY_SIZES, Math.max(memoryFor(heapBytes, clients), heapBytes / HEAP_SHARE));
  const memory: Size = {
    size: input.memoryBytes || orderFor(Math.max(needed, size)),
    isStated: input.memoryBytes > 0,
    needed: memoryFor(Math.max(needed, input.heapBytes), clients),
    recommended: orderFor(Math.max(recommended, size)),
    reason: l10n.t('Heap {0}: {1}', bytes(heap.size), heap.reason),
  };
  return { heap, memory };
}

function sizeCores(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  { usage, burst, needed }: EnsembleShape,
  heapBytes: number,
): Machine['cores'] {
  const forPeak = usage.cpu / input.utilizationGoal;
  const forRestart = hasBurst(load) ? burst.usage.cpu / restartUtilization(input) : 0;
  const forJvm = Math.ceil(Math.max(1, heapBytes / HEAP_PER_CORE));
  const busy = forRestart > forPeak ? burst.usage.cpu : usage.cpu;
  const shown = short(Math.max(0.1, busy), busy < 1 ? 1 : 2);
  const size = toSize(input.cores, {
    needed: needed.cpu,
    recommended: roundUpTo(CORES, Math.max(forPeak, forRestart, needed.cpu) + forJvm),
    reason:
      forRestart > forPeak
        ? l10n.t('{0} busy when all clients restart, and {1} for the JVM', shown, forJvm)
        : l10n.t('{0} busy at the peak, and {1} for the JVM', shown, forJvm),
  });
  return { ...size, busy };
}

function sizeDisk(input: EnsembleInput, { needed, recommended }: Estimates['disk']): Size {
  return toSize(input.diskBytes, {
    needed,
    recommended: roundUpTo(DISK_SIZES, recommended),
    reason:
      recommended > 2 * needed
        ? l10n.t(
            'Snapshots and logs take {0}, or {1} if purging fails for a day',
            bytes(needed),
            bytes(recommended, 2),
          )
        : l10n.t('Snapshots and logs take {0}', bytes(needed)),
  });
}
