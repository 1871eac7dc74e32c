import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startWorkbench } from '../../tools/vscode/server.mjs';
import { NO_SHELL_PROFILE } from '../../tools/vscode/settings.mjs';
import { hostName } from '../../tools/vscode/versions.mjs';
import { openWindow } from '../../tools/vscode/window.mjs';
import { makeWorkspace } from '../../tools/vscode/workspace.mjs';
import { containerTitle } from './container';
import { registerRowByPath } from './pane';
import { THEMES, type ThemeName } from './themes';
import { Workbench } from './workbench';

/**
 * Works around a race in VS Code 1.100 to 1.139. A tree view notices that it lost the focus only on
 * a timer, and a refresh that ends before then takes the focus back (`doRefresh` in `treeView.ts`).
 * That closes the menu or prompt that has just opened, or sends the keys meant for an editor to the
 * tree. On a busy machine, the gap exceeds 100 ms. An extension can't call off a running refresh.
 *
 * So during that gap, only a key or a click may take the focus away from the element that has it.
 */
const KEEP_FOCUS_DURING_REFRESH = `addEventListener('focusout', ({ target }) => {
  const view = target.closest?.('.tree-explorer-viewlet-tree-view');
  if (!view) return;
  // An empty tree focuses the view instead of its list.
  for (const element of [view, ...view.querySelectorAll('.monaco-list')]) {
    element.focus = (options) => {
      const { activeElement, body } = document;
      const isElsewhere = activeElement !== body && !view.contains(activeElement);
      if (isElsewhere && !(window.event instanceof UIEvent)) return;
      HTMLElement.prototype.focus.call(element, options);
    };
    // The second timer runs after VS Code's.
    setTimeout(() => setTimeout(() => delete element.focus));
  }
}, true)`;

const PROJECT = fileURLToPath(new URL('../../../', import.meta.url));

export interface OpenOptions {
  /** Defaults to `ZKW_VSCODE`, or to `newest` if that is unset. */
  readonly version?: 'newest' | 'oldest';
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Leaves VS Code's settings and built-in extensions as users have them, with chat and Git. */
  readonly usesDefaults?: boolean;
  /** Folders of more extensions to install. */
  readonly otherExtensions?: readonly string[];
  /** Workspace folder, which tests modify in place. Defaults to an empty one. */
  readonly workspace?: string;
  readonly theme?: ThemeName;
  readonly trusted?: boolean;
  /** Defaults to the project root. */
  readonly extensionPath?: string;
  /** Path of a packaged extension to test instead of `extensionPath`. */
  readonly vsix?: string;
  /** Starts VS Code in another way than for tests. */
  readonly start?: typeof startWorkbench;
  /** Opens another browser than the headless one. */
  readonly openWindow?: typeof openWindow;
  /** Extra environment variables for the extension host. */
  readonly env?: Readonly<Record<string, string>>;
  /** Runs in each frame before its own scripts. */
  readonly initScript?: string;
  readonly viewport?: { readonly width: number; readonly height: number };
  readonly deviceScaleFactor?: number;
  /** If false, the window is painted only for {@link Workbench.screenshot}. */
  readonly painted?: boolean;
  /** If false, a tree's refresh can take back the focus that it has just lost, as it can for users. */
  readonly protectsFocus?: boolean;
  /**
   * Display language for extensions, such as `zh-cn`. VS Code's own UI stays English without a
   * language pack.
   */
  readonly language?: string;
}

/** Starts a dedicated VS Code server and browser, and waits until the extension is registered. */
export async function openWorkbench(options: OpenOptions = {}): Promise<Workbench> {
  const version = options.version ?? hostName(process.env['ZKW_VSCODE']);
  const extensionPath = options.extensionPath ?? PROJECT;
  const theme = { 'workbench.colorTheme': THEMES[options.theme ?? 'dark'].id };
  const noTooltips = { 'workbench.hover.delay': 1_000_000 };
  // Rounded corners on workbench parts use half of the compositor's time.
  const square = { 'window.density.layout': 'compact' };
  const { usesDefaults = false, otherExtensions = [] } = options;
  const testSettings = { ...theme, ...noTooltips, ...square, ...NO_SHELL_PROFILE };
  const folder = await mkdtemp(join(tmpdir(), 'zkw-ui-'));
  const cleanups: (() => Promise<unknown>)[] = [
    () => rm(folder, { recursive: true, force: true, maxRetries: 5 }),
  ];
  const close = async () => {
    for (const cleanup of cleanups.reverse()) await cleanup();
  };

  try {
    const workspace = options.workspace ?? (await makeWorkspace(folder));
    const server = await (options.start ?? startWorkbench)({
      version,
      // In development mode, the newest VS Code would show no pop-ups.
      installedPaths: options.vsix ? otherExtensions : [extensionPath, ...otherExtensions],
      ...(options.vsix && { vsix: options.vsix }),
      usesDefaults,
      workspace,
      settings: { ...(!usesDefaults && testSettings), ...options.settings },
      trusted: options.trusted ?? true,
      env: options.env ?? {},
    });
    cleanups.push(server.stop);
    await registerRowByPath();
    const { page, close: closeWindow } = await (options.openWindow ?? openWindow)({
      painted: options.painted ?? true,
      viewport: options.viewport ?? { width: 1280, height: 800 },
      deviceScaleFactor: options.deviceScaleFactor ?? 1,
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    cleanups.push(closeWindow);
    // On a busy machine the extension host can start 20 s after the extension's icon appears.
    page.setDefaultTimeout(30_000);
    if (options.protectsFocus ?? true) await page.addInitScript(KEEP_FOCUS_DURING_REFRESH);
    if (options.initScript) await page.addInitScript(options.initScript);

    const language = JSON.stringify(options.language);
    if (language) await page.addInitScript(`globalThis._VSCODE_NLS_LANGUAGE = ${language}`);

    const workbench = new Workbench({
      page,
      version,
      workspace,
      userDataDir: server.userDataDir,
      container: await containerTitle(extensionPath),
      close,
    });
    await page.goto(server.url, { waitUntil: 'commit' });
    await workbench.ready();
    return workbench;
  } catch (error) {
    await close();
    throw error;
  }
}
