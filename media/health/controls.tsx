import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import type { ZnodeLink } from '../../src/protocol/balance';
import type { TextTable } from '../../src/protocol/charts';
import type { Cell, FromHealthPage } from '../../src/protocol/health';
import { Table } from '../shared/components';
import { useHealth } from './context';

interface ButtonProps {
  readonly message: FromHealthPage;
  readonly look?: 'primary' | 'secondary' | 'link';
  readonly children: ComponentChildren;
}

/** A button that sends a message to the extension host. */
export function ActionButton({ message, look = 'secondary', children }: ButtonProps) {
  const { post } = useHealth();
  return (
    <button type="button" class={look} onClick={() => post(message)}>
      {children}
    </button>
  );
}

/** A znode's path, which reveals the znode in the tree unless it is outside the chroot. */
export function RevealLink({ link: { text, path } }: { readonly link: ZnodeLink }) {
  return (
    <span title={text}>
      {path === undefined ? (
        text
      ) : (
        <ActionButton look="link" message={{ type: 'reveal', path }}>
          {text}
        </ActionButton>
      )}
    </span>
  );
}

/** A button that copies a text, and then says so. */
export function CopyButton({
  text,
  label,
  look = 'link',
}: Pick<ButtonProps, 'look'> & { readonly text: string; readonly label: string }) {
  const { post } = useHealth();
  const [isCopied, setCopied] = useState(false);
  const copy = (): void => {
    post({ type: 'copy', text });
    setCopied(true);
  };

  return (
    <button type="button" class={look} onClick={copy} onBlur={() => setCopied(false)}>
      {isCopied ? l10n.t('Copied') : label}
    </button>
  );
}

/** A command or configuration line, with a button that copies it. */
export const Copyable = ({ text, label }: { readonly text: string; readonly label: string }) => (
  <span class={text.includes('\n') ? 'copyable multiline' : 'copyable'}>
    <code>{text}</code>
    <CopyButton text={text} label={label} />
  </span>
);

/** A server's address. Without room, it wraps after a dot or a colon, and never inside a number. */
export const Address = ({ text }: { readonly text: string }) => (
  <>
    {text.split(/(\d+[.:]?|[.:])/).map((part, at) =>
      at % 2 === 0 ? (
        part
      ) : (
        <>
          <span class="unbroken">{part}</span>
          {/[.:]$/.test(part) && <wbr />}
        </>
      ),
    )}
  </>
);

/** A table cell's text, followed by a quieter remark. */
export const Remark = ({ cell: [text, remark] }: { readonly cell: Cell }) => (
  <>
    {text} <span class="note">{remark}</span>
  </>
);

/** A table of formatted values. */
export const PlainTable = ({ title, columns, rows }: TextTable) => (
  <Table<TextTable['rows'][number]>
    label={title}
    rows={rows}
    columns={columns.map((name, at) => ({ title: name, cell: (row) => row[at] }))}
  />
);
