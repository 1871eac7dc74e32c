// Runs every zkw command that connects on one of Apache's releases from each line, and checks the
// servers' logs after each. A new command needs a task in `tasks.ts`.

import { readFile } from 'node:fs/promises';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { COMMANDS } from '../../../src/cli/commandTable';
import { CONNECTION_GROUP } from '../../../src/cli/shared/command';
import { findJava } from '../../tools/programs/find.mjs';
import { NEWEST_RELEASE, RELEASES } from '../../tools/zookeeper/install.mjs';
import { findInLogs, type Site, startSite } from './site';
import { TASKS } from './tasks';

/** Runs a command's task, and expects that it leaves nothing in the logs that we would report. */
async function runTask(site: Site, name: string): Promise<void> {
  const root = `/${name.replace(' ', '-')}`;
  await site.kazoo.create(root);
  await site.kazoo.create(`${root}/a`, 'one');
  await (TASKS[name] ?? expect.unreachable())(site, root);
  expect(await findInLogs(...site.logs)).toEqual([]);
}

it('has a task for every command that can connect', async () => {
  const connecting: string[] = [];
  for (const { name, load } of COMMANDS) {
    const options = Object.values((await load()).options);
    if (options.some(({ group }) => group === CONNECTION_GROUP)) connecting.push(name);
  }

  // These two read from a server or its folder without the connection options.
  expect(Object.keys(TASKS).sort()).toEqual([...connecting, 'completion', 'history'].sort());
});

describe.each(RELEASES)('ZooKeeper %s', (release) => {
  describe.each([
    ['ensemble', 3],
    ['standalone', 1],
  ] as const)('%s', (_, size) => {
    let site: Site;
    beforeAll(async () => {
      site = await startSite(size, { release });
      return () => site.stop();
    }, 600_000);

    it.each(Object.keys(TASKS))('zkw %s', (name) => runTask(site, name));
  });
});

it('edits, checks and restarts an ensemble on Java 25', async () => {
  const site = await startSite(3, { release: NEWEST_RELEASE, javaPath: await findJava(25) });
  onTestFinished(() => site.stop());
  for (const { logFile } of site.servers) {
    expect(await readFile(logFile, 'utf8')).toContain('java.version=25');
  }

  for (const name of ['create', 'watch', 'history', 'check', 'restart']) await runTask(site, name);
}, 600_000);
