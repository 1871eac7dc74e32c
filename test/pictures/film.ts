import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';

export interface Film {
  /** Captures the window as a frame that lasts `ms` milliseconds. */
  show(ms: number): Promise<void>;
  /**
   * Saves an animated WebP. GitHub, the Marketplace and `vsce` accept it, and it is a tenth the
   * size of a GIF.
   */
  save(file: string): Promise<void>;
}

/** Draws a mouse pointer, because screenshots omit it and viewers need to see what is clicked. */
const POINTER = `(() => {
  const pointer = document.createElement('div');
  pointer.id = 'pointer';
  pointer.style.cssText = 'position:fixed;z-index:99999;pointer-events:none;width:20px;height:20px;' +
    'left:-20px;background:#fff;clip-path:polygon(0 0,0 80%,22% 62%,36% 94%,50% 88%,36% 57%,62% 57%)';
  document.body.append(pointer);
  addEventListener('mousemove', ({ clientX, clientY }) => {
    pointer.style.left = clientX + 'px';
    pointer.style.top = clientY + 'px';
  }, true);
})()`;

export async function startFilm(page: Page): Promise<Film> {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-film-'));
  const frames: string[] = [];
  await page.evaluate(POINTER);
  return {
    async show(ms) {
      const path = join(folder, `${frames.length}.png`);
      await page.screenshot({ path });
      frames.push('-d', String(ms), path);
    },
    async save(file) {
      await page.evaluate(`document.getElementById('pointer').remove()`);
      const options = ['-loop', '0', '-lossy', '-q', '60', '-m', '6'];
      await promisify(execFile)('img2webp', [...options, ...frames, '-o', file]);
      await rm(folder, { recursive: true });
    },
  };
}
