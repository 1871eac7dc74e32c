import { sentences } from './joinText';

/**
 * An expected failure: what is wrong, where (`servers[2].weight`, `options.hash`) and how to fix
 * it.
 */
export interface Problem {
  readonly code: string;
  readonly message: string;
  readonly where: string;
}

/** The minimal shape of a problem. Parsers that leave the wording to the caller omit `message`. */
interface Coded {
  readonly code: string;
}

/**
 * A value, or the problems that prevented it. Use `isProblems` to distinguish them. A function that
 * stops at its first problem declares a tuple: `Result<AclEntry[], [Problem]>`.
 */
export type Result<T, Problems extends Coded[] = Problem[]> = T | Problems;

/** Whether a `Result` is a failure: a non-empty array whose items all have a `code`. */
export function isProblems(result: unknown): result is Coded[] {
  return (
    Array.isArray(result) &&
    result.length > 0 &&
    result.every((item: unknown) => typeof item === 'object' && item !== null && 'code' in item)
  );
}

/** A failed `Result` with one problem, which concerns the input as a whole. */
export function invalid(message: string): [Problem] {
  return [problem('invalid', '', message)];
}

/** The messages of the problems, separated by spaces. */
export function joinMessages(problems: readonly Problem[]): string {
  return sentences(problems.map(({ message }) => message));
}

/**
 * Creates a problem. `where` names the input, e.g. `lambda` or `demands[2]`; `message` explains
 * what is wrong and how to fix it.
 */
export function problem(code: string, where: string, message: string): Problem {
  return { code, where, message };
}
