// @ts-check
/**
 * Builds the `kerberos` module that VS Code ships, in a folder laid out like VS Code's app root. It
 * is compiled here because the package has no binary and its install script would download one.
 */

import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';
import { installModules } from '../vscode/npm.mjs';

const run = promisify(execFile);

const VERSION = '2.1.1';
const ASAR = '@electron/asar@3.4.1';

/** Compiles the module unless it is cached. Returns the folder to use as `env.appRoot`. */
export async function ensureKerberosModule() {
  // This process may be Electron, which has no headers, but loads a module built for Node.js.
  const { stdout } = await run('node', ['-p', 'process.version + "\\n" + process.execPath']);
  const [version, node = ''] = stdout.split('\n');
  const recipe = `${VERSION} ${version}`;
  return cached('kerberos', recipe, 'the kerberos module', async (folder) => {
    const dependencies = { kerberos: VERSION };
    await writeFile(join(folder, 'package.json'), JSON.stringify({ dependencies }));
    await installModules(folder);
    const cwd = join(folder, 'node_modules/kerberos');
    await mkdir(join(cwd, 'build'));
    const headers = [resolve(node, '../../include/node'), '../node-addon-api'];
    const sources = ['kerberos', 'unix/base64', 'unix/kerberos_gss', 'unix/kerberos_unix'];
    const args = ['-shared', '-fPIC', '-DKERBEROS_USE_RTLD=1', '-o', 'build/kerberos.node'];
    args.push(...headers.map((path) => `-I${path}`), ...sources.map((name) => `src/${name}.cc`));
    await run('g++', args, { cwd });
  });
}

/** Returns an app root with the module in `node_modules.asar`, as the desktop VS Code has it. */
export async function ensureKerberosArchive() {
  const modules = join(await ensureKerberosModule(), 'node_modules');
  return cached('kerberos-archive', `${VERSION} ${ASAR}`, 'the kerberos archive', (cwd) =>
    run('npx', ['--yes', ASAR, 'pack', modules, 'node_modules.asar', '--unpack', '*.node'], {
      cwd,
    }),
  );
}
