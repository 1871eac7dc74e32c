import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '../../base/l10n';
import { BATCH_LAUNCHER } from '../../domain/common/batchLauncher';
import { shellQuote } from '../../domain/common/shellQuote';
import {
  USER_SETTINGS_FILE,
  type ConnectionsFile,
} from '../../domain/znodes/connection/connectionsFile';
import { writeFileAtomically } from '../../services/files/privateFile';

/** Where to install `zkw`, and what it runs on. All paths are absolute. */
export interface ZkwInstallation {
  readonly folder: string;
  /** VS Code's Node.js: Electron on a desktop, or the server's `node`. */
  readonly node: string;
  /** The extension's `cli.js`, whose path changes with every update. */
  readonly program: string;
  /** VS Code's installation folder, which contains the `kerberos` package. */
  readonly appRoot: string;
  readonly isWindows: boolean;
}

/** The terminal variable with the path of Node.js, if `needsNodeVariable`. */
export const NODE_VARIABLE = 'ZKW_NODE';

/** cmd.exe reads a batch file in the console's code page, so the file can hold only ASCII paths. */
export const needsNodeVariable = ({ isWindows, node }: ZkwInstallation): boolean =>
  isWindows && /[^ -~]/.test(node);

/**
 * Writes the launchers and the connections file, replacing only those that changed. Each run of
 * `zkw` reads them again, so terminals that are already open see every change.
 * @returns the folder to add to `PATH`
 */
export async function installZkw(
  installation: ZkwInstallation,
  connections: ConnectionsFile,
): Promise<string> {
  const { folder, isWindows } = installation;
  const files = {
    'connections.json': formatConnections(connections),
    'start.cjs': formatStartScript(installation),
    'bin/zkw': formatShellLauncher(installation),
    ...(isWindows && { 'bin/zkw.cmd': formatBatchLauncher(installation) }),
  };
  await mkdir(join(folder, 'bin'), { recursive: true, mode: 0o700 });
  for (const [name, text] of Object.entries(files)) {
    await writeIfChanged(join(folder, name), text, name.startsWith('bin/') ? 0o700 : 0o600);
  }

  return join(folder, 'bin');
}

/** Writes the user's own settings where the `zkw` of every workspace reads them. */
export async function shareUserSettings(identities: string, user: ConnectionsFile): Promise<void> {
  await mkdir(identities, { recursive: true, mode: 0o700 });
  await writeIfChanged(join(identities, USER_SETTINGS_FILE), formatConnections(user), 0o600);
}

const formatConnections = (file: ConnectionsFile): string =>
  `${JSON.stringify(file, undefined, 2)}\n`;

async function writeIfChanged(file: string, text: string, mode: number): Promise<void> {
  if (text === (await readFile(file, 'utf8').catch(() => undefined))) return;
  await writeFileAtomically(file, text, mode);
}

/** The part that all platforms share. It is JavaScript because that can quote any path. */
function formatStartScript({ program, appRoot }: ZkwInstallation): string {
  const missing = l10n.t('the extension was updated or removed; reload the VS Code window');
  return `// Written by Workbench for Apache ZooKeeper.
const program = ${JSON.stringify(program)};
process.env.ZKW_CONNECTIONS = require('path').join(__dirname, 'connections.json');
process.env.ZKW_VSCODE_ROOT = ${JSON.stringify(appRoot)};
// Programs that zkw starts, such as an SSH password dialog, may be built on Electron too.
delete process.env.ELECTRON_RUN_AS_NODE;
if (require('fs').existsSync(program)) {
  require(program);
} else {
  console.error(${JSON.stringify(`zkw: ${missing}`)});
  process.exitCode = 1;
}
`;
}

/**
 * Git Bash would turn the znode path /app into C:/Program Files/Git/app. With that conversion off,
 * only files in the home folder or the current folder still need it.
 */
const GIT_BASH = `export MSYS_NO_PATHCONV=1 MSYS2_ARG_CONV_EXCL='*'
for argument do
  shift
  case $argument in "\${HOME:-~}"/* | "$PWD"/*) argument=$(cygpath -m "$argument") ;; esac
  set -- "$@" "$argument"
done
`;

/** Like VS Code's own `code` launchers, both drop NODE_OPTIONS, which is for the user's Node.js. */
function formatShellLauncher({ folder, node, isWindows }: ZkwInstallation): string {
  const quote = (path: string): string => shellQuote(isWindows ? path.replaceAll('\\', '/') : path);
  return `#!/bin/sh
${isWindows ? GIT_BASH : ''}unset NODE_OPTIONS
export ELECTRON_RUN_AS_NODE=1
exec ${quote(node)} ${quote(join(folder, 'start.cjs'))} "$@"
`;
}

/**
 * PowerShell runs this too. A zkw.ps1 would take precedence, and Windows blocks it by default.
 * `cli/shared/batchArguments.ts` checks that the arguments have survived cmd.exe.
 */
function formatBatchLauncher(installation: ZkwInstallation): string {
  const node = needsNodeVariable(installation)
    ? `%${NODE_VARIABLE}%`
    : installation.node.replaceAll('%', '%%');
  const { lineVariable, lastArgument, abortCode } = BATCH_LAUNCHER;
  return [
    '@echo off',
    // Only delayed expansion copies a text without interpreting it. The space keeps the variable set.
    'setlocal EnableDelayedExpansion',
    `set "${lineVariable}= !CMDCMDLINE!"`,
    'setlocal DisableDelayedExpansion',
    'set NODE_OPTIONS=',
    'set ELECTRON_RUN_AS_NODE=1',
    `"${node}" "%~dp0..\\start.cjs" %* ${lastArgument}`,
    `if %errorlevel% equ ${abortCode} exit 2`,
    'exit /b %errorlevel%',
    '',
  ].join('\r\n');
}
