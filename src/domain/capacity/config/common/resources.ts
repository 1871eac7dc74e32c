// Divides the planned machine's memory, cores and disk for one server.

import { bytes, GIB, MIB, formatNumber } from '../../../common/numbers';
import { allocatableCores, containerMemory } from '../../ensemble/allocatable';
import { hasLogDisk } from '../../ensemble/disk';
import type { EvaluatedPlan } from '../../report/plan';
import { heapMiB, neededMiB } from './planValues';

/** Assumed: the collector and the compiler use this many cores on average. */
const JVM_CORES = 0.5;
/**
 * A pod may land on a larger node than planned, where the JVM starts more threads. Going from 2 to
 * 64 cores added about 60 MiB to a real server.
 */
const POD_MARGIN_MIB = 120;

/** Sizes a container's memory and cores, and gives the reasons. */
export function containerResources(evaluated: EvaluatedPlan, runsOn: 'compose' | 'kubernetes') {
  const { resources, atHardwareLoad } = evaluated.computed;
  const { memory, cores } = resources.machine;
  const isPod = runsOn === 'kubernetes';
  const needed = neededMiB(evaluated);
  const { room, mebibytes } = containerMemory(runsOn, needed, atHardwareLoad.resources);
  const tenths = Math.min(
    Math.ceil(10 * (cores.busy + JVM_CORES)),
    Math.floor(10 * (isPod ? allocatableCores(cores.size) : cores.size)),
  );
  return {
    mebibytes,
    /** A pod requests `mebibytes`, and is killed above this. */
    podLimitMiB: Math.max(mebibytes, needed + POD_MARGIN_MIB),
    fits: needed <= room,
    memoryReason:
      needed <= room
        ? `the process takes ${needed} MiB with its heap of ${heapMiB(evaluated)} MiB, and any rest is page cache`
        : `the process takes ${needed} MiB, but a machine with ${bytes(memory.size)} has room for about ${room} MiB: use a larger one`,
    cores: Math.max(1, tenths) / 10,
    coresReason: `for ${formatNumber(Math.max(0.1, cores.busy), 2)} busy cores and the JVM; no limit, since throttling pauses a server`,
  };
}

/** Each volume gets at least this share of a disk with room to spare. */
const MIN_SHARE = 0.1;

/**
 * Divides the machine's disk between snapshots and logs, in bytes. Two devices are equal. On one
 * device, each gets its estimate, and half of what is left.
 */
export function splitDisk({ computed, input }: EvaluatedPlan): { data: number; log: number } {
  const { machine } = computed.resources;
  const { disk } = computed.atHardwareLoad.resources;
  if (hasLogDisk(input.ensemble)) {
    const half = MIB * Math.max(1, Math.floor(machine.disk.size / 2 / MIB));
    return { data: half, log: half };
  }

  const unit = machine.disk.size >= 10 * GIB ? GIB : MIB;
  const total = Math.floor(machine.disk.size / unit);
  const estimate = Math.min(total, disk.recommended / unit);
  const fairLog = disk.logShare * estimate + (total - estimate) / 2;

  // A tight disk can't guarantee the usual share, but no volume may be empty.
  const spare = total - disk.needed / unit;
  const guaranteed = Math.min(MIN_SHARE * total, spare / 2);
  const smallest = Math.max(1, guaranteed);
  const largest = total - smallest;
  const log = Math.round(Math.min(largest, Math.max(smallest, fairLog)));
  return { data: (total - log) * unit, log: log * unit };
}
