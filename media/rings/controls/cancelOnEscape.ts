/**
 * Makes Escape take back what was typed into a one-line field since it was entered or confirmed.
 * Text areas are left alone, because they hold long lists.
 */
export function cancelEditsOnEscape(): void {
  let original: string | undefined;
  document.addEventListener('beforeinput', ({ target }) => {
    if (target instanceof HTMLInputElement) original ??= target.value;
  });
  for (const type of ['change', 'focusin']) {
    document.addEventListener(type, () => (original = undefined));
  }

  document.addEventListener('keydown', ({ key, isComposing, target }) => {
    if (key !== 'Escape' || isComposing) return;
    if (original === undefined || !(target instanceof HTMLInputElement)) return;

    target.value = original;
    original = undefined;
    // Some fields apply their text while it is typed.
    target.dispatchEvent(new Event('input', { bubbles: true }));
  });
}
