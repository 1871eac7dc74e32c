import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { messageOf } from '../../../base/assert';
import { UserError } from '../../../base/userError';
import { isProblems, joinMessages } from '../../../domain/common/problem';
import {
  type Command,
  isPlainHost,
  parsePrefix,
} from '../../../domain/operations/balance/closeCommand';
import type { RolloutProgress, RolloutRow } from '../../../domain/operations/rollout/progress';
import { displayName } from '../../../domain/znodes/displayName';
import { findProgram } from '../../../zk/transport/findProgram';
import { temporaryPath } from '../../files/privateFile';
import type { RolloutDriver, ServerAction } from './driver';

export interface CommandDriverOptions {
  /** The user's command line, with `{host}`, `{id}`, `{action}` and `{servers}`. */
  readonly command: string;
  /** A command line that prints a server's log, with `{host}` and `{id}`. */
  readonly logCommand?: string | undefined;
  /** The servers that the user has been shown. It runs nothing for any other. */
  readonly confirmed: readonly Pick<RolloutRow, 'id' | 'host'>[];
}

const PLACEHOLDER = /\{(host|id|action|servers)\}/g;
const MAX_OUTPUT_BYTES = 1 << 20;

/**
 * Splits a command line into words. Quotes group words, and nothing else is special.
 * @throws UserError if it is malformed, or would be the same for every server
 */
