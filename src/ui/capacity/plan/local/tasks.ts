import * as vscode from 'vscode';
import type { LocalProcess, RunningProcess } from './choice';

const SOURCE = 'Workbench for Apache ZooKeeper';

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
  return waitForExit(await vscode.tasks.executeTask(task));
}

/** Resolves with the exit code when a task's process exits. */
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
      end: () => {
        const ended = waitForExit(execution);
        execution.terminate();
        return ended;
      },
    }));
}
