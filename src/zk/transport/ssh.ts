import { once } from 'node:events';
import { lstat } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { dirname } from 'node:path';
import type { Interface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';
import { abortable } from '../../base/async';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import type { HostPort } from '../api/connectString';
import { openAskpass } from './askpass';
import { type SshAsker, SshLogin } from './sshLogin';
import { connectThroughMaster, findSshMaster } from './sshMaster';
import { connectThroughStdio } from './sshStdio';
import { getTunnel, preparePrivateSocket, type TunnelLaunch } from './tunnel';

/**
 * The user's SSH config may forward ports that another `ssh` process has already bound, so a
 * forwarding failure must not be fatal.
 */
const OPTIONS = ['ExitOnForwardFailure=no', 'NumberOfPasswordPrompts=1', 'ServerAliveInterval=15'];

/** The `ssh` arguments that open a SOCKS listener, and how to wait for it. */
type SocksListener = Omit<TunnelLaunch, 'command'> & { readonly args: readonly string[] };

const LOOPBACK = '127.0.0.1';

const logins = new Map<string, SshLogin>();

/**
 * Logs in for a user's action, unless a tunnel or a ControlMaster is open. Nothing else ever
 * prompts. Call it before connecting, so that no connection's timeout runs during a prompt.
 * @param host `ssh://user@host:port`
 * @param options `onMessage` gets what ssh prints, such as a server's banner or sign-in instruction
 * @throws SshLoginStopped if the login is denied or canceled, or else ssh's error message
 */
export async function logInToSsh(
  host: string,
  asker: SshAsker,
  { signal, onMessage }: { signal?: AbortSignal; onMessage?: (line: string) => void } = {},
): Promise<void> {
  allowSshLogin(host);
  // Windows has no prompts, so there the first connection logs in.
  if (process.platform === 'win32') return;

  const { login, tunnel } = getGateway(host);
  login.asker = asker;
  login.onMessage = onMessage;
  try {
    if (!tunnel.isActive && (await findSshMaster(host)) !== undefined) return;
    signal?.throwIfAborted();
    const endpoint = await abortable(tunnel.open(), signal);
    if ('path' in endpoint) setEnvironmentData(host, endpoint.path);
  } catch (error) {
    throw login.stopped ?? error;
  } finally {
    if (login.asker === asker) login.asker = login.onMessage = undefined;
  }
}

/** Lets the next connection try one login without prompts, even if the last one was denied. */
export function allowSshLogin(host: string): void {
  const login = logins.get(host);
  if (login) login.stopped = undefined;
}

/**
 * Connects to a server through an SSH host. Runs the user's own `ssh` as a SOCKS proxy, so their
 * keys, agent, jump hosts and config all apply. On Windows, that proxy is a shared port. Rejects with
 * ssh's error message.
 * @param host `ssh://user@host:port`
 * @param timeoutMs how long the server has to accept the connection after ssh has logged in
 */
export async function connectThroughSsh(
  host: string,
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Duplex> {
  const { openSocks } = await import('./socks');
  const path = await findMainThreadSocket(host);
  if (path !== undefined) return openSocks({ path }, target, timeoutMs, signal);

  const { login, tunnel } = getGateway(host);
  const controlPath = tunnel.isActive || login.stopped ? undefined : await findSshMaster(host);
  if (controlPath !== undefined) {
    return connectThroughMaster({ host, controlPath }, target, timeoutMs, signal);
  }

  if (login.stopped && !tunnel.isActive) throw login.stopped;
  return tunnel
    .connect((endpoint) => openSocks(endpoint, target, timeoutMs, signal))
    .catch((error: unknown) => {
      throw login.stopped ?? error;
    });
}

/** Like `connectThroughSsh`, but with a login of its own instead of a proxy. */
export const connectWithOwnLogin = (
  host: string,
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Duplex> => connectThroughStdio(getLogin(host), target, timeoutMs, signal);

/** A worker, such as the load test, can't prompt, so it uses the tunnel that the user logged in to. */
async function findMainThreadSocket(host: string): Promise<string | undefined> {
  const path = isMainThread ? undefined : getEnvironmentData(host);
  if (typeof path !== 'string') return undefined;

  // Once that tunnel has ended, another user could create a folder with the same name.
  const folder = await lstat(dirname(path)).catch(() => undefined);
  return folder && folder.uid === process.getuid?.() ? path : undefined;
}

function getLogin(host: string): SshLogin {
  const login = logins.get(host) ?? new SshLogin(host);
  logins.set(host, login);
  return login;
}

function getGateway(host: string) {
  const login = getLogin(host);
  const tunnel = getTunnel({
    name: l10n.t('SSH to {0}', host),
    prepare: () => prepareLaunch(host, login),
    answeredAt: () => login.answeredAt,
  });
  return { login, tunnel };
}

async function prepareLaunch(host: string, login: SshLogin): Promise<TunnelLaunch> {
  login.begin();
  const { args, ...listener } = await prepareListener();
  const folder = listener.temporaryFolder;
  // Windows has no such folder, and no prompts: its relay would be a batch file, and cmd.exe would
  // run commands that a server puts in its question.
  const askpass =
    folder === undefined
      ? undefined
      : await openAskpass(folder, (text, pid) => login.answer(text, pid));
  const options = [...OPTIONS, ...(askpass ? [] : ['BatchMode=yes'])].flatMap((option) => [
    '-o',
    option,
  ]);
  return {
    ...listener,
    command: ['ssh', '-S', 'none', '-N', ...args, ...options, '--', host],
    env: askpass?.env,
    // Otherwise, an old ssh or a ProxyCommand could still prompt on the terminal.
    isDetached: !login.asker,
    waitForEndpoint: async (output, signal) => {
      signal.addEventListener('abort', () => askpass?.close());
      output.stderr.on('line', (line) => signal.aborted || login.readError(line));
      const endpoint = await listener.waitForEndpoint(output, signal);
      login.stopped = undefined; // a banner may have looked like a denial
      return endpoint;
    },
  };
}

/** Reserves a socket path for one `ssh` process, or a port on Windows, which has no such sockets. */
function prepareListener(): Promise<SocksListener> {
  return process.platform === 'win32' ? preparePort() : prepareSocket();
}

async function prepareSocket(): Promise<SocksListener> {
  const { path, ...listener } = await preparePrivateSocket('socks');
  return { ...listener, args: ['-D', path] };
}

async function preparePort(): Promise<SocksListener> {
  const server = createServer().listen(0, LOOPBACK);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return {
    args: ['-v', '-D', `${LOOPBACK}:${port}`],
    waitForEndpoint: async ({ stderr }) => {
      await waitForBind(stderr, port);
      return { host: LOOPBACK, port };
    },
  };
}

/**
 * Waits until ssh has bound the port. The port is visible in the process list long before that, so
 * only the `ssh -v` log proves that ssh got it first. ssh announces a port before binding, then
 * logs either the new channel or the failure (`channel_setup_fwd_listener_tcpip` in OpenSSH's
 * channels.c).
 */
function waitForBind(log: Interface, port: number): Promise<void> {
  const announcement = `debug1: Local forwarding listening on ${LOOPBACK} port ${port}.`;
  let isAnnounced = false;
  return new Promise((resolve, reject) => {
    log.on('line', (line) => {
      if (line.trim().endsWith(`cannot listen to port: ${port}`)) {
        reject(new UserError(l10n.t('another program is using local port {0}', port)));
      } else if (line.startsWith('debug1: Local forwarding listening on ')) {
        isAnnounced = line.trim() === announcement;
      } else if (isAnnounced && /^debug1: channel \d+: new .*\[port listener\]/.test(line)) {
        resolve();
      }
    });
  });
}
