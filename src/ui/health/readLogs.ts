import * as l10n from '../../base/l10n';
import { commaList, sentences } from '../../domain/common/joinText';
import { describeLastLines } from '../../domain/health/logs/logReport';
import { isSimulated } from '../../domain/health/monitoring/ensembleSample';
import { needsApproval } from '../../domain/znodes/connection/workspaceRules';
import { readLogFile, scanLog } from '../../services/health/check/scanLog';
import { validateSavedCommand } from '../../services/health/check/serverCommand';
import {
  findLogOrigin,
  prepareServerLogs,
  type ServerLogs,
  suggestLogCommands,
} from '../../services/health/check/serverLogs';
import { isAllLocal } from '../../zk/api/sharesServer';
import { continueWithoutQuickInput } from '../shared/host/commandContext';
import { Commands } from '../shared/host/contributions';
import { toLocalPath } from '../shared/host/fileUri';
import { NotConnected } from '../shared/host/fixableError';
import { askFilesToOpen } from '../shared/host/focus';
import { offerRealServers } from '../shared/prompts/chooseSession';
import { Canceled, type Prompter } from '../shared/prompts/prompter';
import type { Services } from '../shared/services';

/** Each connection's last typed command until it has worked, so that a typo can be corrected. */
const drafts = new Map<string, string>();

/**
 * Reads a connection's logs, and asks how if it doesn't know yet. A command is saved only once it
 * has printed a log, because rollouts and `zkw` then run it without asking.
 * @param askAgain whether to ask even so
 * @throws `Canceled` if the user cancels
 */
export async function readConnectionLogs(
  { ui, connections, samplers }: Services,
  connectionId: string,
  askAgain = false,
): Promise<ServerLogs> {
  const profile = connections.find(connectionId);
  if (!profile) throw new Canceled();
  // Until the user approves a workspace's connection, no command may run for its hosts.
  if (needsApproval(profile)) throw new NotConnected();

  const sampler = (await samplers.get()).of(connectionId);
  if (isSimulated(sampler?.latest?.sample)) {
    offerRealServers(ui);
    throw new Canceled();
  }

  const title = l10n.t('Read Server Logs');
  const progress = { title, message: l10n.t('Reading the logs') };
  const setting = connections.commandSetting(connectionId, 'logCommand');
  const saved = setting.read();
  const known = askAgain ? undefined : findLogOrigin(saved, profile.addressMap);
  const offered = [drafts.get(connectionId) ?? '', saved, ...suggestLogCommands(profile)];
  // A server on this machine usually has its log here too.
  const prefersFiles = isAllLocal(profile) && !saved && !drafts.has(connectionId);
  const origin = known ?? (await askCommand(ui, title, offered, prefersFiles));
  if (origin === undefined) {
    const files = await askFilesToOpen({ title, canSelectMany: true });
    if (!files) throw new Canceled();
    continueWithoutQuickInput();
    const logs = await ui.progress(progress, (signal) =>
      Promise.all(
        files.map(toLocalPath).map((path) => scanLog(path, readLogFile(path), { signal })),
      ),
    );
    return { logs, gaps: [] };
  }

  const isNew = typeof origin === 'string' && origin !== saved;
  if (isNew) drafts.set(connectionId, origin);

  const sample = sampler?.latest?.sample;
  const read = await prepareServerLogs({
    origin,
    connectString: profile.connectString,
    members: sample?.members,
    list: sample?.list,
    ownSessionIds: sampler?.ownSessionIds,
    async confirm(hosts) {
      const message = l10n.t('Run the command for {0} too?', commaList(hosts));
      const detail = typeof origin === 'string' ? origin : 'kubectl logs';
      return (await ui.confirm({ message, detail, action: title })) ? hosts : [];
    },
  });
  continueWithoutQuickInput();
  const result = await ui.progress(progress, read);
  const useless = result.logs.every(({ problem }) => problem !== undefined);
  if (isNew && !useless) {
    await setting.save(origin);
    drafts.delete(connectionId);
  }

  const message =
    result.gaps[0]?.reason ??
    (useless &&
      sentences(
        l10n.t('The command printed no ZooKeeper log.'),
        describeLastLines(result.logs[0]?.lastLines),
      ));
  if (message) {
    const argument = { connectionId, askAgain: true };
    const actions = [
      { label: l10n.t('Read Another Way…'), command: Commands.healthReadLogs, argument },
    ];
    ui.notify({ severity: 'warning', message, actions });
  }

  return result;
}

/** Returns undefined if the user would rather choose files. */
async function askCommand(
  ui: Prompter,
  title: string,
  offered: readonly string[],
  prefersFiles: boolean,
): Promise<string | undefined> {
  const commands = [...new Set(offered)].filter(Boolean);
  const items = commands.map((label) => ({ label, icon: 'terminal', value: label }));
  const files = { label: l10n.t('Choose Files…'), icon: 'folder-opened', value: '' };
  const value = await ui.pick({
    title,
    placeholder: l10n.t('Choose a command to edit, or log files'),
    typed: (text) => text,
    items: prefersFiles ? [files, ...items] : [...items, files],
  });
  if (value === '') return undefined;
  // A suggestion needs editing, but what the user has typed is ready.
  if (!commands.includes(value) && validateSavedCommand(value) === undefined) return value;

  const prompt = l10n.t(
    'Enter a command that doesn’t prompt for a password. It runs in your home folder, and can contain {0}.',
    '{host} {id}',
  );
  const selection = /\b(?:PROJECT|CONTAINER)\b/d.exec(value)?.indices?.[0];
  return ui.input({ title, prompt, value, selection, validate: validateSavedCommand });
}
