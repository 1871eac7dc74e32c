import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { ADMIN_COMMANDS, DEFAULT_ADMIN_PORT, readAdminCommand } from '../../zk/admin/adminServer';
import {
  FOUR_LETTER_WORDS,
  type FourLetterWord,
  sendFourLetterWord,
} from '../../zk/admin/fourLetterWords';
import { formatHost, type HostPort } from '../../zk/api/connectString';
import { ServerCommandError } from '../../zk/api/serverCommandError';
import type { ConnectionRoute } from '../../zk/sessions';
import type { PendingResponse } from '../shared/host/responseDocuments';
import type { PickItem } from '../shared/prompts/prompter';

type Route = Omit<ConnectionRoute, 'connectString'>;

export interface QueryTarget extends HostPort, Route {
  readonly adminPort: number | undefined;
}

/** A read-only command to send to a server. */
export type ServerQuery = (target: QueryTarget) => PendingResponse;

/**
 * Lists the available commands: four-letter words (client port) and AdminServer commands (HTTP
 * port).
 */
export function serverQueries(): PickItem<ServerQuery>[] {
  const purposes: Record<FourLetterWord, string> = {
    srvr: l10n.t('Role, version and latency'),
    ruok: l10n.t('Whether the process runs'),
    stat: 'srvr + cons',
    mntr: l10n.t('All metrics'),
    cons: l10n.t('Connections'),
    conf: l10n.t('Settings'),
    envi: l10n.t('Java and operating system'),
    wchs: l10n.t('Watches'),
    dump: l10n.t('Sessions and their ephemeral znodes'),
  };

  return [
    ...FOUR_LETTER_WORDS.map((name) => ({
      label: name,
      description: purposes[name],
      value: (target: QueryTarget): PendingResponse => {
        const { host, port } = target;
        const read = () => sendFourLetterWord(host, port, name, routeOf(target));
        return { name: `${name} ${formatHost(target)}`, read, language: 'plaintext' };
      },
    })),
    ...ADMIN_COMMANDS.map((name) => ({
      label: name,
      description: 'AdminServer',
      value: (target: QueryTarget): PendingResponse => {
        const server = { host: target.host, port: target.adminPort ?? DEFAULT_ADMIN_PORT };
        const read = () =>
          readAdminCommand(server, name, routeOf(target)).then(
            (answer) => JSON.stringify(answer, bigintToString, 2),
            explainAdminFailure,
          );
        return { name: `${name} ${formatHost(server)}.json`, read, language: 'json' };
      },
    })),
  ];
}

const routeOf = ({ tls, addressMap, allowSharedPort }: Route) => ({
  tls,
  addressMap,
  allowSharedPort,
  // The user asks for each of these queries.
  mayLogIn: true,
});

function explainAdminFailure(error: unknown): never {
  if (!(error instanceof ServerCommandError) || error.code !== 'ConnectionFailed') throw error;

  const message = l10n.t(
    'The AdminServer is not responding: {0}. Its port is the connection’s “{1}” in your user settings.',
    error.message,
    'adminPort',
  );
  throw new UserError(message, { cause: error });
}

/** Session IDs and zxids are too large for a JavaScript number, so write them as strings. */
function bigintToString(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString() : value;
}
