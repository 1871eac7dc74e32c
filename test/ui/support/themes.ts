import { effort } from '../../tools/vitest/long';

/**
 * Built-in themes that exist in both tested VS Code versions, with the workbench's CSS class and
 * the theme kind that webviews receive.
 */
export const THEMES = {
  dark: { id: 'Default Dark Modern', cssClass: 'vs-dark', kind: 'vscode-dark' },
  light: { id: 'Default Light Modern', cssClass: 'vs', kind: 'vscode-light' },
  highContrast: { id: 'Default High Contrast', cssClass: 'hc-black', kind: 'vscode-high-contrast' },
  highContrastLight: {
    id: 'Default High Contrast Light',
    cssClass: 'hc-light',
    kind: 'vscode-high-contrast-light',
  },
} as const;

export type ThemeName = keyof typeof THEMES;

/** The themes whose colors are checked. Switching is slow, so `npm test` keeps the default. */
export const CHECKED_THEMES = effort<ThemeName[]>(['dark'], Object.keys(THEMES) as ThemeName[]);
/** For pages whose full accessibility check already covers the default theme. */
export const OTHER_THEMES = CHECKED_THEMES.filter((theme) => theme !== 'dark');
