import type * as vscode from 'vscode';
import type { Lazy } from '../../base/lazy';
import type { Logger } from '../../base/logger';
import type { ValueHistory } from '../../domain/znodes/values/history';
import type { EnsembleSamplers } from '../../services/health/monitor/samplers';
import type { SessionFeeds } from '../../services/znodes/feed/sessionFeeds';
import type { CreatedModes, UndoStore } from '../../services/znodes/undo/journal';
import type { RateLimit } from '../../zk/api/rateLimiter';
import type { ClientLoader } from '../../zk/engine/clientLoader';
import type { Sessions } from '../../zk/sessions';
import type { ConnectionStore } from '../connections/connectionStore';
import type { Recognizer } from '../connections/recognizer';
import type { BookmarkStore } from '../znodes/bookmarks/bookmarkStore';
import type { EnsemblePlans } from './ensemblePlans';
import type { Secrets } from './host/secrets';
import type { ProgressRunner } from './prompts/progress';
import type { Prompter } from './prompts/prompter';
import type { Rollouts } from './rollouts';
import type { LiveFindings } from './znodes/liveFindings';
import type { MoveListeners } from './znodes/moveListeners';
import type { ZnodeLocation } from './znodes/znodeLocation';
import type { ZnodeSelection } from './znodes/znodeSelection';

/**
 * Everything that features share, built once in `workbench.ts`. A feature's `register…` function takes
 * all of it. A flow takes a `Pick` of it, so that a unit test can pass small fakes without VS Code.
 */
export interface Services {
  /** The extension's id, in the form `publisher.name`. */
  readonly extensionId: string;
  readonly extensionUri: vscode.Uri;
  /** This window's terminals. */
  readonly terminals: {
    readonly environment: vscode.EnvironmentVariableCollection;
    /** The folder of `zkw`'s launchers, which stays the same when the extension is updated. */
    readonly zkwFolder: string;
  };
  /** The workspace's persistent state. */
  readonly memento: vscode.Memento;
  /** The user's persistent state, which all windows share. */
  readonly globalState: vscode.Memento;
  readonly plans: EnsemblePlans;
  readonly secrets: Secrets;
  readonly log: Logger;
  /** Reveals the log's output channel. */
  readonly showLog: () => void;
  /** Quick picks, dialogs and notifications. */
  readonly ui: Prompter;
  /** Runs a long task with a cancelable progress notification. */
  readonly withProgress: ProgressRunner;

  /** The connection profiles of this window, open or not. */
  readonly connections: ConnectionStore;
  readonly clients: ClientLoader;
  /** The sessions of the open connections. */
  readonly sessions: Sessions;
  /** Finds out which ensemble each session has reached. */
  readonly recognizer: Lazy<Recognizer>;
  /** The folder of the `KnownEnsembles`, which `zkw` shares. */
  readonly identityFolder: string;
  readonly samplers: Lazy<EnsembleSamplers>;
  /** The folder of every ensemble's `UsageStore`. */
  readonly usageFolder: string;
  /** The walkthrough's plan. It is in our storage, so the tour writes nothing to the user's folder. */
  readonly samplePlanFile: string;

  readonly undo: UndoStore;
  /** The create modes of the znodes created in this window. */
  readonly createdModes: CreatedModes;
  readonly moves: MoveListeners;
  /** The values that documents have read, for comparisons with later ones. */
  readonly valueHistory: ValueHistory;
  /** The changes that each session has seen. */
  readonly feeds: Lazy<SessionFeeds>;
  readonly bookmarks: BookmarkStore;
  readonly findings: LiveFindings;
  readonly rollouts: Rollouts;
  /** The znodes selected in the ZooKeeper view. `registerTree` supplies the functions. */
  readonly treeSelection: {
    read: () => readonly ZnodeLocation[];
    isVisible: () => boolean;
    /** Focuses the nearest row that will remain once these znodes are deleted. */
    focusNeighbor: (deleted: readonly ZnodeLocation[]) => void;
    /** Reveals a row that an edit has made, unless the user has left the rows where it began. */
    follow: (
      from: readonly ZnodeLocation[],
      to: ZnodeLocation,
      options: { readonly select: boolean },
    ) => void;
  };
  /** Resolves a command's arguments to the znodes that it applies to. */
  readonly selection: ZnodeSelection;

  /** The rate limit of bulk operations. Without a connection, the limit for production applies. */
  readonly perSecond: (connection?: { readonly production?: boolean }) => RateLimit;
}
