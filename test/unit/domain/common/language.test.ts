import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { TARGETS } from '../../../../src/domain/capacity/config/common/file';
import type * as Write from '../../../../src/domain/capacity/config/write';
import {
  getPromptedInputs,
  titleOf,
  USE_NAMES,
} from '../../../../src/domain/capacity/report/inputs/uses';
import type * as Plan from '../../../../src/domain/capacity/report/plan';
import type * as Language from '../../../../src/domain/common/language';
import { generateFiles, evaluateSample } from '../capacity/config/configSupport';
import { sample, SAMPLES } from '../capacity/plan/planSupport';

const project = join(import.meta.dirname, '../../../..');
const OPTIONS = { planFile: 'a.zkplan.json', name: 'zk', targets: new Set(TARGETS) };

/**
 * Bundles a separate copy of the modules so that they load after the language is set, as in the
 * extension.
 */
const ENTRY = `
  export * from './src/domain/common/language';
  export const load = async () => ({
    ...(await import('./src/domain/capacity/report/plan')),
    ...(await import('./src/domain/capacity/config/write')),
  });`;

// Two texts can share their Chinese, so the real translations are tried too.
describe.each(['bundle.l10n.json', 'bundle.l10n.zh-cn.json'])('a UI language from %s', (file) => {
  let copy: typeof Language & typeof Plan & typeof Write;

  beforeAll(async () => {
    const { outputFiles } = await build({
      stdin: { contents: ENTRY, resolveDir: project, loader: 'ts' },
      bundle: true,
      platform: 'node',
      format: 'cjs',
      write: false,
    });
    const module = { exports: {} as typeof Language & { load: () => Promise<typeof copy> } };
    // oxlint-disable-next-line no-implied-eval, no-unsafe-call
    new Function('module', 'require', outputFiles[0]?.text ?? '')(
      module,
      createRequire(import.meta.url),
    );
    const bundle = readFileSync(join(project, 'l10n', file), 'utf8');
    const texts = Object.entries(JSON.parse(bundle) as Language.Texts);
    module.exports.setLanguage(
      Object.fromEntries(texts.map(([text, shown]) => [text, `⟦${shown || text}⟧`])),
    );
    copy = { ...module.exports, ...(await module.exports.load()) };
  });

  it.each(SAMPLES)('translates the %s plan’s explanations but not its generated files', (name) => {
    const { input } = sample(name);
    const localized = copy.evaluatePlanInput(input);
    expect(
      'plan' in localized && localized.plan.results.filter(({ because }) => !because.includes('⟦')),
    ).toEqual([]);
    const evaluated = copy.inEnglish(() => copy.evaluatePlanInput(input));
    if (!('plan' in evaluated)) throw new Error('no plan');
    expect(evaluated.plan).toEqual(evaluateSample(name).plan);
    const written = copy.configFiles(evaluated, { ...OPTIONS, existing: new Map() });
    expect('files' in written && written.files).toEqual(
      generateFiles(evaluateSample(name), OPTIONS),
    );
  });
});

it('gives each label in PLAN.md a Chinese text that leads back to it', () => {
  const bundle = readFileSync(join(project, 'l10n/bundle.l10n.zh-cn.json'), 'utf8');
  const texts = Object.entries(JSON.parse(bundle) as Language.Texts);
  const labels = USE_NAMES.filter((use) => use !== 'own').flatMap((use) => [
    titleOf(use),
    ...getPromptedInputs(use).map(({ field }) => field.label),
  ]);
  const twins = texts
    .filter(([english]) => labels.includes(english))
    .map(([, chinese]) => texts.filter(([, other]) => other === chinese));
  expect(twins.filter(({ length }) => length > 1)).toEqual([]);
});
