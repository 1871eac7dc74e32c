import { parsePath } from '../domain/capacity/plan/paths';
import { PlanPlaces } from '../domain/capacity/plan/places';
import { escapeXml } from '../domain/escape';
import type { Comparison, Drift } from '../domain/live/drift';

const SCHEMA =
  'https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json';

/** What differs from a plan, at its inputs, in the Static Analysis Results Interchange Format 2.1.0. */
export function sarifReport(
  { comparisons }: Drift,
  { path, text }: { readonly path: string; readonly text: string },
): string {
  const differing = comparisons.filter(({ verdict }) => verdict === 'drift');
  const places = new PlanPlaces(text);
  const uri = path.split(/[\\/]/).map(encodeURIComponent).join('/');
  const results = differing.map(({ name, field, message }) => {
    const { from, to } = places.spanOf(parsePath(field));
    const [start, end] = [positionIn(text, from), positionIn(text, to)];
    const region = {
      startLine: start.line,
      startColumn: start.column,
      endLine: end.line,
      endColumn: end.column,
    };
    return {
      ruleId: name,
      level: 'error',
      message: { text: message },
      locations: [{ physicalLocation: { artifactLocation: { uri }, region } }],
    };
  });
  const driver = { name: 'zkw check', rules: differing.map(({ name: id }) => ({ id })) };
  const run = { tool: { driver }, columnKind: 'utf16CodeUnits', results };
  return `${JSON.stringify({ $schema: SCHEMA, version: '2.1.0', runs: [run] }, null, 2)}\n`;
}

/** Both from 1. */
function positionIn(text: string, offset: number): { line: number; column: number } {
  const before = text.slice(0, offset).split('\n');
  return { line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
}

/** All points as test cases, in the XML that test reports of CI services read; unknown ones are skipped. */
export function junitReport({ comparisons }: Drift, path: string): string {
  const count = (verdict: Comparison['verdict']): number =>
    comparisons.filter((one) => one.verdict === verdict).length;
  const counts = `tests="${comparisons.length}" failures="${count('drift')}" skipped="${count('unknown')}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `<testsuite name="${xmlText(path)}" ${counts}>`,
    ...comparisons.map(({ kind, name, verdict, message }) => {
      const outcome =
        verdict === 'drift' ? 'failure' : verdict === 'unknown' ? 'skipped' : undefined;
      const inner = outcome === undefined ? '' : `<${outcome} message="${xmlText(message)}"/>`;
      return `<testcase classname="${kind}" name="${name}">${inner}</testcase>`;
    }),
    '</testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/** XML 1.0 has no control characters, not even escaped. */
const xmlText = (text: string): string =>
  escapeXml(text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, ' '));
