import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { DEFAULT_WAIT_MS } from '../../../domain/operations/drill/drill';
import { idFromName } from '../../../domain/znodes/connection/connection';
import type { ZPath } from '../../../domain/znodes/path';
import type { FromDrillPage, ToDrillPage } from '../../../protocol/drill';
import type { SeedZnode } from '../../../sandbox/drill/seed';
import {
  REPORT_INTERVAL_MS,
  startDrill,
  type DrillSandbox,
} from '../../../sandbox/drill/startDrill';
import type { ZkClient } from '../../../zk/api/client';
import { inBackground } from '../../shared/host/commandContext';
import { reportError } from '../../shared/host/commands';
import { Commands, DRILL_VIEW } from '../../shared/host/contributions';
import { showOrOffer } from '../../shared/host/focus';
import {
  createSandboxDependencies,
  type SandboxDependencies,
} from '../../shared/host/sandboxDependencies';
import { WebviewHost } from '../../shared/host/webviewHost';
import type { Services } from '../../shared/services';
import { znodeUri } from '../../shared/znodes/uri';
import { SAMPLE_WAIT_MS, startSampleProgram } from './sampleProgram';

/** The port of the last drill, so that a launch configuration keeps working. */
const LAST_PORT = 'drill.port';

/** Opens the page of a new recovery drill. Closing it ends the drill and its sandbox. */
export function showDrill(services: Services): Promise<void> {
  const title = l10n.t('Recovery Drill');
  return showOrOffer(title, () => {
    const panel = vscode.window.createWebviewPanel(DRILL_VIEW, title, vscode.ViewColumn.Active);
    const host = new WebviewHost<ToDrillPage, FromDrillPage>(panel, services, {
      page: 'drill',
      title,
      onMessage: (message) => page.receive(message),
    });
    const context = { ...services, ...createSandboxDependencies(services) };
    const page: DrillPage = host.own(new DrillPage(context, (message) => host.post(message)));
    page.restart();
  });
}

type Program = 'own' | 'sample';

/** A drill's sandbox, and the connection that shows it in the tree. */
interface Run {
  readonly sandbox: DrillSandbox;
  readonly connectionId: string;
  readonly ignored: readonly ZPath[];
  /** The sample program's client, unless the drill tests the user's own program. */
  readonly sample: ZkClient | undefined;
}

class DrillPage {
  private run: Run | undefined;
  /** VS Code reloads the page whenever it is revealed. */
  private last: ToDrillPage | undefined;
  private readonly ignored = new Set<ZPath>();
  /** The znodes that the user has imported or created, from which each run starts. */
  private seed: readonly SeedZnode[] = [];
  /** The tail of the queue that serializes starts and stops. */
  private queue = Promise.resolve();

  constructor(
    private readonly context: Services & SandboxDependencies,
    private readonly post: (message: ToDrillPage) => void,
  ) {}

  async receive(message: FromDrillPage): Promise<void> {
    const { run } = this;
    switch (message.type) {
      case 'ready':
        return this.last && this.post(this.last);
      case 'copyAddress':
        return vscode.env.clipboard.writeText(run?.sandbox.connectString ?? '');
      case 'stop':
        return run?.sandbox.request('endDrill', { type: 'stopped' });
      case 'ignore':
        this.ignored.add(message.path as ZPath);
        return this.restart();
      case 'include':
        this.ignored.delete(message.path as ZPath);
        return this.restart();
      case 'runSample':
        return this.restart('sample');
      case 'runAgain':
        return this.restart();
      case 'reveal':
        if (!run) return;
        await vscode.commands.executeCommand(
          Commands.znodeReveal,
          znodeUri(run.connectionId, message.path as ZPath),
        );
    }
  }

  /** Starts over in a new sandbox, which has only the user's own znodes. */
  restart(program: Program = 'own'): void {
    this.enqueue(async () => {
      const { run, seed } = this;
      // The request fails only if the sandbox has crashed, which has been logged.
      this.seed = (await run?.sandbox.request('readDrillSeed').catch(() => seed)) ?? seed;
      await this.close();
      await this.open(program);
    });
  }

  dispose(): void {
    this.enqueue(() => this.close());
  }

  private enqueue(action: () => Promise<void>): void {
    this.queue = inBackground(() => this.queue.then(action)).catch((error: unknown) =>
      reportError('drill', error, this.context.log),
    );
  }

  private async open(program: Program): Promise<void> {
    const { clients, connections, globalState, workerFile, log } = this.context;
    const isSample = program === 'sample';
    const ignored = isSample ? [] : [...this.ignored];
    const onProblem = (message: string): void => log.warn(`drill: ${message}`);
    const start = (port: number): Promise<DrillSandbox> =>
      startDrill(
        { workerFile, port, texts: vscode.l10n.bundle, onProblem, onEnd: onProblem },
        { waitMs: isSample ? SAMPLE_WAIT_MS : DEFAULT_WAIT_MS, ignored },
      );
    await clients.load();
    const sandbox = await start(Number(globalState.get(LAST_PORT) ?? 0)).catch(() => start(0));
    if (this.seed.length > 0) await sandbox.request('seedDrill', this.seed);

    const connectionId = idFromName(
      'drill',
      connections.profiles.map(({ id }) => id),
    );
    const sample = isSample ? startSampleProgram(clients.create, sandbox.connectString) : undefined;
    const run = { sandbox, connectionId, ignored, sample };
    this.run = run;
    this.follow(run).catch((error: unknown) => {
      // Otherwise, it has only been closed during a request.
      if (this.run === run) reportError('drill', error, log);
    });

    await globalState.update(LAST_PORT, Number(sandbox.connectString.split(':').at(-1)));
    connections.show({
      id: connectionId,
      name: l10n.t('Recovery Drill'),
      connectString: sandbox.sideAddress,
      auth: 'none',
      readOnly: false,
      production: false,
      keepUndo: false,
      origin: 'drill',
    });
    await this.context.connect(connectionId);
  }

  private async follow(run: Run): Promise<void> {
    const { sandbox, ignored, sample } = run;
    while (this.run === run) {
      const summary = await sandbox.request('summarizeDrill');
      this.last = {
        type: 'drill',
        address: sandbox.connectString,
        summary,
        ignored,
        isSample: sample !== undefined,
      };
      this.post(this.last);
      if (summary.status.name === 'ended') return;
      await sleep(REPORT_INTERVAL_MS);
    }
  }

  private async close(): Promise<void> {
    const { run } = this;
    if (!run) return;
    this.run = undefined;
    await this.context.disconnect(run.connectionId);
    this.context.connections.hide(run.connectionId);
    await run.sample?.close();
    await run.sandbox.stop();
  }
}
