/**
 * The number of `ringServer` colors in package.json: Okabe and Ito's color-blind-safe palette ("Color
 * Universal Design", 2008), with the lightness adjusted for each kind of theme. Violet replaces its
 * black, because gray stands for keys that didn't move.
 */
export const HUES = 8;
