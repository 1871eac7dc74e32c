import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import type { LocalProcess, RunningProcess } from './choice';

const SOURCE = 'Workbench for Apache ZooKeeper';
/** Twice the time that VS Code may take to signal a process that keeps printing. */
const STOP_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 50;

const processIds = new WeakMap<vscode.TaskExecution, number>();

/**
 * Runs a process as a task and resolves with its exit code. No shell is involved, so paths can't
 * inject commands. The task's terminal stays open to show why the process exited.
 */
export async function run(process: LocalProcess): Promise<number | undefined> {
  const { title, folder, ensemble, program, args, env = {} } = process;
  const execution = new vscode.ProcessExecution(program, [...args], { cwd: folder, env });
  // VS Code treats tasks with equal definitions as the same task, and generates its own definition
  // for the `process` type.
  const definition = { type: 'zookeeperWorkbench', ensemble, folder };
  const task = new vscode.Task(definition, vscode.TaskScope.Workspace, title, SOURCE, execution);
  task.isBackground = true;
  task.presentationOptions = { panel: vscode.TaskPanelKind.Dedicated, focus: false };

  const started = vscode.tasks.onDidStartTaskProcess((event) => {
    processIds.set(event.execution, event.processId);
  });
  try {
    return await waitForExit(await vscode.tasks.executeTask(task));
  } finally {
    started.dispose();
  }
}

/** Resolves with the exit code when a task's process exits, or without one when it is stopped. */
function waitForExit(running: vscode.TaskExecution): Promise<number | undefined> {
  return new Promise((resolve) => {
    const ended = vscode.tasks.onDidEndTaskProcess(({ execution, exitCode }) => {
      if (execution !== running) return;
      ended.dispose();
      resolve(exitCode);
    });
  });
}

/** Lists the ensemble's running processes that this window started. */
export function running(ensemble: string): RunningProcess[] {
  return vscode.tasks.taskExecutions
    .filter(({ task }) => task.source === SOURCE && task.definition['ensemble'] === ensemble)
    .map((execution) => ({
      title: execution.task.name,
      folder: String(execution.task.definition['folder']),
      end: () => stop(execution),
    }));
}

/**
 * Stops a task, and waits up to ten seconds until its process is gone. VS Code reports the end at
 * once, but signals the process only after 250 ms without output, or after five seconds
 * (`terminalProcess.ts`). Until then, the server keeps its ports and writes to its data folder.
 */
async function stop(execution: vscode.TaskExecution): Promise<void> {
  const ended = waitForExit(execution);
  execution.terminate();
  await ended;

  const processId = processIds.get(execution);
  const deadline = performance.now() + STOP_TIMEOUT_MS;
  while (processId !== undefined && isAlive(processId) && performance.now() < deadline) {
    await sleep(POLL_INTERVAL_MS);
  }
}

function isAlive(processId: number): boolean {
  try {
    // Signal 0 only checks that the process exists.
    return process.kill(processId, 0);
  } catch {
    return false;
  }
}
