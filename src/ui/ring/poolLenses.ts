import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { short } from '../../domain/numbers';
import { balanceOf, fairShares } from '../../domain/placement/balance';
import { createPlacement } from '../../domain/placement/createPlacement';
import type { PoolPlace, PoolRing } from '../../domain/pools/pool';
import { readPools } from '../../domain/pools/readPools';
import { isProblems } from '../../domain/problem';
import { Commands } from '../contributions';
import { committedText } from './committed';
import { describeMove } from './moveText';

type NamedRing = PoolPlace & PoolRing;

/** What a lens is computed from when it comes into sight. */
class PoolLens extends vscode.CodeLens {
  constructor(
    readonly uri: vscode.Uri,
    readonly pool: NamedRing,
    /** The pool in the last commit, for what moves since. */
    readonly committed?: NamedRing,
  ) {
    super(new vscode.Range(pool.line - 1, 0, pool.line - 1, 0));
  }
}

/** Above each pool of a configuration: how even its ring is, and what moves since the last commit. */
export async function poolLenses(document: vscode.TextDocument): Promise<vscode.CodeLens[]> {
  const { uri, fileName } = document;
  const text = document.getText();
  const pools = ringsIn(text, fileName);
  const before = pools.length > 0 ? await committedText(uri) : undefined;
  const committed = before === undefined || before === text ? [] : ringsIn(before, fileName);
  return pools.flatMap((pool) => {
    const old = committed.find(({ name }) => name === pool.name);
    const isChanged = old && JSON.stringify(ringOf(old)) !== JSON.stringify(ringOf(pool));
    return [new PoolLens(uri, pool), ...(isChanged ? [new PoolLens(uri, pool, old)] : [])];
  });
}

/** Says what a lens tells, and where it leads. */
export function resolve(lens: vscode.CodeLens): vscode.CodeLens {
  if (!(lens instanceof PoolLens)) return lens;
  const { uri, pool, committed } = lens;
  lens.command = committed
    ? {
        title: describeMove(committed, pool),
        command: Commands.ringOpen,
        arguments: [uri, pool.name, 'commit'],
      }
    : {
        title: `${l10n.t('Hash ring')} · ${describe(pool)}`,
        command: Commands.ringOpen,
        arguments: [uri, pool.name],
      };
  return lens;
}

const ringsIn = (text: string, fileName: string): NamedRing[] =>
  readPools(text, fileName).flatMap((pool) => ('reason' in pool ? [] : [pool]));

const ringOf = ({ preset, options, servers }: PoolRing) => [preset, options, servers];

function describe({ preset, servers, options }: PoolRing): string {
  const placement = createPlacement(preset, servers, options);
  if (isProblems(placement)) return placement[0]?.message ?? '';
  const [shares, fair] = [placement.shares(), fairShares(placement)];
  const up = fair.flatMap((share, index) => (share > 0 ? [index] : []));
  const { maxOverMean } = balanceOf(
    up.map((index) => shares[index] ?? 0),
    up.map((index) => fair[index] ?? 0),
  );
  const count = up.length === 1 ? l10n.t('1 server') : l10n.t('{0} servers', up.length);
  return `${count} · ${l10n.t('max/mean {0}', short(maxOverMean))}`;
}
