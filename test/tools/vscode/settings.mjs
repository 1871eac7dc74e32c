// @ts-check
/**
 * User settings for a window that shows the extension and nothing else: no welcome pages, no chat,
 * no animation, no look-ups on the network. The reasons of single entries are VS Code's: each one
 * left out shows something in 1.139.
 */
export const CLEAN_WINDOW = {
  'workbench.startupEditor': 'none',
  'workbench.tips.enabled': false,
  'chat.disableAIFeatures': true,
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  // A web workbench saves by itself after a second unless told not to.
  'files.autoSave': 'off',
  'workbench.reduceMotion': 'on',
  'window.commandCenter': false,
  'workbench.layoutControl.enabled': false,
  'workbench.navigationControl.enabled': false,
  'breadcrumbs.enabled': false,
  'editor.minimap.enabled': false,
  'workbench.colorTheme': 'Default Dark Modern',
  'window.autoDetectColorScheme': false,
  'window.autoDetectHighContrast': false,
  // An untrusted window opens without a question; it says so in its banner and status bar.
  'security.workspace.trust.startupPrompt': 'never',
  // Ports that tests open would raise notifications.
  'remote.autoForwardPorts': false,
  // Without this, VS Code lists the sockets of all processes every two seconds.
  'remote.autoForwardPortsSource': 'output',
  'extensions.autoCheckUpdates': false,
  'extensions.autoUpdate': false,
  'extensions.ignoreRecommendations': true,
  // All extensions run on the server; this would be a second host, for none.
  'extensions.webWorker': false,
  'workbench.enableExperiments': false,
  'telemetry.telemetryLevel': 'off',
  'update.mode': 'none',
  'git.enabled': false,
  'git.openRepositoryInParentFolders': 'never',
};

/** For tests: editors without the aids to typing that start workers, or ask extensions at each key. */
export const PLAIN_EDITORS = {
  'editor.colorDecorators': false,
  'editor.cursorBlinking': 'solid',
  'editor.experimental.asyncTokenization': false,
  'editor.folding': false,
  'editor.inlineSuggest.enabled': false,
  'editor.lightbulb.enabled': 'off',
  'editor.links': false,
  'editor.occurrencesHighlight': 'off',
  // Enter would also take a suggested word instead of a new line.
  'editor.quickSuggestions': { other: 'off', comments: 'off', strings: 'off' },
  'editor.stickyScroll.enabled': false,
};
