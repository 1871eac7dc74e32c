/**
 * Measures an action's CPU time in milliseconds. Unlike wall time, it is unaffected by other load
 * on the machine.
 */
export function cpuMs(action: () => unknown): number {
  const start = process.cpuUsage();
  action();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}
