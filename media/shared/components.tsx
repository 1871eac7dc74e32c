// The building blocks of every page.

import { area, curveMonotoneX, extent, line, scaleLinear } from 'd3';
import type { ComponentChildren, ComponentProps } from 'preact';
import { useState } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import { openSections } from './host';
import './components.css';

export type PageTone = 'healthy' | 'info' | 'unknown' | 'warning' | 'error';

interface Parent {
  readonly children?: ComponentChildren;
}

/** Tones differ by shape, not only by color. */
const SYMBOLS: Readonly<Record<PageTone, string>> = {
  healthy: '✓',
  info: 'i',
  unknown: '?',
  warning: '!',
  error: '✕',
};

/** A tone's symbol. Without a `label`, screen readers skip it. */
export function ToneSymbol({ tone, label }: { readonly tone: PageTone; readonly label?: string }) {
  return (
    <span class="symbol" data-tone={tone} role="img" aria-label={label} aria-hidden={!label}>
      {SYMBOLS[tone]}
    </span>
  );
}

/** A secondary button that doesn't submit its form. Its `class` may be `primary` or `link`. */
export function Button(props: ComponentProps<'button'>) {
  return <button type="button" class="secondary" {...props} />;
}

interface HeaderProps extends Parent {
  /** Undefined on a page that passes no verdict. */
  readonly tone?: PageTone | undefined;
  readonly title: ComponentChildren;
  /** One line that backs the title. A page's caveats go here, once. */
  readonly detail?: ComponentChildren;
  /** Whether the answer is still being computed. Screen readers wait for the final one. */
  readonly isPending?: boolean | undefined;
}

/** The answer to the page's question. Its children are the page's actions. */
export function Header({ tone, title, detail, isPending, children }: HeaderProps) {
  return (
    <header class="verdict" data-tone={tone}>
      {tone && <ToneSymbol tone={tone} />}
      <div class="summary">
        <h1 data-spoken data-pending={isPending}>
          {title}
        </h1>
        <p class="note">{detail}</p>
      </div>
      <div class="controls">{children}</div>
    </header>
  );
}

/** A row of `Tile`s, which wraps on a narrow page. */
export const Tiles = ({ children }: Parent) => <dl class="tiles">{children}</dl>;

interface TileProps extends Parent {
  readonly id: string;
  readonly title: string;
  readonly value: string;
  readonly detail?: ComponentChildren;
  /** The unrounded value, for the tooltip. */
  readonly exact?: string | undefined;
  readonly tone?: PageTone | undefined;
  /** A button beside the title. */
  readonly action?: ComponentChildren;
}

/** One headline number. Its children are a small picture, such as a `Sparkline`. */
export function Tile({ id, title, value, detail, exact, tone, action, children }: TileProps) {
  return (
    <div data-tile={id} data-tone={tone}>
      <dt>
        {title}
        {action}
      </dt>
      <dd class="headline" title={exact}>
        {value}
      </dd>
      <dd>{detail}</dd>
      {children && <dd class="glance">{children}</dd>}
    </div>
  );
}

/** A trend without axes, from zero to its peak. Values that aren't finite leave gaps. */
export function Sparkline({ values }: { readonly values: readonly number[] }) {
  const [, max = 0] = extent(values.filter(Number.isFinite));
  const x = scaleLinear([0, values.length - 1], [0, 100]);
  const y = scaleLinear([0, max || 1], [23, 1]);
  const trace = line<number>((_, at) => x(at), y);
  const fill = area<number>((_, at) => x(at), 24, y);
  const [stroke, below] = [trace, fill].map(
    (shape) => shape.defined((value) => Number.isFinite(value)).curve(curveMonotoneX)(values) ?? '',
  );
  return (
    <svg class="sparkline" viewBox="0 0 100 24" preserveAspectRatio="none" aria-hidden="true">
      <path class="below" d={below} />
      <path d={stroke} />
    </svg>
  );
}

interface BarProps {
  /** The filled part of the track, 0 to 1. */
  readonly fraction: number;
  /** Where a goal or fair share lies on the track, 0 to 1. */
  readonly mark?: number | undefined;
  readonly tone?: PageTone | undefined;
  /** A CSS color that replaces the tone's, such as a server's. */
  readonly color?: string | undefined;
}

const toPercent = (fraction: number): string => `${100 * Math.max(0, Math.min(1, fraction))}%`;

/** A horizontal bar. Screen readers skip it, so put its value beside it as text. */
export function Bar({ fraction, mark, tone, color }: BarProps) {
  return (
    <span class="bar" data-tone={tone} aria-hidden="true">
      <span class="fill" style={{ width: toPercent(fraction), background: color }} />
      {mark !== undefined && <span class="mark" style={{ left: toPercent(mark) }} />}
    </span>
  );
}

