import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type Locator, type Page } from 'playwright-core';
import { expect } from 'vitest';
import { Dialog } from './dialog';
import { setInputValue, exactly, normalizeText } from './text';

/** The end of the text in a quick input that waits, in English and in Chinese. */
const WAITING = /Press Escape to stop\.$|按 Esc.*停止。$/;
/** A question with several actions doesn't say that Enter confirms. */
export const LOW_RISK_HINT = /^(Enter confirms\. )?Escape cancels/;

/** The subset of the DOM used here. This project is compiled without DOM types. */
interface RowElement {
  readonly ariaLabel: string | null;
  getAttribute(name: string): string | null;
}

/**
 * The open quick pick or input box. VS Code reuses one widget for all of them, so always wait for a
 * step's title first, or keystrokes go to the previous step.
 */
export class QuickInput {
  readonly widget: Locator;
  /** Visible while the quick input waits for a server. */
  readonly waiting: Locator;
  private readonly input: Locator;

  constructor(private readonly page: Page) {
    this.widget = page.locator('.quick-input-widget');
    this.input = this.widget.locator('.quick-input-box input');
    this.waiting = this.widget
      .getByPlaceholder(WAITING)
      .or(this.widget.locator('.quick-input-message', { hasText: WAITING }))
      .filter({ visible: true });
  }

  /** Waits for a low-risk question, which Enter answers. Returns its rows, then its title. */
  async question(): Promise<string> {
    await this.widget.getByPlaceholder(LOW_RISK_HINT).waitFor();
    const rows = await this.options();
    const title = await this.widget.locator('.quick-input-title').innerText();
    return normalizeText([...rows, title].join(' '));
  }

  /** Confirms a low-risk question with Enter. Returns its rows, then its title. */
  async confirm(): Promise<string> {
    const text = await this.question();
    await this.page.keyboard.press('Enter');
    await this.widget.getByPlaceholder(LOW_RISK_HINT).waitFor({ state: 'hidden' });
    return text;
  }

  /** Waits for the row of a risky or long question, and opens its dialog with Enter. */
  async review(): Promise<Dialog> {
    await this.widget.getByPlaceholder('Enter shows the details').waitFor();
    await this.page.keyboard.press('Enter');
    return Dialog.find(this.page);
  }

  /** Waits for the row that offers a late result or prompt, and chooses it with Enter. */
  async proceed(): Promise<void> {
    await this.widget.getByPlaceholder('Enter continues').waitFor();
    await this.page.keyboard.press('Enter');
  }

  /** Waits for a title that contains `text`. Wizard titles look like "Title (2/3)". */
  async title(text: string): Promise<string> {
    const title = this.widget.locator('.quick-input-title', { hasText: text });
    await title.waitFor();
    // A busy quick input can have the title of the prompt that follows it.
    await this.waiting.waitFor({ state: 'hidden' });
    return normalizeText(await title.innerText());
  }

  async value(): Promise<string> {
    return this.input.inputValue();
  }

  async placeholder(): Promise<string> {
    return (await this.input.getAttribute('placeholder')) ?? '';
  }

  async fill(text: string): Promise<void> {
    await this.input.waitFor();
    await setInputValue(this.input, text);
  }

  /**
   * Chooses a file in VS Code's simple file dialog. Waits for each folder listing: the dialog
   * overwrites the input after the first, and an early Enter only loads the typed folder.
   */
  async chooseFile(path: string): Promise<void> {
    await this.option('..').waitFor();
    await this.fill(path);
    await this.option(basename(path)).waitFor();
    await this.accept();
  }

  /** Waits for VS Code's save dialog to propose a name, then saves to `path`. */
  async saveFile(proposed: string, path: string): Promise<void> {
    await expect.poll(() => this.value()).toContain(proposed);
    await this.idle();
    await this.fill(path);
    // The progress bar appears late, so also wait until the proposed folder's rows are gone.
    const names = this.widget.locator('.quick-input-list .label-name:visible');
    const isStale = (name: string) => !existsSync(join(dirname(path), name));
    await expect.poll(async () => (await names.allTextContents()).filter(isStale)).toEqual([]);
    await this.idle();
    await this.accept();
    // The next prompt may reuse the widget right away.
    const isOpen = async () => (await this.widget.isVisible()) && (await this.value()) === path;
    await expect.poll(isOpen).toBe(false);
  }

  /** Waits until the file dialog has loaded its folder. Until then, it ignores Enter. */
  private async idle(): Promise<void> {
    await this.option('..').waitFor();
    await this.widget.locator('.quick-input-progress.active').waitFor({ state: 'detached' });
  }

  /** Presses Enter to accept the input or the focused row. */
  async accept(): Promise<void> {
    await this.input.press('Enter');
  }

  /**
   * Clicks the row with this exact label and waits for the step to end. Moves the mouse first,
   * because a hover may cover the row.
   */
  async pick(label: string): Promise<void> {
    await this.option(label).waitFor();
    await this.widget.hover({ position: { x: 4, y: 4 }, force: true });
    await this.option(label).click();
    await this.option(label).waitFor({ state: 'hidden' });
  }

  option(label: string): Locator {
    const name = this.page.locator('.label-name', { hasText: exactly(label) });
    return this.widget.locator('.quick-input-list .monaco-list-row').filter({ has: name }).first();
  }

  /**
   * Returns each row's ARIA label ("label, description, detail"). Long lists render only some of
   * their rows.
   */
  async options(): Promise<string[]> {
    const rows = this.widget.locator('.quick-input-list .monaco-list-row');
    await rows.first().waitFor();
    const labels = await rows.evaluateAll((elements: RowElement[]) =>
      elements
        .map((row) => ({ at: Number(row.getAttribute('data-index')), text: row.ariaLabel ?? '' }))
        .sort((a, b) => a.at - b.at)
        .map(({ text }) => text),
    );
    return labels.map(normalizeText);
  }

  /** Returns the validation message if there is one, otherwise the prompt. */
  async message(): Promise<string> {
    return normalizeText(await this.widget.locator('.quick-input-message').innerText());
  }

  async severity(): Promise<'error' | 'warning' | 'info' | 'none'> {
    const classes = (await this.widget.locator('.monaco-inputbox').getAttribute('class')) ?? '';
    const names = ['error', 'warning', 'info'] as const;
    return names.find((name) => classes.split(' ').includes(name)) ?? 'none';
  }

  async back(): Promise<void> {
    await this.button('Back').click();
  }

  /** Returns the focused row's ARIA label, or an empty string if no row has focus. */
  async active(): Promise<string> {
    const row = this.widget
      .locator('.quick-input-list .monaco-list-row.focused')
      .filter({ visible: true });
    return normalizeText(
      (await row
        .first()
        .getAttribute('aria-label', { timeout: 100 })
        .catch(() => '')) ?? '',
    );
  }

  /** Finds a title bar button by its tooltip. */
  button(name: string): Locator {
    return this.widget.locator(`.quick-input-titlebar [aria-label^="${name}"]`);
  }

  async escape(): Promise<void> {
    await this.input.press('Escape');
  }

  /** Presses Escape. Closes the notification center first, which would consume the key. */
  async cancel(): Promise<void> {
    const center = this.page.locator('.notifications-center.visible');
    if (await center.isVisible()) {
      await this.escape();
      await center.waitFor({ state: 'hidden' });
    }

    if (await this.widget.isVisible()) await this.escape();
    await this.closed();
  }

  async closed(): Promise<void> {
    await this.widget.waitFor({ state: 'hidden' });
  }
}
