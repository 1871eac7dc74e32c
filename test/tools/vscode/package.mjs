// @ts-check

import { execFile } from 'node:child_process';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/**
 * Installs a packaged extension into a server's folder, without a network.
 * @param {import('./install.mjs').Host} host
 * @param {string} dataDir
 * @param {string} vsix
 */
export async function installPackage(host, dataDir, vsix) {
  const folders = ['--server-data-dir', dataDir, '--extensions-dir', join(dataDir, 'extensions')];
  const args = [host.serverMain, '--accept-server-license-terms', ...folders];
  await run(host.node, [...args, '--install-extension', vsix, '--force']);
}

/**
 * Registers folders as installed extensions. Unlike development extensions, they need no URL
 * payload and no smoke-test driver, which would suppress notifications.
 * @param {string} dataDir
 * @param {readonly string[]} paths
 */
export async function placeExtensions(dataDir, paths) {
  const folder = join(dataDir, 'extensions');
  await mkdir(folder, { recursive: true });
  const entries = await Promise.all(paths.map((path) => linkExtension(folder, path)));
  await writeFile(join(folder, 'extensions.json'), JSON.stringify(entries));
}

/**
 * @param {string} folder
 * @param {string} extensionPath
 * @returns the extension's entry in `extensions.json`
 */
async function linkExtension(folder, extensionPath) {
  const manifest = JSON.parse(await readFile(join(extensionPath, 'package.json'), 'utf8'));
  const { publisher, name, version } = manifest;
  const relativeLocation = `${publisher}.${name}-${version}`;
  await symlink(extensionPath.replace(/[/\\]$/, ''), join(folder, relativeLocation), 'dir');
  const location = { $mid: 1, path: join(folder, relativeLocation), scheme: 'file' };
  return { identifier: { id: `${publisher}.${name}` }, version, location, relativeLocation };
}
