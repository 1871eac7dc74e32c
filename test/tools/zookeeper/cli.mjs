// @ts-check

import { requirePrograms } from '../programs/provide.mjs';
import { startEnsemble, startStandalone } from './server.mjs';

/**
 * `node test/tools/zookeeper/cli.mjs standalone|ensemble [KEY=VALUE…]` runs temporary servers, with
 * those `zoo.cfg` settings, until Ctrl-C. If this process dies any other way,
 * their guard processes kill them.
 */
const settings = process.argv.slice(3);
const extraConfig = Object.fromEntries(
  settings.map((line) => [line.replace(/=.*/, ''), line.slice(line.indexOf('=') + 1)]),
);
const starters = {
  standalone: () => startStandalone({ tickTime: 2000, extraConfig }),
  ensemble: () => startEnsemble(3, { tickTime: 2000, extraConfig }),
};

const kind = process.argv[2] ?? 'standalone';
if (
  (kind !== 'standalone' && kind !== 'ensemble') ||
  settings.some((line) => !line.includes('='))
) {
  console.error('Usage: cli.mjs standalone|ensemble [KEY=VALUE…]');
  process.exit(2);
}

await requirePrograms(['Java', 'ZooKeeper']);
const running = await starters[kind]();
console.log(running.connectString);
const keepAlive = setInterval(() => {}, 60_000);

for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) {
  process.once(signal, () => {
    clearInterval(keepAlive);
    void running.stop();
  });
}
