import { expect } from 'vitest';
import { isLong } from '../../tools/vitest/long';
import { OTHER_THEMES } from './themes';
import type { Workbench } from './workbench';

/** The last one leaves a page about as wide as half an editor. */
const SIZES = [
  { width: 1440, height: 900 },
  { width: 1280, height: 720 },
  { width: 680, height: 900 },
];

/** Runs in the page. Lists the visible lines of text, each with its element and its box. */
const LINES = `(() => {
  const lines = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node; (node = walker.nextNode()); ) {
    const element = node.parentElement;
    const isShown = element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
    if (!node.data.trim() || !isShown || element.closest('.offscreen, [role=tooltip]')) continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    const boxes = [...range.getClientRects()].filter((box) => box.width > 0);
    boxes.forEach((box, at) => lines.push({ node, element, box, isFirst: at === 0 }));
  }
  return lines;
})()`;

const PROBLEMS = `() => {
  const problems = new Set();
  const quote = ({ node }) => JSON.stringify(node.data.trim().slice(0, 40));
  const lines = ${LINES}.flatMap((line) => {
    let { left, right, top, bottom } = line.box;
    // A font's box is taller than its letters.
    top += line.box.height / 5;
    bottom -= line.box.height / 5;
    let isReachable = false;
    for (let outer = line.element; outer !== document.body; outer = outer.parentElement) {
      const { overflowX, overflowY, textOverflow } = getComputedStyle(outer);
      if (overflowX === 'visible' && overflowY === 'visible') continue;
      const frame = outer.getBoundingClientRect();
      isReachable ||= /auto|scroll/.test(overflowX + overflowY);
      isReachable ||= textOverflow === 'ellipsis' && line.element.closest('[title]') !== null;
      const outside = Math.max(frame.left - left, right - frame.right, frame.top - top, bottom - frame.bottom);
      if (outside > 1 && !isReachable) problems.add(quote(line) + ' is clipped');
      left = Math.max(left, frame.left);
      right = Math.min(right, frame.right);
      top = Math.max(top, frame.top);
      bottom = Math.min(bottom, frame.bottom);
    }
    // A sticky header covers the rows that scroll under it.
    const header = line.element.closest('tbody')?.parentElement.querySelector('thead th');
    if (header && getComputedStyle(header).position === 'sticky')
      top = Math.max(top, header.getBoundingClientRect().bottom);
    const verdict = document.querySelector('.verdict');
    if (verdict && !verdict.contains(line.element) && getComputedStyle(verdict).position === 'sticky')
      top = Math.max(top, verdict.getBoundingClientRect().bottom);
    return right > left && bottom > top ? [{ ...line, left, right, top, bottom }] : [];
  });
  const { scrollWidth, clientWidth } = document.documentElement;
  if (scrollWidth > clientWidth) problems.add('the page scrolls sideways');
  lines.forEach((a, at) => {
    for (const b of lines.slice(at + 1)) {
      const across = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      const down = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
      if (a.node !== b.node && across > 1 && down > 1) problems.add(quote(a) + ' overlaps ' + quote(b));
    }
  });
  const sizes = new Set(lines.map(({ element }) => getComputedStyle(element).fontSize));
  if (sizes.size > 4) problems.add('font sizes: ' + [...sizes].join(', '));
  return [...problems];
}`;

const FIRST_SCREEN = `() => {
  const isOnScreen = ({ top, height }) => height > 0 && top + scrollY < innerHeight;
  const texts = ${LINES}.filter(({ box, isFirst }) => isFirst && isOnScreen(box));
  const controls = [...document.querySelectorAll('button, input, select, textarea, a, summary')];
  return {
    words: texts.flatMap(({ node }) => node.data.split(/\\s+/)).filter((word) => /[\\p{L}\\d]/u.test(word)).length,
    controls: controls.filter(
      (control) =>
        control.checkVisibility({ opacityProperty: true, visibilityProperty: true }) &&
        isOnScreen(control.getBoundingClientRect()),
    ).length,
  };
}`;

