// @ts-check

/** @typedef {Readonly<Record<string, string | number | boolean>>} ConfigLines */

/**
 * The values needed to write a server's configuration.
 * @typedef {object} ServerPlan
 * @property {number} id `myid`, starting at 1
 * @property {string} directory removed when the server stops
 * @property {string} dataDir
 * @property {number} port the client port
 * @property {number} adminPort
 * @property {number} quorumPort unused by a standalone server
 * @property {number} electionPort unused by a standalone server
 */

export const HOST = '127.0.0.1';

/** Digest credentials of the superuser on every test server. */
export const SUPERUSER = 'super:secret';

/** base64(sha1('super:secret')), the format that `superDigest` expects. */
const SUPER_DIGEST = 'super:lK75jTNcA+U9vtVEw5vB51mj/w4=';

/**
 * Settings shared by standalone servers and ensemble members. A short tick lets sessions expire
 * quickly (the minimum timeout is two ticks), while the maximum timeout stays at ZooKeeper's
 * default.
 * @param {ServerPlan} plan
 * @param {number} tickTime ms
 * @returns {ConfigLines}
 */
function commonLines(plan, tickTime) {
  return {
    tickTime,
    maxSessionTimeout: Math.max(40_000, 20 * tickTime),
    // A backslash starts an escape in zoo.cfg, and Java accepts slashes on Windows.
    dataDir: plan.dataDir.replaceAll('\\', '/'),
    maxClientCnxns: 0,
    '4lw.commands.whitelist': '*',
    extendedTypesEnabled: true,
    forceSync: 'no',
    // The AdminServer accounts for a quarter of the startup time.
    'admin.enableServer': false,
    'admin.serverAddress': HOST,
    'admin.serverPort': plan.adminPort,
    'DigestAuthenticationProvider.superDigest': SUPER_DIGEST,
  };
}

/**
 * @param {ServerPlan} plan
 * @param {number} tickTime ms
 * @returns {ConfigLines}
 */
export function standaloneLines(plan, tickTime) {
  return {
    ...commonLines(plan, tickTime),
    clientPort: plan.port,
    clientPortAddress: HOST,
  };
}

/**
 * A read-only server handles connect requests correctly only with local sessions (ZOOKEEPER-3864).
 * Those expire on failover, so they are enabled only with `readOnlyMode`.
 * @param {ServerPlan} plan
 * @param {readonly ServerPlan[]} all
 * @param {number} tickTime ms
 * @param {boolean} readOnlyMode
 * @returns {ConfigLines}
 */
export function ensembleLines(plan, all, tickTime, readOnlyMode) {
  const members = all.map((member) => [
    `server.${member.id}`,
    `${HOST}:${member.quorumPort}:${member.electionPort};${HOST}:${member.port}`,
  ]);
  return {
    ...commonLines(plan, tickTime),
    initLimit: Math.ceil(20_000 / tickTime),
    syncLimit: Math.ceil(3_000 / tickTime),
    reconfigEnabled: true,
    standaloneEnabled: false,
    ...(readOnlyMode && { localSessionsEnabled: true, localSessionsUpgradingEnabled: true }),
    ...Object.fromEntries(members),
  };
}

/**
 * Rewrites the lines for 3.4, whose server lines can't have a client address.
 * @param {ConfigLines} lines
 * @param {ServerPlan} plan
 * @returns {ConfigLines}
 */
export function withStaticMembers(lines, plan) {
  const entries = Object.entries(lines).map(([key, value]) => [
    key,
    key.startsWith('server.') ? String(value).replace(/;.*/, '') : value,
  ]);
  return { ...Object.fromEntries(entries), clientPort: plan.port, clientPortAddress: HOST };
}

/**
 * Formats zoo.cfg. Every listener binds to loopback, including a TLS port that a test adds.
 * @param {ConfigLines} lines
 * @returns {string}
 */
export function configText(lines) {
  const all =
    'secureClientPort' in lines ? { secureClientPortAddress: HOST, ...lines } : { ...lines };
  return Object.entries(all)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}
