/** Makes a `switch` over a union exhaustive: a missing case is a compile error. */
export function assertNever(value: never): never {
  throw new Error(`unexpected value ${JSON.stringify(value)}`);
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Converts any thrown value to an `Error`. */
export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** Returns an error's Node.js code, such as `ENOENT`. */
export function codeOf(error: unknown): unknown {
  // Avoid `instanceof Error`, which is false for errors from another `node:vm` context.
  return typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
}

/** Creates an error with a Node.js-style `code`. */
export function errorWithCode(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

/** Whether an error was caused by an aborted signal. */
export function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

/** Returns a rejection handler that turns the given Node.js codes into undefined, and rethrows others. */
export const ignoreCodes =
  (...codes: string[]) =>
  (error: unknown): undefined => {
    if (!codes.includes(String(codeOf(error)))) throw error;
  };
