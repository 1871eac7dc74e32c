import { setTimeout as sleep } from 'node:timers/promises';
import type { Disposable } from '../../base/disposable';
import * as l10n from '../../base/l10n';
import { sentences } from '../../domain/common/joinText';
import { COMMAND_LISTS, describeAllowing } from '../../domain/findings/allowCommands';
import { formatHost, type HostPort } from '../api/connectString';
import { ServerCommandError } from '../api/serverCommandError';
import { TOO_MANY_CONNECTIONS } from '../transport/dial';
import { readStream, exchange, type ServerCommandOptions } from './serverExchange';
import { excerpt, isKeeper } from './serverText';

/**
 * The read-only four-letter words. Deliberately excluded: `crst`, `srst` and `stmk`, which change
 * the server, and `wchc` and `wchp`, which list every watch and can stall it.
 */
export const FOUR_LETTER_WORDS = [
  'srvr', // It is offered first, because it is the only one that servers allow by default.
  'ruok',
  'stat',
  'mntr',
  'cons',
  'conf',
  'envi',
  'wchs',
  'dump',
] as const;

export type FourLetterWord = (typeof FOUR_LETTER_WORDS)[number];
type Word = FourLetterWord | 'wchc' | 'boot' | `drop${string}`;

export function isFourLetterWord(text: string): text is FourLetterWord {
  return (FOUR_LETTER_WORDS as readonly string[]).includes(text);
}

/** `mntr is not executed because it is not in the whitelist.` (`NopCommand.java`) */
const NOT_WHITELISTED = /is not executed because it is not in the white ?list/;
/** Matches `AbstractFourLetterCommand.ZK_NOT_SERVING`. ClickHouse Keeper omits the product name. */
const NOT_SERVING = /^This (\w+ )?instance is not currently serving requests/;
/** Both error messages above fit within this many characters. */
const MAX_ERROR_CHARS = 200;
/** The start of a TLS alert (RFC 8446 §5.1), which means we sent plaintext to a TLS port. */
const TLS_ALERT = '\u0015\u0003';

/**
 * `ssh -L` and `kubectl port-forward` accept a connection before they reach the server. This is time
 * enough for that, even between continents.
 */
const TUNNEL_SETUP_MS = 250;

/** Maps `host:port` to `user:password`. */
const sandboxLogins = new Map<string, string>();

/**
 * Registers a login to append to every four-letter word sent to one of this process's private
 * sandboxes, which reject commands without it. The protocol has no authentication, so never use
 * this for a real server.
 */
export function registerSandboxLogin(address: string, login: string): Disposable {
  sandboxLogins.set(address, login);
  return { dispose: () => void sandboxLogins.delete(address) };
}

/**
 * Sends a four-letter word to a server's client port, or to its secure client port if `tls` is set.
 * @returns the raw response, for the parsers in `metrics.ts` and `monitor/clients.ts`
 * @throws ServerCommandError, or the signal's reason if aborted
 */
export async function sendFourLetterWord(
  host: string,
  port: number,
  word: FourLetterWord,
  options: ServerCommandOptions = {},
): Promise<string> {
  if (!isFourLetterWord(word)) {
    const message = `${JSON.stringify(word)} is not a read-only four-letter word`;
    throw new ServerCommandError('Forbidden', message);
  }

  return query(word, { host, port }, options);
}

/**
 * Times `srvr`, which a server answers ahead of its request queue. Setting up the connection doesn't
 * count.
 * @returns the network's round trip, in milliseconds
 * @throws ServerCommandError, or the signal's reason if aborted
 */
export const measureRoundTrip = (
  server: HostPort,
  options: ServerCommandOptions,
): Promise<number> =>
  exchange(server, options, async (socket) => {
    await sleep(TUNNEL_SETUP_MS);
    const start = performance.now();
    socket.write(withLogin('srvr', server));
    const text = (await readStream(socket)).toString('utf8');
    const problem = detectResponseError('srvr', text, formatHost(server));
    if (problem) throw problem;
    return performance.now() - start;
  });

