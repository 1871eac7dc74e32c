/**
 * Why a four-letter word or AdminServer command failed:
 *
 * - `Forbidden`: the command is not read-only, so it was not sent
 * - `NotAsked`: the server's address or its tunnel's port is not allowed, so it was not contacted
 * - `ConnectionFailed`: connection refused or reset, unknown host, or TLS failure
 * - `Timeout`: the full reply did not arrive in time
 * - `TooLarge`: the reply exceeds the size limit
 * - `NoAnswer`: the server closed the connection without replying
 * - `UnexpectedAnswer`: the reply did not come from the expected kind of server
 * - `SpeaksTls`: the AdminServer requires HTTPS, but the request used HTTP
 * - `NotWhitelisted`: the command is not in the server's `4lw.commands.whitelist`
 * - `NotAllowed`: the command is not in ClickHouse Keeper's `four_letter_word_allow_list`
 * - `NotServing`: the server is running, but has no quorum
 * - `Unsupported`: the server is too old for the command
 * - `Refused`: the server replied with some other error
 */
export type ServerCommandErrorCode =
  | 'Forbidden'
  | 'NotAsked'
  | 'ConnectionFailed'
  | 'Timeout'
  | 'TooLarge'
  | 'NoAnswer'
  | 'UnexpectedAnswer'
  | 'SpeaksTls'
  | 'NotWhitelisted'
  | 'NotAllowed'
  | 'NotServing'
  | 'Unsupported'
  | 'Refused';

/** A failed four-letter word or AdminServer command. Distinguish errors by `code`. */
export class ServerCommandError extends Error {
  override readonly name = 'ServerCommandError';

  constructor(
    readonly code: ServerCommandErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  static is(error: unknown, code: ServerCommandErrorCode): error is ServerCommandError {
    return error instanceof ServerCommandError && error.code === code;
  }
}
