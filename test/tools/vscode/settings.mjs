// @ts-check
/** User settings for a window as a desktop user has it, but off the network. Add nothing else. */
export const DEFAULT_WINDOW = {
  // VS Code for the Web auto-saves after one second by default.
  'files.autoSave': 'off',
  'extensions.autoCheckUpdates': false,
  'workbench.enableExperiments': false,
  'telemetry.telemetryLevel': 'off',
  'update.mode': 'none',
  // Unlike a desktop's, this window is remote, and would forward the ports that tests open.
  'remote.autoForwardPorts': false,
  // Without this, VS Code lists the sockets of all processes every two seconds.
  'remote.autoForwardPortsSource': 'output',
};

/**
 * User settings for a window that shows only the extension: no welcome pages, chat, animations or
 * network requests. Each entry suppresses something in VS Code 1.139.
 */
export const CLEAN_WINDOW = {
  ...DEFAULT_WINDOW,
  'workbench.startupEditor': 'none',
  'workbench.tips.enabled': false,
  'chat.disableAIFeatures': true,
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'workbench.reduceMotion': 'on',
  'window.commandCenter': false,
  'workbench.layoutControl.enabled': false,
  'workbench.navigationControl.enabled': false,
  'breadcrumbs.enabled': false,
  'editor.minimap.enabled': false,
  'workbench.colorTheme': 'Default Dark Modern',
  'window.autoDetectColorScheme': false,
  'window.autoDetectHighContrast': false,
  // Open untrusted workspaces without a prompt. The banner and status bar still show Restricted
  // Mode.
  'security.workspace.trust.startupPrompt': 'never',
  'extensions.ignoreRecommendations': true,
  // All extensions run on the server, so a web worker extension host would be unused.
  'extensions.webWorker': false,
  'git.enabled': false,
  'git.openRepositoryInParentFolders': 'never',
};

/**
 * Test settings that disable editor features that start workers or query extensions on every
 * keystroke.
 */
export const PLAIN_EDITORS = {
  'editor.colorDecorators': false,
  'editor.cursorBlinking': 'solid',
  'editor.experimental.asyncTokenization': false,
  'editor.folding': false,
  'editor.inlineSuggest.enabled': false,
  'editor.lightbulb.enabled': 'off',
  'editor.links': false,
  'editor.occurrencesHighlight': 'off',
  // Otherwise Enter could accept a suggestion instead of inserting a newline.
  'editor.quickSuggestions': { other: 'off', comments: 'off', strings: 'off' },
  'editor.stickyScroll.enabled': false,
};

const NO_HOME = { HOME: '/nonexistent', ZDOTDIR: null, XDG_CONFIG_HOME: null };

/**
 * Test settings that keep terminals from reading the user's shell profile. An argument such as
 * `--norc` would also turn off VS Code's shell integration.
 */
export const NO_SHELL_PROFILE = {
  'terminal.integrated.env.linux': NO_HOME,
  'terminal.integrated.env.osx': NO_HOME,
};
