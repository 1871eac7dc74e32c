// @ts-check

import { existsSync } from 'node:fs';
import { access, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isDebian } from '../programs/debian.mjs';
import { which } from '../programs/find.mjs';
import { ensureJars } from './otherVersion.mjs';

const SYSTEM_FOLDER = '/usr/share/java';

/**
 * zookeeper.jar's manifest pulls in most dependencies, but not the servlet API (for the
 * AdminServer), a logging binding, or three Netty jars without which every TLS handshake is reset.
 */
const SYSTEM_JARS = [
  ...['zookeeper', 'servlet-api', 'slf4j-log4j12', 'log4j-1.2'],
  ...['netty-codec', 'netty-resolver', 'netty-transport-native-unix-common'],
].map((name) => join(SYSTEM_FOLDER, `${name}.jar`));

/**
 * @typedef {object} ZooKeeperInstall
 * @property {string} javaPath
 * @property {string} version such as `3.9`
 * @property {readonly string[]} classPathJars
 */

/**
 * Finds Java and ZooKeeper, and rejects if either is missing.
 * @param {string} [version] such as `3.9`; defaults to the suite's version, or else to any
 * @returns {Promise<ZooKeeperInstall>}
 */
export async function ensureZooKeeper(version = process.env['ZKW_ZOOKEEPER']) {
  return { javaPath: which('java'), ...(await findZooKeeper(version)) };
}

/**
 * Finds ZooKeeper's jars in the Apache release in `ZOOKEEPER_HOME`, or else in the system's
 * packages. On Debian, it downloads a version that neither has.
 * @param {string} [wanted] such as `3.9`; any version by default
 * @returns {Promise<Omit<ZooKeeperInstall, 'javaPath'>>}
 */
export async function findZooKeeper(wanted) {
  const home = process.env['ZOOKEEPER_HOME'];
  if (home) {
    const lib = join(home, 'lib');
    const jars = (existsSync(lib) ? await readdir(lib) : []).filter((it) => it.endsWith('.jar'));
    const version = findVersion(jars);
    if (!version) throw new Error(`ZOOKEEPER_HOME has no lib/zookeeper-*.jar: ${home}`);
    // With JLine, zkCli echoes its input, and watch events land in the middle of those lines.
    const classPathJars = jars
      .filter((jar) => !jar.startsWith('jline'))
      .map((jar) => join(lib, jar));
    if (!wanted || wanted === version) return { version, classPathJars };
  }
  await Promise.all(SYSTEM_JARS.map((jar) => access(jar)));
  const version = findVersion(await readdir(SYSTEM_FOLDER)) ?? '';
  if (!wanted || wanted === version) return { version, classPathJars: SYSTEM_JARS };
  if (!isDebian) throw new Error(`Set ZOOKEEPER_HOME to a release of ZooKeeper ${wanted}.`);
  return { version: wanted, classPathJars: [...(await ensureJars(wanted)), ...SYSTEM_JARS] };
}

/** @param {readonly string[]} jars file names */
function findVersion(jars) {
  return /^zookeeper-(\d+\.\d+)\./m.exec(jars.join('\n'))?.[1];
}
