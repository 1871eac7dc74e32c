// @ts-check
/** GNU Octave with its package `queueing`: an independent implementation of the textbook formulas. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** A function call: its name, its arguments and the number of outputs to return. */
/** @typedef {{ name: string, args: readonly Argument[], outputs: number }} OctaveCall */
/** @typedef {number | readonly number[] | readonly (readonly number[])[]} Argument */

/**
 * Evaluates all calls in one Octave process. Results are read back with 17 significant digits.
 * @param {readonly OctaveCall[]} calls
 * @returns {Promise<number[][][]>} the outputs of each call, flattened in row-major order
 */
export async function callOctave(calls) {
  const program = ['pkg load queueing', 'warning("off", "all")', ...calls.map(statement)];
  const running = run('octave-cli', ['--norc', '--quiet'], { maxBuffer: 1e8, timeout: 100_000 });
  running.child.stdin?.end(program.join('\n')); // too long for a command-line argument
  const { stdout } = await running;
  /** @type {number[][][]} */
  const answers = calls.map(() => []);
  for (const line of stdout.split('\n')) {
    const [mark, call, ...values] = line.trim().split(' ');
    if (mark === 'ERR') {
      throw new Error(`Octave, ${calls[Number(call)]?.name}: ${values.join(' ')}`);
    }

    if (mark === 'OUT') answers[Number(call)]?.push(values.map(Number));
  }

  return answers;
}

/** @param {OctaveCall} call @param {number} index */
function statement({ name, args, outputs }, index) {
  const names = Array.from({ length: outputs }, (_, i) => `o${i}`);
  const print = names.map((o) => `printf("OUT ${index}%s\\n", sprintf(" %.17g", ${o}.'));`);
  const call = `[${names.join(', ')}] = ${name}(${args.map(literal).join(', ')});`;
  const failed = `printf("ERR ${index} %s\\n", err.message);`;
  return `try; ${call} ${print.join(' ')} catch err; ${failed} end`;
}

/** @param {Argument} value */
function literal(value) {
  if (typeof value === 'number') return String(value);

  const rows = value.map((row) => (typeof row === 'number' ? [row] : row).join(' '));
  return `[${rows.join(typeof value[0] === 'number' ? ' ' : '; ')}]`;
}
