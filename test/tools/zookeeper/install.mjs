// @ts-check

import { existsSync } from 'node:fs';
import { access, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { resolveClassPath } from '../maven.mjs';
import { canInstall } from '../programs/debian.mjs';
import { which } from '../programs/find.mjs';

/** The release that the `integration-3.9` suite runs on. */
export const NEWEST_RELEASE = '3.9.6';
/**
 * One of Apache's releases from each line that we support, oldest first. 3.9.3 is also here because
 * it is widely deployed, and lacks fixes that the rest of its line has, such as ZOOKEEPER-4846.
 */
export const RELEASES = [
  '3.4.14',
  '3.5.10',
  '3.6.4',
  '3.7.2',
  '3.8.6',
  '3.9.3',
  NEWEST_RELEASE,
  '3.10.0',
];

const SYSTEM_FOLDER = '/usr/share/java';

/**
 * zookeeper.jar's manifest pulls in most dependencies, but not the servlet API (for the
 * AdminServer), a logging binding, or three Netty jars without which every TLS handshake is reset.
 */
const SYSTEM_JARS = [
  'zookeeper',
  'servlet-api',
  'slf4j-log4j12',
  'log4j-1.2',
  'netty-codec',
  'netty-resolver',
  'netty-transport-native-unix-common',
].map((name) => join(SYSTEM_FOLDER, `${name}.jar`));

/**
 * The downloads in progress, by release. The checks for ZooKeeper and Maven may ask for the same one.
 * @type {Map<string, Promise<string[]>>}
 */
const downloads = new Map();

/**
 * @typedef {object} ZooKeeperInstall
 * @property {string} javaPath
 * @property {string} version such as `3.9.6`
 * @property {readonly string[]} classPathJars
 */

/**
 * Finds Java and ZooKeeper, and rejects if either is missing.
 * @param {string} [release] such as `3.9.6`; defaults to the suite's, or else to the installed one
 * @returns {Promise<ZooKeeperInstall>}
 */
export async function ensureZooKeeper(release = process.env['ZKW_ZOOKEEPER']) {
  return { javaPath: which('java'), ...(await findZooKeeper(release)) };
}

/**
 * Finds ZooKeeper's jars. A named release comes from Maven. Otherwise they are those in
 * `ZOOKEEPER_HOME`, or else Debian's, or else the newest release's. Rejects if there are none.
 * @param {string} [release] such as `3.9.6`
 * @returns {Promise<Omit<ZooKeeperInstall, 'javaPath'>>}
 */
export async function findZooKeeper(release) {
  if (release) {
    const pom = new URL('pom.xml', import.meta.url);
    const jars =
      downloads.get(release) ?? resolveClassPath(`zookeeper-${release}`, pom, { release });
    downloads.set(release, jars);
    return { version: release, classPathJars: await jars.finally(() => downloads.delete(release)) };
  }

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
    return { version, classPathJars };
  }

  // Where the runner can install Debian's release, it should, so that the tests cover two releases.
  if (!canInstall && !SYSTEM_JARS.every((jar) => existsSync(jar))) {
    return findZooKeeper(NEWEST_RELEASE);
  }

  await Promise.all(SYSTEM_JARS.map((jar) => access(jar)));
  const version = findVersion(await readdir(SYSTEM_FOLDER)) ?? '';
  return { version, classPathJars: SYSTEM_JARS };
}

/** @param {readonly string[]} jars file names */
function findVersion(jars) {
  return /^zookeeper-(\d+\.\d+\.\d+)/m.exec(jars.join('\n'))?.[1];
}
