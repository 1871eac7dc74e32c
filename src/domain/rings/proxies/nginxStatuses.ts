/** Lists the statuses with which nginx can answer a location's requests by itself. */

import type { MethodAnswer } from './nginxRoutes';
import { isRedirect, listBlocks, type Statement } from './nginxSites';

/** Directives that can refuse a request, with their default statuses. */
const GUARDS = new Map([
  ['limit_req', ['503']],
  ['limit_conn', ['503']],
  ['deny', ['403']],
  ['internal', ['404']],
  ['auth_basic', ['401']],
  ['auth_request', ['401', '403']],
]);

/** A block with `allow` inherits no `deny` either. See ngx_http_access_merge_loc_conf. */
const toSetting = (name = ''): string => (name === 'allow' ? 'deny' : name);

type Words = Statement['words'];

/** Each location asks for the settings of `http`, which can have thousands of directives. */
const settingsByBlock = new WeakMap<Statement, Map<string, Words[]>>();

function readSettings(block: Statement): ReadonlyMap<string, Words[]> {
  let settings = settingsByBlock.get(block);
  if (settings) return settings;

  settingsByBlock.set(block, (settings = new Map<string, Words[]>()));
  for (const { words } of block.children) {
    const name = toSetting(words[0]);
    const found = settings.get(name) ?? [];
    found.push(words);
    settings.set(name, found);
  }

  return settings;
}

/** Returns a setting's directives in this block, or else in the innermost one around it that has any. */
export function findSetting(block: Statement, name: string): readonly Words[] {
  for (const it of [block, ...listBlocks(block)]) {
    const found = readSettings(it).get(name);
    if (found) return found;
  }

  return [];
}

function listGuardStatuses(block: Statement): string[] {
  const valueOf = (name: string): string | undefined => findSetting(block, name)[0]?.[1];
  return [...GUARDS].flatMap(([name, statuses]) => {
    const isOn = findSetting(block, name).some((words) => words[0] === name && words[1] !== 'off');
    if (!isOn || valueOf(`${name}_dry_run`) === 'on') return [];
    return valueOf(`${name}_status`) ?? statuses;
  });
}

/** Returns the status with which a directive ends a request, if it does. See ngx_http_rewrite_module. */
export function findReturnedStatus(statement: Statement): string | undefined {
  const [name, code = '', , flag] = statement.words;
  if (isRedirect(statement)) return flag === 'permanent' ? '301' : '302';
  if (name === 'stub_status') return '200';
  if (name === 'try_files') return /^=(\d+)$/.exec(statement.words.at(-1) ?? '')?.[1];
  if (name !== 'return') return undefined;
  return /^\d+$/.test(code) ? code : '302';
}

/** Reads the `return` in `if ($request_method = OPTIONS)`, a condition that a log can decide. */
export function findMethodAnswer(statement: Statement): MethodAnswer | undefined {
  const status = statement.words[0] === 'return' ? findReturnedStatus(statement) : undefined;
  const condition = (status && statement.parent?.words.join(' ')) ?? '';
  const method = /^if ?\( ?\$request_method = ([A-Z]+) ?\)$/.exec(condition)?.[1];
  return method && status ? { method, status } : undefined;
}

/**
 * @param inside the location's own directives, at any depth
 * @param applying those, and the ones of its `server` block, which run before a location is chosen
 */
export function listOwnStatuses(
  location: Statement,
  inside: readonly Statement[],
  applying: readonly Statement[],
): string[] {
  const blocks = [location, ...inside.filter(({ children }) => children.length > 0)];
  const returned = applying.flatMap((it) =>
    findMethodAnswer(it) ? [] : (findReturnedStatus(it) ?? []),
  );
  return [...new Set([...blocks.flatMap(listGuardStatuses), ...returned])];
}

/** An `error_page` that replaces an answer of nginx's own. */
export interface ErrorPage {
  readonly uri: string;
  /** The status after the `=` of `error_page`, if any. With '', the error page sets the status. */
  readonly status: string | undefined;
}

export const listErrorPages = (location: Statement, statuses: readonly string[]): ErrorPage[] =>
  (statuses.length > 0 ? findSetting(location, 'error_page') : [])
    .filter((words) => words.some((code) => statuses.includes(code)))
    .map((words) => ({
      uri: words.at(-1) ?? '',
      status: /^=(\d*)$/.exec(words.at(-2) ?? '')?.[1],
    }));
