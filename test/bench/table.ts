import { relative } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';
import type { Row } from './measure';

const HEADER = ['Benchmark', 'Ours', 'Theirs', 'Unit', 'Against', 'Ratio', 'Target'];
const NUMBER_COLUMNS = new Set([1, 2, 5]);

/** Prints each file's rows as soon as it ends, so an interrupted run has figures, and then all rows. */
export default class TableReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    printTable([module]);
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    if (modules.length > 1) {
      printTable(modules.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId)));
    }
  }
}

function printTable(modules: readonly TestModule[]): void {
  const lines = [HEADER, ...modules.flatMap(linesOf)];
  const widths = HEADER.map((_, at) => Math.max(...lines.map((line) => line[at]?.length ?? 0)));
  const pad = (cell: string, at: number): string =>
    NUMBER_COLUMNS.has(at) ? cell.padStart(widths[at] ?? 0) : cell.padEnd(widths[at] ?? 0);
  console.log(`\n${lines.map((line) => line.map(pad).join('  ').trimEnd()).join('\n')}\n`);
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