const BROKEN_NUMBERS = `() => {
  const nodes = new Set(${LINES}.map(({ node }) => node));
  return [...nodes].flatMap((node) =>
    [...node.data.matchAll(/\\d{2,}/g)].flatMap(({ 0: digits, index }) => {
      const range = document.createRange();
      range.setStart(node, index);
      range.setEnd(node, index + digits.length);
      const tops = new Set([...range.getClientRects()].map(({ top }) => top));
      return tops.size > 1 ? [node.data] : [];
    }),
  );
}`;

/** Calls a function, given as source code, in the visible page. */
export const runInPage = <T>(workbench: Workbench, code: string): Promise<T> =>
  workbench
    .webview()
    .locator('html')
    // oxlint-disable-next-line no-eval -- this project is compiled without DOM types
    .evaluate((_, source) => (0, eval)(`(${source})()`) as T, code);

/** Lists the visible page's overlapping or clipped texts, and font sizes beyond four. */
export const layoutProblems = (workbench: Workbench) => runInPage<string[]>(workbench, PROBLEMS);

/** Lists the visible page's texts in which a line ends between two digits. */
export const listBrokenNumbers = (workbench: Workbench) =>
  runInPage<string[]>(workbench, BROKEN_NUMBERS);

/** Counts the words and controls that the visible page shows without scrolling. */
export const measureFirstScreen = (workbench: Workbench) =>
  runInPage<{ words: number; controls: number }>(workbench, FIRST_SCREEN);

/**
 * Checks the visible page's layout in three window sizes. `npm run test:long` repeats this in every
 * theme, and saves screenshots as `test/output/<version>/<name>-<theme>-<width>.png`.
 */
export async function checkLayout(workbench: Workbench, name: string): Promise<void> {
  const { page } = workbench;
  const original = page.viewportSize();
  const hadSideBar = await page.locator('.part.sidebar').isVisible();
  const pageWidth = () => runInPage<number>(workbench, '() => innerWidth');
  await workbench.hideSideBar();
  for (const theme of isLong ? [...OTHER_THEMES, 'dark' as const] : [undefined]) {
    if (theme) await workbench.setTheme(theme);
    for (const size of SIZES) {
      await page.setViewportSize(size);
      await expect.poll(async () => Math.abs((await pageWidth()) - size.width)).toBeLessThan(100);
      if (theme) await workbench.screenshot(`${name}-${theme}-${size.width}`);
      await expect
        .poll(() => layoutProblems(workbench), { message: `${size.width} px` })
        .toEqual([]);
    }
  }

  if (original) await page.setViewportSize(original);
  if (!hadSideBar) return;
  await workbench.run('View: Toggle Primary Side Bar Visibility');
  await page.locator('.part.sidebar').waitFor();
}

/** A page's width on a laptop of 1366 pixels, between the side bar and Chat. */
const BESIDE_CHAT = 712;

/** Checks that a table shows all of its columns beside Chat, without scrolling sideways. */
export async function checkColumnsFit(workbench: Workbench, table: string): Promise<void> {
  const { page } = workbench;
  const original = page.viewportSize();
  if (!original) throw new Error('The window has no fixed size.');

  const pageWidth = () => runInPage<number>(workbench, '() => innerWidth');
  const before = await pageWidth();
  await page.setViewportSize({ ...original, width: original.width - before + BESIDE_CHAT });
  try {
    await expect.poll(pageWidth).toBeLessThan(BESIDE_CHAT + 10);
    const measureHidden = `() => {
      const { scrollWidth, clientWidth } = document.querySelector('${table}').closest('.scroll');
      return scrollWidth - clientWidth;
    }`;
    await expect.poll(() => runInPage(workbench, measureHidden)).toBe(0);
  } finally {
    await page.setViewportSize(original);
    await expect.poll(pageWidth).toBeGreaterThan(BESIDE_CHAT + 10);
  }
}
