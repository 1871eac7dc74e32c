import { fixedPercent, formatCount } from '../../src/domain/numbers';
import type { RingStrings } from '../../src/domain/ring/strings';
import type { RingComparison, RingSnapshot, RingStrategy } from '../../src/protocol/ring';
import { element, setText } from '../shared/dom';
import { table } from '../shared/table';
import { fill } from '../shared/text';
import { times } from './numbers';

/** All strategies on the same servers and keys: one table. */
export class ComparePanel {
  readonly section = element('section', { className: 'compare' });
  private readonly title = element('h2');
  private readonly hint = element('p', { className: 'note' });
  private readonly button = element('button', { type: 'button', className: 'secondary' });
  private readonly note = element('p', { className: 'note' });
  private readonly rows = element('div', { className: 'strategies' });
  private version: number | undefined;

  constructor(ask: () => void) {
    this.note.setAttribute('role', 'status');
    this.section.append(this.title, this.hint, this.button, this.note, this.rows);
    this.button.addEventListener('click', () => {
      this.button.setAttribute('aria-busy', 'true');
      ask();
    });
  }

  show({ strings, version, servers }: RingSnapshot): void {
    setText(this.title, strings.compare);
    setText(this.hint, strings.compareHint);
    setText(this.button, strings.compareNow);
    this.button.disabled = servers.length === 0;
    // Figures of other members would mislead, and those that were asked for no longer come.
    if (this.version !== version) this.clear();
    this.version = version;
  }

  showComparison(comparison: RingComparison, { strings, preset }: RingSnapshot): void {
    this.button.removeAttribute('aria-busy');
    const { strategies, keys, leaver } = comparison;
    const note = keys > 0 ? fill(strings.comparedKeys, formatCount(keys)) : strings.comparedShares;
    setText(this.note, note);
    const titles = [
      strings.strategy,
      strings.fullestServer,
      strings.switchMoves,
      strings.joinMoves,
      fill(strings.leaveMoves, leaver),
      strings.lookup,
    ];
    const rows = sorted(strategies, preset).map((one) => rowOf(one, one.id === preset, strings));
    this.rows.replaceChildren(table(titles, rows, strings.compareCaption));
  }

  private clear(): void {
    this.button.removeAttribute('aria-busy');
    this.rows.replaceChildren();
    setText(this.note, '');
  }
}

/** What is shown first, then the most even; those that can't be used last. */
function sorted(strategies: readonly RingStrategy[], current: string): RingStrategy[] {
  const rank = ({ id, problem, maxOverMean }: RingStrategy): number =>
    id === current ? 0 : problem === undefined ? maxOverMean : Number.MAX_VALUE;
  return [...strategies].sort((a, b) => rank(a) - rank(b));
}

function rowOf(
  strategy: RingStrategy,
  isCurrent: boolean,
  strings: RingStrings,
): (string | Node)[] {
  const { title, program, use, options, problem, maxOverMean, lookup } = strategy;
  const { switchMoves, joinMoves, leaveMoves } = strategy;
  const remark = isCurrent
    ? strings.current
    : use === 'policy'
      ? strings.requestBased
      : use === 'comparison'
        ? strings.comparisonOnly
        : '';
  const notes = [program, options, remark].filter((text) => text !== '').join(' · ');
  const name = element(
    'span',
    {},
    element('span', { className: isCurrent ? 'title current' : 'title' }, title),
    element('span', { className: 'note' }, notes),
  );
  if (problem !== undefined) return [name, problem, '', '', '', ''];
  const moves = (part: number | undefined): string =>
    part === undefined ? '–' : fixedPercent(part);
  const changes = [isCurrent ? undefined : switchMoves, joinMoves, leaveMoves].map(moves);
  return [name, times(maxOverMean), ...changes, `O(${lookup})`];
}
