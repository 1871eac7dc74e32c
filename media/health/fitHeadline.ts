import { useLayoutEffect } from 'preact/hooks';

/** The header reserves room for this many lines. */
const MAX_LINES = 2;

/** Sets the headline in smaller type if it would push the picture down, as long host names can. */
export function useFittedHeadline(title: string): void {
  useLayoutEffect(() => {
    fitHeadline();
    addEventListener('resize', fitHeadline);
    return () => removeEventListener('resize', fitHeadline);
  }, [title]);
}

function fitHeadline(): void {
  const headline = document.querySelector('h1');
  if (!headline) return;

  headline.classList.remove('long');
  const text = new Range();
  text.selectNodeContents(headline);
  const lines = new Set(Array.from(text.getClientRects(), ({ top }) => top));
  headline.classList.toggle('long', lines.size > MAX_LINES);
}