export function parseServerCommand(text: string): Command {
  const parsed = parsePrefix(text);
  if (isProblems(parsed)) throw new UserError(joinMessages(parsed));
  // `stop {id} && start {id}` would only stop the server.
  const [operator] = /[&|;]+/.exec(text.replace(/'[^']*'|"[^"]*"/g, '')) ?? [];
  if (operator !== undefined) {
    throw new UserError(
      l10n.t(
        'The command runs without a shell, so {0} has no effect. Use a script or sh -c.',
        operator,
      ),
    );
  }
  if (uses(parsed.words, 'host') || uses(parsed.words, 'id')) return parsed.words;
  throw new UserError(l10n.t('The command must contain {0} or {1}.', '{host}', '{id}'));
}

const uses = ([, ...args]: Command, name: string): boolean =>
  args.some((word) => word.includes(`{${name}}`));

/**
 * Returns a command that can carry out a resize, or a plain restart.
 * @param folder where the user's copy of the example script is
 */
export const exampleCommand = (changesLists: boolean, folder = '.'): string =>
  changesLists
    ? `${folder}/rollout-step.sh {action} {host} {id} {servers}`
    : 'ssh {host} sudo systemctl {action} zookeeper';

/** Says that a command for a resize lacks its placeholder. */
export const describeMissingLines = (): string =>
  l10n.t('The servers need new server.N lines, so the command must contain {0}.', '{servers}');

/** Returns the hosts that a command would run for, without the names that it would refuse. */
export function listTouchedHosts({ rows, remaining }: RolloutProgress): string[] {
  const ids = remaining.filter(({ action }) => action !== 'reconfig').map(({ id }) => id);
  const hosts = rows.filter(({ id }) => ids.includes(id)).map(({ host }) => host);
  return [...new Set(hosts)].filter(isPlainHost);
}

/** Tells a person what to change before a step, apart from the lines themselves. */
export const describePreparation = ({ step, change }: ServerAction): string[] => [
  ...(change?.isFirstStart
    ? [l10n.t('Check that its data folders have no version-2, and write {0} to its myid.', step.id)]
    : []),
  ...(change?.lines.length ? [l10n.t('First replace its server.N lines with these:')] : []),
];

/**
 * Acts through the user's own command, without a local shell.
 * @throws UserError if a command line is invalid
 */
export function commandDriver(options: CommandDriverOptions): RolloutDriver {
  const { confirmed, logCommand } = options;
  const template = parseServerCommand(options.command);
  const logTemplate = logCommand === undefined ? undefined : parseServerCommand(logCommand);
  const fill = ([program, ...args]: Command, values: Record<string, string>): Command => {
    const { id, host = '' } = values;
    // Servers supply the host, and `ssh` passes its arguments to a remote shell.
    if (!isPlainHost(host))
      throw new UserError(l10n.t('{0} is not a plain host name or address.', displayName(host)));
    if (!confirmed.some((server) => `${server.id}` === id && server.host === host)) {
      throw new UserError(
        l10n.t('Stopped because the ensemble now lists {0}, which you have not confirmed.', host),
      );
    }
    const replace = (_: string, name: string): string => values[name] ?? '';
    return [program, ...args.map((word) => word.replace(PLACEHOLDER, replace))];
  };
  const readLog = (words: Command) => async (id: number, signal: AbortSignal) => {
    const host = confirmed.find((server) => server.id === id)?.host ?? '';
    return run(fill(words, { id: `${id}`, host }), signal);
  };
  return {
    check({ rows, remaining, changesLists }) {
      for (const { id, action } of remaining.filter((step) => step.action !== 'reconfig')) {
        const { host = '' } = rows.find((row) => row.id === id) ?? {};
        fill(template, { id: `${id}`, host });
        if (!uses(template, 'id') && rows.some((row) => row.id !== id && row.host === host)) {
          throw new UserError(
            l10n.t('Several servers run on {0}, so the command must contain {1}.', host, '{id}'),
          );
        }
        // Restarting a member that is down starts it, but a new server needs more than that.
        const isRestart = action === 'restart' || (action === 'start' && !changesLists);
        if (!isRestart && !uses(template, 'action'))
          throw new UserError(
            l10n.t('A command without {0} can only restart servers.', '{action}'),
          );
        if (changesLists && action !== 'stop' && !uses(template, 'servers'))
          throw new UserError(describeMissingLines());
      }
    },
    async act({ step, host, change }, signal) {
      // As arguments, the lines would reach the remote shell of `ssh`, which splits them at `;`.
      const servers = change?.lines.length ? temporaryPath(join(tmpdir(), 'zkw-servers')) : '';
      const action = change?.isFirstStart ? 'first-start' : step.action;
      const command = fill(template, { id: `${step.id}`, host, action, servers });
      if (change && servers)
        await writeFile(servers, `${change.lines.join('\n')}\n`, { flag: 'wx' });
      await run(command, signal, { isAction: true }).finally(async () => {
        // A command that outlives the signal may have yet to read them.
        if (servers && !signal.aborted) await rm(servers, { force: true });
      });
    },
    ...(logTemplate && { readLog: readLog(logTemplate) }),
  };
}

/**
 * Runs a command and returns the end of its output. An action outlives both
 * the signal and this process, because a restart that is cut short leaves the server down. That is
 * also why it writes to a file instead of a pipe.
 */
async function run(command: Command, signal: AbortSignal, { isAction = false } = {}) {
  const [program, ...args] = command;
  const path = temporaryPath(join(tmpdir(), 'zkw-output'));
  const file = await open(path, 'wx+', 0o600);
  try {
    await rm(path);
    const child = spawn(await findProgram(program), args, {
      stdio: ['ignore', file.fd, file.fd],
      detached: process.platform !== 'win32',
      windowsHide: true,
    });
    const [code, killedBy] = (await once(child, 'exit', { signal }).finally(() => {
      if (isAction) child.unref();
      else child.kill();
    })) as [number | null, string | null];
    const { size } = await file.stat();
    const buffer = Buffer.alloc(Math.min(size, MAX_OUTPUT_BYTES));
    await file.read(buffer, 0, buffer.length, size - buffer.length);
    if (code === 0) return buffer.toString();
    const reason = buffer.toString().replace(/\s+/g, ' ').trim().slice(-300);
    throw new Error(reason || (killedBy ?? l10n.t('exit code {0}', code ?? '')));
  } catch (error) {
    const reason = displayName(messageOf(error), 400);
    throw new UserError(l10n.t('“{0}” failed: {1}', command.join(' '), reason));
  } finally {
    await file.close();
  }
}
