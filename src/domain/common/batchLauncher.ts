/** How `zkw.cmd`, which the extension writes, lets `zkw` check what cmd.exe did to its arguments. */
export const BATCH_LAUNCHER = {
  /** The variable with the command line of the cmd.exe that runs the launcher. */
  lineVariable: 'ZKW_CMD_LINE',
  /** The launcher adds this argument. It gets lost if cmd.exe cuts the arguments short. */
  lastArgument: '--end-of-arguments',
  /** The exit code that makes the launcher end cmd.exe, before it runs an argument's rest as a command. */
  abortCode: 125,
} as const;
