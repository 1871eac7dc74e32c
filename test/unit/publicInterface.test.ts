// Guards what media/docs/compatibility.md promises, and nothing that it calls a preview.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from '../../src/cli/commandTable';
import { type CommandSpec, EXIT } from '../../src/cli/shared/command';
import { evaluatePlanText } from '../../src/domain/capacity/report/plan';
import { isProblems } from '../../src/domain/common/problem';
import { readRingFile } from '../../src/domain/rings/ringFile';
import { openTree } from '../../src/services/znodes/subtree/openTree';
import { listJsonFields } from '../tools/schemas/typedInterface';
import { readSaved } from './services/znodes/subtree/savedTrees';

const HINT =
  'The public interface changed. Remove, rename or retype something only if users gain from it, ' +
  'and give the upgrade step in CHANGELOG.md (see media/docs/compatibility.md). After that, or ' +
  'for an addition, run "npm run schema"';
const ROOT = join(import.meta.dirname, '../..');
const readJson = (path: string): unknown => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));

/** Compares sorted lines, so that a removal is one removed line in the diff. */
async function expectStable(name: string, lines: readonly string[]): Promise<void> {
  const text = `${[...new Set(lines)].sort().join('\n')}\n`;
  await expect(text, HINT).toMatchFileSnapshot(join(ROOT, `test/fixtures/interface/${name}.txt`));
}

interface JsonSchema {
  readonly type?: string | string[];
  readonly enum?: unknown[];
  readonly const?: unknown;
  readonly $ref?: string;
  readonly required?: string[];
  readonly properties?: Record<string, JsonSchema>;
  readonly patternProperties?: Record<string, JsonSchema>;
  readonly definitions?: Record<string, JsonSchema>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly items?: JsonSchema;
  readonly anyOf?: JsonSchema[];
  readonly oneOf?: JsonSchema[];
}

/** Returns a line for each field and choice of a schema, without the descriptions. */
function listFields(at: string, schema: JsonSchema): string[] {
  const { properties, patternProperties, definitions, additionalProperties: others } = schema;
  const fields = Object.entries({ ...properties, ...patternProperties, ...definitions });
  const facts = [
    ...[schema.type ?? [], schema.$ref ?? []].flat(),
    ...(schema.enum ?? ('const' in schema ? [schema.const] : [])).map((v) => JSON.stringify(v)),
    ...(schema.required ?? []).map((name) => `requires ${name}`),
  ];
  return [
    ...facts.map((fact) => `${at}: ${fact}`),
    ...fields.flatMap(([name, field]) => listFields(`${at}.${name}`, field)),
    ...(typeof others === 'object' ? listFields(`${at}.*`, others) : []),
    ...(schema.items ? listFields(`${at}[]`, schema.items) : []),
    ...(schema.anyOf ?? schema.oneOf ?? []).flatMap((choice) => listFields(at, choice)),
  ];
}

function listSyntax(spec: CommandSpec): string[] {
  const words = spec.arguments.map(({ name, choices, optional, variadic, default: fallback }) => {
    const word = `${choices?.join('|') ?? name}${variadic ? '...' : ''}`;
    return optional || fallback ? `[${word}]` : `<${word}>`;
  });
  const options = Object.entries(spec.options).map(([name, option]) => {
    const flag = `--${name}${option.short ? `, -${option.short}` : ''}`;
    if (option.type === 'boolean') return option.value ? `${flag}[=value]` : flag;

    const value = `<${option.choices?.join('|') ?? 'value'}>${option.multiple ? '...' : ''}`;
    return `${flag} ${value}${option.default ? ` = ${option.default}` : ''}`;
  });
  return [words.join(' '), ...options];
}

it('keeps the znode commands, check and the exit codes of zkw', async () => {
  const lines = Object.entries(EXIT).map(([name, code]) => `exit ${code}: ${name}`);
  for (const { name, heading, load } of COMMANDS) {
    if (name !== 'check' && !['Znodes:', 'Subtrees:'].includes(heading)) continue;

    const spec = await load();
    const variables = [spec, ...Object.values(spec.options)].flatMap(({ environment = {} }) =>
      Object.keys(environment),
    );
    lines.push(
      ...listSyntax(spec).map((syntax) => `zkw ${name} ${syntax}`.trim()),
      ...variables.map((variable) => `$${variable}`),
      ...(spec.errorCode ? [`zkw ${name} exits with ${spec.errorCode} after an error`] : []),
    );
  }

  await expectStable('zkw', lines);
});

it('keeps the JSON output of zkw check', async () => {
  const json = listJsonFields('src/cli/health/check.ts');
  const untyped = json.filter((line) => line.includes('UNTYPED'));
  expect(untyped, 'Give printed values a precise type, not object or unknown').toEqual([]);
  await expectStable('check', json);
});

it('keeps the settings', async () => {
  const { contributes } = readJson('package.json') as {
    contributes: { configuration: JsonSchema[] };
  };
  const settings = contributes.configuration.flatMap(({ properties = {} }) =>
    Object.entries(properties),
  );
  await expectStable(
    'settings',
    settings.flatMap(([name, schema]) => listFields(name, schema)),
  );
});

// These use no snapshots, so that `npm run schema` can't make them pass.
describe('files from version 1.0', () => {
  const folder = join(ROOT, 'test/fixtures/version-1.0');
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  const filesOf = (ending: string) => readdirSync(folder).filter((name) => name.endsWith(ending));

  it('still accepts each field and choice of a plan or ring file', () => {
    const accepted = ['zkplan', 'zkring'].flatMap((name) =>
      listFields(name, readJson(`media/${name}.schema.json`) as JsonSchema),
    );
    const promised = read('fields.txt').trim().split('\n');
    expect(promised.filter((line) => !accepted.includes(line))).toEqual([]);
  });

  it.each(filesOf('.zkplan.json'))('opens %s', (name) => {
    const evaluated = evaluatePlanText(read(name));
    expect(isProblems(evaluated) ? evaluated : []).toEqual([]);
  });

  it.each(filesOf('.zkring.json'))('opens %s', (name) => {
    const settings: unknown = JSON.parse(read(name));
    expect(readRingFile(read(name))).toMatchObject({ settings, problems: [] });
  });

  it.each(['export.yaml', 'export'])('reads every value and ACL in %s', async (name) => {
    const path = join(folder, name);
    expect(await openTree(path)).toMatchObject({ isComplete: true, origin: { path: '/app' } });
    expect((await readSaved(path)).sort()).toEqual(JSON.parse(read('exported.json')));
  });
});
