import { resolveSrv } from 'node:dns/promises';
import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../base/disposable';
import type { Folders } from '../../domain/connectionFiles';
import { registerCommand } from '../commands';
import { Commands, SANDBOX_ID, Views } from '../contributions';
import { connectionOf } from '../place';
import { readCertificateFile, type CertificateFiles } from './certificateFiles';
import { ConnectionChooser } from './chooser';
import type { ConnectionStore } from './connectionStore';
import { Connector } from './connector';
import { createChroot } from './createChroot';
import { ConnectionEditor } from './editor';
import { signIn, type SignInPorts } from './signIn';
import { StatusBar } from './statusBar';
import { speaksTls, testConnection } from './testConnection';
import type { WayOut } from './waysOut';

export interface ConnectionFeature extends Omit<
  SignInPorts,
  'showProgress' | 'store' | 'files' | 'connector'
> {
  readonly store: ConnectionStore;
}

/** The commands about connections, and their status-bar item. */
export function registerConnections(feature: ConnectionFeature): Disposable {
  const { store, clients, log } = feature;
  const disposables = new DisposableStore();
  const files: CertificateFiles = { folders, read: readCertificateFile };
  const connector = disposables.add(new Connector({ ...feature, files, showProgress }));
  const chooser = new ConnectionChooser({ ...feature });
  const editor = new ConnectionEditor({
    ...feature,
    files,
    connector,
    test: async (options, signal) => {
      await clients.load();
      return testConnection(clients.create, options, signal);
    },
    speaksTls: async (options, signal) => {
      await clients.load();
      return speaksTls(clients.create, options, signal);
    },
    readContexts: async () => (await import('../../zk/kubernetes')).readContexts(),
    readEnsembles: async (context) => (await import('../../zk/kubernetes')).readEnsembles(context),
    resolveService: async (name) =>
      (await resolveSrv(name)).map(({ name: host, port }) => ({ host, port })),
    createChroot: (options, signal) => createChroot(clients.create, options, signal),
  });
  const register = (id: string, handler: (target?: unknown) => Promise<unknown>): void => {
    disposables.add(registerCommand(id, handler, log));
  };

  register(Commands.connectionAdd, () => editor.add());
  register(Commands.connectionImport, async () =>
    (await import('./importPrettyZoo')).importPrettyZoo(feature),
  );
  register(Commands.connectionEdit, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Edit Connection'), 'saved');
    if (profile) await editor.edit(profile, wayOutOf(target));
  });
  register(Commands.connectionDuplicate, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Duplicate Connection'), 'saved');
    if (profile) await editor.duplicate(profile);
  });
  register(Commands.connectionRemove, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Remove Connection'), 'saved');
    if (profile) await editor.remove(profile);
  });
  register(Commands.connectionMove, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Move to Folder'), 'saved');
    if (!profile || !editor.isOwn(profile)) return;
    await (await import('./arrange')).moveToFolder(profile, feature);
  });
  register(Commands.connectionColor, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Set Color'), 'saved');
    if (!profile || !editor.isOwn(profile)) return;
    await (await import('./arrange')).setColor(profile, feature);
  });
  register(Commands.connectionConnect, async (target) => {
    // Of a tab from before a reload, which ended its sandbox.
    if (connectionOf(target) === SANDBOX_ID && !store.find(SANDBOX_ID)) {
      await vscode.commands.executeCommand(Commands.sandboxStart);
      return;
    }
    const profile = await chooser.choose(target, l10n.t('Connect'), 'notOpen');
    if (profile) await connector.connect(profile);
  });
  register(Commands.connectionSignIn, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Sign In'), 'open');
    if (!profile) return false;
    await signIn(profile, { ...feature, files, showProgress, connector });
    return true;
  });
  register(Commands.connectionDisconnect, async (target) => {
    const profile = await chooser.choose(target, l10n.t('Disconnect'), 'open');
    if (profile) await connector.disconnect(profile.id);
  });
  register(Commands.connectionChoose, async () => {
    const choice = await chooser.chooseAction();
    if (choice.kind === 'add') await editor.add();
    else if (choice.kind === 'connect') await connector.connect(choice.profile);
    else await connector.disconnect(choice.profile.id);
  });

  disposables.add(new StatusBar(store, feature.sessions));
  return disposables;
}

/** Messages and rows hand on what to do about the failure that they tell. */
function wayOutOf(target: unknown): WayOut | undefined {
  return (target as { readonly wayOut?: WayOut } | undefined)?.wayOut;
}

function showProgress(task: Promise<unknown>): void {
  void vscode.window.withProgress({ location: { viewId: Views.clusters } }, () => task);
}

function folders(): Folders {
  const [folder] = vscode.workspace.workspaceFolders ?? [];
  const workspace = folder?.uri.scheme === 'file' ? folder.uri.fsPath : undefined;
  return { home: homedir(), workspace };
}
