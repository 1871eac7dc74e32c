// @ts-check

import { spawn } from 'node:child_process';
import { delimiter } from 'node:path';
import { classArchive } from './classArchive.mjs';
import { ensureZooKeeper } from './install.mjs';
import { QUICK_JVM } from './prepare.mjs';

/**
 * Starts ZooKeeper's own shell, the same way as `zkCli.sh` does.
 * @param {readonly string[]} args
 * @param {string} [release] one of Apache's; defaults to the suite's
 * @param {readonly string[]} [jvmFlags]
 */
export async function startZkCli(args, release, jvmFlags = []) {
  const install = await ensureZooKeeper(release);
  const java = [...QUICK_JVM, ...jvmFlags, await classArchive(install)];
  const classPath = install.classPathJars.join(delimiter);
  const main = ['org.apache.zookeeper.ZooKeeperMain', ...args];
  return spawn(install.javaPath, [...java, '-cp', classPath, ...main], { timeout: 120_000 });
}

/**
 * Runs commands in ZooKeeper's own shell.
 * @param {string} connectString
 * @param {readonly string[]} commands
 * @param {string} [release]
 * @returns {Promise<string[]>} the stdout lines, followed by the stderr lines
 */
export async function runZkCli(connectString, commands, release) {
  const child = await startZkCli(['-server', connectString], release);
  let printed = '';
  let errorOutput = '';
  child.stdout.on('data', (data) => (printed += data));
  child.stderr.on('data', (data) => (errorOutput += data));
  child.stdin.end([...commands, 'quit', ''].join('\n'));
  const code = await new Promise((resolve, reject) => {
    child.once('error', reject).once('close', resolve);
  });
  if (code !== 0) throw new Error(`zkCli exited with ${code}: ${errorOutput}`);
  return `${printed}\n${errorOutput}`
    .split('\n')
    .filter((line) => line && !line.startsWith('log4j:'));
}
