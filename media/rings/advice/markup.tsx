/** Renders the markup in the texts that the page shares with `zkw`. */

import { LOAD_KEYS_MARKUP } from '../../../src/domain/rings/headroom/wording';
import { Button } from '../../shared/components';
import { focusKeySource } from '../keys/keysSection';

/** Shows the parts of a text that are in backticks as code. */
export const TextWithCode = ({ text }: { readonly text: string }) =>
  text.split('`').map((part, i) => (i % 2 === 1 ? <code>{part}</code> : part));

/** An answer and the step after it. Right below the headline, the step doesn't repeat the answer. */
export function Conclusion({ answer, step }: { readonly answer: string; readonly step: string }) {
  if (step === '') return <>{answer}</>;
  return (
    <>
      <span class="repeats-headline">{answer} </span>
      <TextWithLink text={step} />
    </>
  );
}

/** Also shows the words that ask for keys as a link to the control that loads them. */
export const TextWithLink = ({ text }: { readonly text: string }) =>
  text.split(LOAD_KEYS_MARKUP).map((part, i) =>
    i % 2 === 1 ? (
      <Button class="link load-keys" onClick={focusKeySource}>
        {part}
      </Button>
    ) : (
      <TextWithCode text={part} />
    ),
  );
