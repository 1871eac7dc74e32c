// @ts-check
/**
 * A browser page for VS Code. Without a graphics card, and under remote control, a page spends much of
 * its time on work that no test looks at, which is left out here.
 */

import { chromium } from 'playwright-core';
import { CHROMIUM_FLAGS, ensureChromium } from './chromium.mjs';

/** Scrollbars that fade, and the like, take half a processor, and Playwright waits for what moves. */
const STILL = '* { transition: none !important; animation: none !important }';
/** The page is still laid out and takes clicks, but is not drawn. */
const UNPAINTED = 'html { opacity: 0 }';
/** The `style` for a screenshot of a page that may be unpainted. */
export const PAINTED = 'html { opacity: 1 !important }';

/** VS Code takes each message of its server as a blob, and has to fetch its bytes from the browser. */
const NO_BLOBS = `{
  globalThis.WebSocket = class extends WebSocket {
    constructor(...args) {
      super(...args);
      this.binaryType = 'arraybuffer';
    }
  };
  globalThis.FileReader = class extends FileReader {
    readAsArrayBuffer(result) {
      if (result instanceof Blob) super.readAsArrayBuffer(result);
      else this.onload({ target: { result } });
    }
  };
}`;

/**
 * Opens an empty page in a browser of its own. Playwright learns nothing of its requests.
 * @param {import('playwright-core').BrowserContextOptions & { painted: boolean }} options
 * @returns {Promise<{ page: import('playwright-core').Page, close: () => Promise<void> }>}
 */
export async function openWindow({ painted, ...options }) {
  const executablePath = await ensureChromium();
  // Saves messages between processes. Unsupported: suspect it first if a new Chromium crashes.
  const single = !painted && executablePath.endsWith('headless-shell') ? ['--single-process'] : [];
  const browser = await chromium.launch({ executablePath, args: [...CHROMIUM_FLAGS, ...single] });
  try {
    const page = await browser.newPage(options);
    await page.addInitScript(NO_BLOBS);
    await page.addInitScript(styled(STILL));
    if (!painted) await page.addInitScript(`if (self === top) ${styled(UNPAINTED)}`);
    // Playwright gets a copy of every WebSocket message, and only its private API turns that off.
    const inner = /** @type {any} */ (page)._connection.toImpl(page).delegate;
    await inner._mainFrameSession._client.send('Network.disable');
    return { page, close: () => browser.close() };
  } catch (error) {
    await browser.close();
    throw error;
  }
}

/** @param {string} css @returns {string} a script that adds it, whatever the page's policy allows */
function styled(css) {
  return `{
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(${JSON.stringify(css)});
    document.adoptedStyleSheets.push(sheet);
  }`;
}
