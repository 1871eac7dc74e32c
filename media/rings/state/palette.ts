import { createPalette } from '../../shared/colors';
import { onThemeChange } from '../../shared/theme';
import { PALETTE_SIZE } from './serverColors';

/** Defines the CSS variables behind `toCssColor`, and keeps them in step with the theme. */
export function definePalette(): void {
  const define = (): void =>
    createPalette(getComputedStyle(document.body))
      .slice(0, PALETTE_SIZE)
      .forEach((color, index) => document.body.style.setProperty(`--server-${index}`, color));
  define();
  onThemeChange(define);
}
