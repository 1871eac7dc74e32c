import { expect, it } from 'vitest';
import type { Finding } from '../../../../../src/domain/findings/finding';
import type { ZnodeStat } from '../../../../../src/domain/znodes/stat';
import type { RowDetail } from '../../../../../src/ui/znodes/tree/rowDetails';
import { listRowPhrases } from '../../../../../src/ui/znodes/tree/znodeDescription';

const stat = { numChildren: 3, dataLength: 0, ephemeralOwner: 0n } as ZnodeStat;
const LOCK = { summary: 'lock · app-0 · 2 waiting' };

it.each<[Finding['severity'], string, RowDetail | undefined, string]>([
  ['warning', 'Long wait', LOCK, 'lock · app-0 · 2 waiting · Long wait'],
  ['error', 'Lock is blocked', LOCK, 'Lock is blocked · lock · app-0 · 2 waiting'],
  ['warning', 'Broken reference', undefined, 'Broken reference · (3)'],
  ['error', 'Solr shard is offline', { summary: 'no leader', status: 'problem' }, 'no leader'],
])('places the %s "%s" in its row', (severity, shortTitle, detail, text) => {
  const own = { severity, shortTitle } as Finding;
  const row = { stat, sessionId: undefined, detail, mark: { own, findings: [own] } };
  expect(listRowPhrases(row).join(' · ')).toBe(text);
});
