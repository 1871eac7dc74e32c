import { relative } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';
import type { Row } from './measure';

const HEADER = ['Benchmark', 'Ours', 'Theirs', 'Unit', 'Against', 'Ratio', 'Target'];
const NUMBER_COLUMNS = new Set([1, 2, 5]);

/** Ends `npm run bench` with one table of the recorded rows and the failures. */
export default class TableReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const sorted = modules.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId));
    const lines = [HEADER, ...sorted.flatMap(linesOf)];
    const widths = HEADER.map((_, at) => Math.max(...lines.map((line) => line[at]?.length ?? 0)));
    const pad = (cell: string, at: number): string =>
      NUMBER_COLUMNS.has(at) ? cell.padStart(widths[at] ?? 0) : cell.padEnd(widths[at] ?? 0);
    console.log(lines.map((line) => line.map(pad).join('  ').trimEnd()).join('\n'));
  }
}

function linesOf(module: TestModule): string[][] {
  const tests = [...module.children.allTests()];
  const rows = tests.flatMap((test) => test.meta().rows ?? []).map(cellsOf);
  if (module.ok()) return rows;
  return [...rows, [relative('.', module.moduleId), '', '', '', '', '', 'FAILED']];
}

function cellsOf({ what, unit, ours, against, theirs, target }: Row): string[] {
  const ratio = ours / theirs;
  const verdict = target === undefined ? '' : `≤ ${target}${ratio <= target ? '' : '  MISSED'}`;
  return [what, figure(ours), figure(theirs), unit, against, figure(ratio, 2), verdict];
}

function figure(value: number, maximumSignificantDigits = 3): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits });
}
