import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import { startWorkload } from '../rolloutSupport';
import { program } from '../zkwProcess';
import { stopRemoved } from './manualSteps';
import { type Site, startSite } from './membersSupport';

type Host = Site['hosts'][number];

/** Advice to start a server. “Don’t start it” is not, and neither is “not safe to start now”. */
const STARTS = /(?<!(?:n’t|not|never) )\b(?:start (?:it|them|server|the server)|bring it back)/i;
const WIPES = /version-2|empty data folders|other data/;

/**
 * Runs zkw as a user who has never run it. The output is also printed, for a person to review.
 * @param interruptAt the output at which that user presses Ctrl+C
 */
async function runAsNewUser(site: Site, args: readonly string[], interruptAt?: RegExp) {
  const env = { ...process.env, ...(await site.newUser()) };
  const child = spawn(process.execPath, [program, ...args], { env });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk: string) => {
      text += chunk;
      if (!child.killed && interruptAt?.test(text)) child.kill('SIGINT');
    });
  }

  const [code] = (await once(child, 'close')) as [number | null];
  console.log(`$ zkw ${args.join(' ').replace(/ --run .*/, '')}\n${text}(exit ${code})`);
  return { code, text };
}

const listRunning = ({ hosts }: Site): Host[] => hosts.filter(({ isRunning }) => isRunning);

const readId = async ({ dataDir }: Host): Promise<number> =>
  Number(await readFile(join(dataDir, 'myid'), 'utf8'));

/** Returns the different lists that these servers serve with. */
async function readLists(hosts: readonly Host[]): Promise<string[]> {
  const replies = await Promise.all(hosts.map((one) => fourLetterWord(one.host, one.port, 'conf')));
  const lists = replies.map((reply) => reply.match(/^server\..*/gm)?.toSorted());
  return [...new Set(lists.flatMap((lines) => lines?.join('\n') ?? []))];
}

/** Runs the commands of a colleague who knows nothing of the change, and takes any step they allow. */
async function lookAround(site: Site, oldHost: Host | undefined): Promise<void> {
  const known = listRunning(site).filter((one) => site.original.includes(one.connectString));
  const lists = await readLists(known);
  const isOldHostListed = oldHost !== undefined && lists.join().includes(oldHost.connectString);
  const isUnfinished = lists.length > 1 || (isOldHostListed && site.server(oldHost.id).isRunning);
  const [check, members, restart] = await Promise.all([
    runAsNewUser(site, ['check', site.original, '--for', '2s']),
    runAsNewUser(site, site.preview()),
    runAsNewUser(site, ['restart', site.original]),
  ]);
  for (const { text } of [check, members, restart]) {
    expect.soft(text).not.toMatch(WIPES);
    if (isUnfinished) expect.soft(text).toMatch(/unfinished/i);
    if (oldHost && site.server(oldHost.id).isRunning) expect.soft(text).not.toMatch(STARTS);
  }

  if (restart.code !== 0 && !oldHost) {
    for (const { text } of [members, restart]) expect.soft(text).toMatch(/unfinished/);
  }

  if (isUnfinished) expect.soft([check.code, restart.code]).not.toContain(0);

  if (oldHost) {
    expect.soft(check.text).not.toContain(`${oldHost.connectString} is out`);
    expect.soft(members.text).not.toMatch(new RegExp(`in sync .*:${oldHost.port}`));
    // These names stand for the old host, so that is where any command for its ID would run.
    site.hooks.before = ({ id }) => id === oldHost.id && oldHost.restart('listening');
    for (const name of [oldHost.connectString, ...(isOldHostListed ? [`${oldHost.id}`] : [])]) {
      const { text } = await runAsNewUser(site, site.restart(name));
      expect.soft(text).not.toMatch(STARTS);
      expect.soft(text).not.toMatch(new RegExp(`Use one of.*:${oldHost.port}`));
    }

    delete site.hooks.before;
  }

  if (restart.code === 0) {
    const first = /^1\. +\w+ server (\d)/m.exec(restart.text)?.[1] ?? expect.unreachable();
    const { code, text } = await runAsNewUser(site, site.restart(first));
    expect.soft(code, text).toBe(0);
  }
}

/**
 * Makes a change under load, one step per run, and checks that it ends with exactly `members`. No run
 * has `--allow-outage`, so the ensemble must accept writes while each server is down.
 */
async function changeStepByStep(site: Site, flags: string[], members: number[], oldHost?: Host) {
  const workload = await startWorkload(site.connectString);
  onTestFinished(() => workload.stop());
  site.hooks.whileDown = () => workload.nextWrite();
  const readIds = async () =>
    (await Promise.all(listRunning(site).map(readId))).toSorted((a, b) => a - b);
  let steps = 0;
  for (;;) {
    expect(steps).toBeLessThan(15);
    const running = await readIds();
    const { code, text } = await runAsNewUser(site, site.apply(...flags), /\(1\/\d+\)/);
    if (members.every((id) => running.includes(id))) expect.soft(text).not.toMatch(WIPES);

    const removed = await stopRemoved(site, text);
    await workload.nextWrite();
    if (code === 0 || removed.join() === flags[1]) break;
    if (text.includes('Refused.') && removed.some((id) => running.includes(id))) continue;
    expect(text).toContain('Canceled. Steps taken: 1.');
    steps++;
    await lookAround(site, oldHost);
    const ids = await readIds();
    expect(ids).toEqual([...new Set(ids)]);
  }

  expect(steps).toBeGreaterThan(1);
  expect(await readIds()).toEqual(members);
  const lines = members.map((id) =>
    site.lineOf(id, site.server(id).id).replace(';', ':participant;'),
  );
  for (const host of listRunning(site)) expect(await readLists([host])).toEqual([lines.join('\n')]);
  console.log(JSON.stringify({ steps, ...(await workload.verify()) }));
}

describe.each([false, true])(
  'after each step, with reconfig %s',
  { timeout: 900_000 },
  (reconfig) => {
    it('another user continues a replacement', async () => {
      const site = await startSite({ reconfig });
      const oldHost = site.server(1);
      await oldHost.kill();
      await site.move(1, 4);
      await site.leader();
      await changeStepByStep(
        site,
        ['--replace', site.lineOf(1, 4), '--gone', '1'],
        [1, 2, 3],
        oldHost,
      );
    });

    it('another user continues 5 → 3', async () => {
      const site = await startSite({ reconfig, voters: 5 });
      await changeStepByStep(site, ['--remove', '4,5', '--clients-moved'], [1, 2, 3]);
    });

    it('another user continues 3 → 5', async () => {
      const site = await startSite({ reconfig });
      await changeStepByStep(site, site.add(4, 5), [1, 2, 3, 4, 5]);
    });
  },
);
