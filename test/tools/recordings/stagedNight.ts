import { readFileSync } from 'node:fs';
import { expect } from 'vitest';

const RECORDED = new URL('../../fixtures/dataFolders/night.json', import.meta.url);

/** When the events begin in the recorded data folder `night`, in ISO 8601. */
export const { since: STAGED_SINCE } = JSON.parse(readFileSync(RECORDED, 'utf8')) as {
  since: string;
};

/** Checks that a summary tells the five events of `stagedNight.long.test.ts`, on one screen. */
export function expectStagedNight(summary: string): void {
  expect(summary).toContain('/config/db · pool: 20 → 2');
  expect(summary).toContain('A new leader was elected');
  expect(summary).toMatch(/sessions? expired.*\/services\/checkout/);
  expect(summary).toContain('/tenants/acme deleted, with 4 znodes below it');
  expect(summary).toContain('/config/flags ACL changed');
  expect(summary.trimEnd().split('\n').length, summary).toBeLessThanOrEqual(20);
}
