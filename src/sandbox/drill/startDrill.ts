import type { DrillOptions } from '../../domain/operations/drill/drill';
import { startSandbox, type Sandbox, type SandboxOptions } from '../start';

/** How often a front end asks for the drill's report. */
export const REPORT_INTERVAL_MS = 500;

export interface DrillSandbox extends Sandbox {
  /** A second address, for looking on. The faults spare it, and its sessions don't count. */
  readonly sideAddress: string;
}

/** Starts an empty sandbox whose drill waits for a program. Rejects if the port is unavailable. */
export async function startDrill(
  options: Pick<SandboxOptions, 'workerFile' | 'port' | 'texts' | 'onProblem' | 'onEnd'>,
  drill: DrillOptions,
): Promise<DrillSandbox> {
  const sandbox = await startSandbox({ ...options, content: 'empty' });
  return { ...sandbox, sideAddress: await sandbox.request('startDrill', drill) };
}