/**
 * Sends `wchc`, which lists every data watch by session. It can stall a server, so send it only at
 * the user's request.
 * @throws ServerCommandError, or the signal's reason if aborted
 */
export const sendWchc = (server: HostPort, options: ServerCommandOptions): Promise<string> =>
  query('wchc', server, options);

/**
 * Has a server of the simulated ensemble close a session's connection. Real servers lack this word.
 * @throws ServerCommandError, or the signal's reason if aborted
 */
export const dropSimulatedConnection = (
  server: HostPort,
  sessionId: string,
  options: ServerCommandOptions,
): Promise<string> => query(`drop${sessionId}`, server, options);

/**
 * Has a server of the simulated ensemble restart itself. Real servers lack this word.
 * @throws ServerCommandError, or the signal's reason if aborted
 */
export const restartSimulatedServer = (
  server: HostPort,
  options: ServerCommandOptions,
): Promise<string> => query('boot', server, options);

const withLogin = (word: Word, server: HostPort): string =>
  word + (sandboxLogins.get(formatHost(server)) ?? '');

const describeRefusal = (server: string, word: string, list: string): string =>
  sentences(l10n.t('{0} refuses {1}.', server, word), describeAllowing(word, list));

async function query(word: Word, server: HostPort, options: ServerCommandOptions): Promise<string> {
  const text = await fetchResponse(word, server, options);
  if (text === '' && word !== 'srvr' && isKeeper(await fetchResponse('srvr', server, options))) {
    const message = describeRefusal(formatHost(server), word, COMMAND_LISTS.keeper);
    throw new ServerCommandError('NotAllowed', message);
  }

  const problem = detectResponseError(word, text, formatHost(server));
  if (problem) throw problem;
  return text;
}

/**
 * Returns the raw response, or an empty string if the server closed the connection without
 * responding.
 */
async function fetchResponse(
  word: Word,
  server: HostPort,
  options: ServerCommandOptions,
): Promise<string> {
  try {
    const bytes = await exchange(server, options, (socket) => {
      // Don't half-close the socket, or the server would drop the connection before responding.
      socket.write(withLogin(word, server));
      return readStream(socket, options.maxBytes);
    });
    return bytes.toString('utf8');
  } catch (error) {
    if (ServerCommandError.is(error, 'NoAnswer')) return '';
    throw error;
  }
}

/**
 * Returns the error that a four-letter word response represents, or undefined for a normal
 * response.
 */
export function detectResponseError(
  word: Word,
  text: string,
  server: string,
): ServerCommandError | undefined {
  if (text === '') {
    const message = l10n.t(
      '{0} closed the connection without responding to {1}: {2}',
      server,
      word,
      TOO_MANY_CONNECTIONS,
    );
    return new ServerCommandError('NoAnswer', message);
  }

  const sentence = text.slice(0, MAX_ERROR_CHARS);
  if (NOT_WHITELISTED.test(sentence)) {
    const message = sentences(
      describeRefusal(server, word, COMMAND_LISTS.zooKeeper),
      l10n.t('srvr is always allowed.'),
    );
    return new ServerCommandError('NotWhitelisted', message);
  }

  if (NOT_SERVING.test(sentence)) {
    const message = l10n.t(
      '{0} is running but not serving clients: it is starting, has no quorum, or is a leader that does not accept clients',
      server,
    );
    return new ServerCommandError('NotServing', message);
  }

  if (text.startsWith(TLS_ALERT)) {
    const message = l10n.t('{0} speaks TLS: connect with TLS', server);
    return new ServerCommandError('UnexpectedAnswer', message);
  }

  if (text.startsWith('HTTP/')) {
    const message = l10n.t('{0} speaks HTTP; it is not a ZooKeeper client port', server);
    return new ServerCommandError('UnexpectedAnswer', message);
  }

  if (word === 'ruok' && text.trim() !== 'imok') {
    const message = l10n.t('{0} answers ruok with {1}', server, JSON.stringify(excerpt(text)));
    return new ServerCommandError('UnexpectedAnswer', message);
  }

  return undefined;
}
