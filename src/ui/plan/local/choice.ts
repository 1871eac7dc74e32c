import { dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import type { CommandLine, Installation } from '../../../zk/local/programs';
import type { PickItem, UserInput } from '../../userInput';
import type { ComposeCheck } from './composeCheck';
import type { LocalServer, SetupProblem } from './setup';

/** A process to be seen in a terminal. */
export interface LocalProcess extends CommandLine {
  readonly title: string;
  readonly folder: string;
  /** What it belongs to: the folder of all its servers, or a compose file. */
  readonly ensemble: string;
}

/** Files from which an ensemble can be started. */
export type LocalSetup =
  | { readonly kind: 'servers'; readonly folder: string; readonly servers: readonly LocalServer[] }
  /** Servers of which none is started, because of this file. */
  | {
      readonly kind: 'refused';
      readonly folder: string;
      readonly file: string;
      readonly problem: SetupProblem;
    }
  /** The file, and one beside it that overrides it. */
  | { readonly kind: 'compose'; readonly files: readonly [string, ...string[]] };

export interface ChoicePorts {
  readonly ui: UserInput;
  readonly setups: readonly LocalSetup[];
  readonly installations: readonly Installation[];
  /** What runs compose files; undefined when there is nothing. */
  readonly compose: CommandLine | undefined;
  /** Has a compose that was given its files say what it makes of them. */
  readonly check: (compose: CommandLine, file: string) => Promise<ComposeCheck>;
  /** How a path is shown. */
  readonly shown: (path: string) => string;
  /** The installation with this `zkServer.sh`. */
  readonly installationAt: (script: string) => Installation;
}

/** A process with the ports of the servers that it runs. */
export interface Start {
  readonly process: LocalProcess;
  readonly ports: readonly number[];
  /** Those of them that its own containers hold already. */
  readonly held?: readonly number[];
  /** Where it is one server with files of its own. */
  readonly server?: LocalServer;
}

type Choice = PickItem<() => Promise<Start[]>>;

/** Asks which ensemble to start, and how; throws for files that reach beyond this machine. */
export async function chooseStart(ports: ChoicePorts): Promise<Start[]> {
  const { ui } = ports;
  const items = ports.setups.flatMap((setup) => itemsOf(setup, ports));
  if (items.length === 0) {
    throw new Error(
      l10n.t('Neither docker compose nor a ZooKeeper installation was found on VS Code’s PATH.'),
    );
  }
  const placeholder = l10n.t('Select how to start the servers');
  const choice = await ui.pick({ title: l10n.t('Start Local Ensemble'), placeholder, items });
  return choice();
}

function itemsOf(setup: LocalSetup, ports: ChoicePorts): Choice[] {
  switch (setup.kind) {
    case 'servers':
      return serverItems(setup, ports);
    case 'compose':
      return composeItems(setup.files, ports);
    case 'refused': {
      const label = l10n.t('Servers in {0}', ports.shown(setup.folder));
      const value = () => Promise.reject(new Error(refusal(setup, ports)));
      return [{ label, icon: 'server-process', value }];
    }
  }
}

function refusal(
  { file, problem }: Extract<LocalSetup, { kind: 'refused' }>,
  { shown }: ChoicePorts,
): string {
  const name = shown(file);
  switch (problem) {
    case 'notLoopback':
      return l10n.t('{0} was not started: not all of its ports are on 127.0.0.1.', name);
    case 'dataElsewhere':
      return l10n.t('{0} was not started: its data is not in a folder next to it.', name);
    case 'noPort':
      return l10n.t('{0} was not started: it does not specify a client port.', name);
  }
}

function serverItems(
  setup: Extract<LocalSetup, { kind: 'servers' }>,
  ports: ChoicePorts,
): Choice[] {
  const { ui, installations, shown, installationAt } = ports;
  const label = l10n.t('Servers in {0}', shown(setup.folder));
  const numbers = setup.servers.map(({ port }) => port).join(', ');
  const startBy = (installation: Installation): Promise<Start[]> =>
    Promise.resolve(setup.servers.map((server) => startOf(server, setup.folder, installation)));
  const other = async (): Promise<Start[]> => {
    const title = l10n.t('Start Local Ensemble');
    const path = await ui.pickFile({ title, action: l10n.t('Use This zkServer.sh') });
    return path === undefined ? chooseStart(ports) : startBy(installationAt(path));
  };
  return [
    ...installations.map((installation) => ({
      label,
      detail: l10n.t('Ports on this machine only: {0}', numbers),
      description: installation.name,
      icon: 'server-process',
      value: () => startBy(installation),
    })),
    {
      label: l10n.t('{0}, using another installation…', label),
      detail: l10n.t('Choose the zkServer.sh of an unpacked ZooKeeper distribution.'),
      icon: 'folder-opened',
      value: other,
    },
  ];
}

function startOf(server: LocalServer, ensemble: string, { command }: Installation): Start {
  const { folder, id, port } = server;
  const title = id === '' ? l10n.t('ZooKeeper') : l10n.t('ZooKeeper {0}', id);
  return {
    process: { ...command(`${folder}/zoo.cfg`), title, folder, ensemble },
    ports: [port],
    server,
  };
}

function composeItems(
  files: readonly [string, ...string[]],
  { compose, check, shown }: ChoicePorts,
): Choice[] {
  if (compose === undefined) return [];
  const [file] = files;
  const start = async (): Promise<Start[]> => {
    const command = { ...compose, args: [...compose.args, ...files.flatMap((one) => ['-f', one])] };
    const { problem, clientPorts: ports, held } = await check(command, file);
    if (problem !== undefined) {
      throw new Error(
        l10n.t(
          '{0} was not started: {1} may reach beyond this machine or the file’s folder.',
          ...[shown(file), problem],
        ),
      );
    }
    if (ports.length === 0) {
      throw new Error(
        l10n.t('{0} was not started: it does not publish port 2181 for any server.', shown(file)),
      );
    }
    const process = { title: l10n.t('ZooKeeper'), folder: dirname(file), ensemble: file };
    return [{ process: { ...process, ...command, args: [...command.args, 'up'] }, ports, held }];
  };
  return [
    {
      label: l10n.t('Containers with docker compose'),
      description: files.map(shown).join(', '),
      icon: 'package',
      value: start,
    },
  ];
}
