import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { SAMPLES } from '../plan/planSupport';
import { generateFiles, evaluateSample } from './configSupport';

const FIXTURES = join(import.meta.dirname, '../../../../fixtures/config');
const MANUAL = readFileSync(
  join(import.meta.dirname, '../../../../../media/docs/capacity/generated-files.md'),
  'utf8',
);

describe.each(SAMPLES)('generated files for the %s plan', (name) => {
  const folder = join(FIXTURES, name);
  const files = generateFiles(evaluateSample(name), { planFile: `${name}.zkplan.json`, name });

  it.each(files.map(({ path, text }) => [path, text] as const))(
    '%s matches its golden file',
    async (path, text) => {
      await expect(text, 'npm run schema').toMatchFileSnapshot(join(folder, path));
    },
  );

  it('have no stale golden files', () => {
    const stored = readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => relative(folder, join(entry.parentPath, entry.name)).replaceAll('\\', '/'));
    expect(stored.length).toBeGreaterThan(10);
    const paths = files.map(({ path }) => path);
    expect(stored.filter((path) => !paths.includes(path))).toEqual([]);
  });

  it('are all documented in the manual', () => {
    const tops = files.map(({ path }) => path.replace(name, 'NAME').replace(/\/.*/, '/'));
    expect(tops.filter((top) => !MANUAL.includes(`| \`${top}`))).toEqual([]);
  });
});
