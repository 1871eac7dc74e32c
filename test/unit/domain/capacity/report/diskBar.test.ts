import { expect, test } from 'vitest';
import { describeAllLimits } from '../../../../../src/domain/capacity/report/runsOut';
import { GIB } from '../../../../../src/domain/common/numbers';
import { evaluateOrThrow, inputOf } from '../plan/planSupport';

test.for([
  [true, 'Needs 2 × 7.04 GiB of 2 × 25 GiB.'],
  [false, 'Needs 7.05 GiB of 50 GiB.'],
] as const)(
  'the disk bar counts disks as the tile does (log disk: %s)',
  ([dedicatedLogDevice, detail]) => {
    const ownLoad = { sessions: 20, writesPerSecond: 20, znodes: 100, dataBytes: 20_000 };
    const ensemble = { dedicatedLogDevice, diskBytes: 50 * GIB };
    const { rows } = describeAllLimits(evaluateOrThrow(inputOf({ ownLoad, ensemble })));
    expect(rows.find(({ label }) => label === 'Disk space')?.detail).toBe(detail);
  },
);