/** A progress bar from 0 to 1. Without a `fraction`, it is indeterminate. */
export function ProgressBar({ fraction }: { readonly fraction: number | undefined }) {
  // Once it has had a value, an element stays determinate, so the key replaces it.
  return <progress key={fraction === undefined} aria-label={l10n.t('Progress')} value={fraction} />;
}

interface DisclosureProps extends Parent {
  /** Unique on the page. The section stays as the user left it, even across reloads. */
  readonly id: string;
  readonly title: ComponentChildren;
  /** A count or a few words beside the title. */
  readonly hint?: ComponentChildren;
  /** Whether it is open until the user decides. */
  readonly startsOpen?: boolean | undefined;
}

/** A folded section. Its children are rendered only while it is open. */
export function Disclosure({ id, title, hint, startsOpen = false, children }: DisclosureProps) {
  const [, redraw] = useState(0);
  const isOpen = openSections.get(id) ?? startsOpen;
  const toggle = (open: boolean): void => {
    if (open === isOpen) return;
    openSections.set(id, open);
    redraw((count) => count + 1);
  };

  return (
    <details data-section={id} open={isOpen} onToggle={(event) => toggle(event.currentTarget.open)}>
      <summary>
        {title} <span class="note">{hint}</span>
      </summary>
      {isOpen && <div class="content">{children}</div>}
    </details>
  );
}

/** A list of `FindingRow`s. */
export const FindingList = ({ children }: Parent) => <ul class="findings">{children}</ul>;

interface FindingRowProps extends Parent {
  /** Unique on the page. */
  readonly id: string;
  readonly rule?: string;
  readonly tone: PageTone;
  /** The tone in words, for screen readers. */
  readonly severity: string;
  readonly title: string;
  /** One line of evidence. */
  readonly detail?: ComponentChildren;
  readonly startsOpen?: boolean;
  /** The number of findings that the row stands for. */
  readonly count?: number;
  /** The next step, as a button. */
  readonly action?: ComponentChildren;
}

/** One problem and its next step. Its children unfold below it. */
export function FindingRow(props: FindingRowProps) {
  const { id, rule, tone, severity, title, detail, count = 1, action, children } = props;
  const heading = (
    <>
      <strong>{title}</strong>{' '}
      {count > 1 && <span class="count">{l10n.t('+{0} more', count - 1)}</span>}
    </>
  );
  return (
    <li data-rule={rule} data-tone={tone}>
      <ToneSymbol tone={tone} label={severity} />
      <div class="summary">
        {children ? (
          <Disclosure id={id} title={heading} hint={detail} startsOpen={props.startsOpen ?? false}>
            {children}
          </Disclosure>
        ) : (
          <p>
            {heading} <span class="note">{detail}</span>
          </p>
        )}
      </div>
      {action}
    </li>
  );
}

export interface TableColumn<Row> {
  readonly title: ComponentChildren;
  readonly cell: (row: Row) => ComponentChildren;
  /** `number` aligns right, `text` may wrap, and `wide` takes the spare width, as for a `Bar`. */
  readonly kind?: 'number' | 'text' | 'wide';
  readonly sort?: 'ascending' | 'descending' | undefined;
}

interface TableProps<Row> {
  /** The table's name for screen readers. */
  readonly label: string;
  /** The first holds the row headers. */
  readonly columns: readonly TableColumn<Row>[];
  readonly rows: readonly Row[];
  /** Returns a row's attributes, including its `key` if rows can move. */
  readonly rowProps?: (row: Row) => ComponentProps<'tr'> & Record<`data-${string}`, unknown>;
  /** Keeps the column titles for screen readers only. */
  readonly hidesTitles?: boolean;
  readonly class?: string;
  /** The number of all rows, if `rows` is only a part of them. */
  readonly rowCount?: number;
}

/** A table that scrolls sideways if the page is too narrow for it. */
export function Table<Row>(props: TableProps<Row>) {
  const { label, columns, rows, rowProps, hidesTitles, rowCount } = props;
  return (
    <div class="scroll" role="region" aria-label={label} tabIndex={0}>
      <table class={props.class} aria-label={label} aria-rowcount={rowCount && rowCount + 1}>
        <thead class={hidesTitles ? 'offscreen' : undefined}>
          <tr>
            {columns.map(({ title, kind, sort }) => {
              const Cell = title === '' ? 'td' : 'th';
              return (
                <Cell scope={title === '' ? undefined : 'col'} class={kind} aria-sort={sort}>
                  {title}
                </Cell>
              );
            })}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            // Preact ignores a key inside a spread.
            <tr key={rowProps?.(row).key as unknown} {...rowProps?.(row)}>
              {columns.map(({ cell, kind }, at) =>
                at === 0 ? (
                  <th scope="row" class={kind}>
                    {cell(row)}
                  </th>
                ) : (
                  <td class={kind}>{cell(row)}</td>
                ),
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
