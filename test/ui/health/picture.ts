import { expect } from 'vitest';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { runInPage } from '../support/layout';
import type { Workbench } from '../support/workbench';

/** Runs in the page. Lists each server's text, and the number of its dots. */
const READ_PICTURE = `() => [...document.querySelectorAll('.picture > li')].map((server) =>
  server.innerText.replace(/\\s+/g, ' ').trim() + ', dots: ' + server.querySelectorAll('.client').length)`;

/** Says what the picture should show of each server, by the server's own reply to `srvr`. */
function askServers({ servers }: ZkEnsemble): Promise<string[]> {
  return Promise.all(
    servers.map(async ({ id, host, port }) => {
      const reply = await fourLetterWord(host, port, 'srvr').catch(() => undefined);
      const role = /^Mode: (\w+)/m.exec(reply ?? '')?.[1];
      if (!role) {
        return `Server ${id} ${reply ? 'not serving' : 'unreachable'} clients unknown, dots: 0`;
      }

      // The reply counts the connection that asked for it.
      const count = Number(/^Connections: (\d+)/m.exec(reply ?? '')?.[1]) - 1;
      return `Server ${id} ${role} ${count} ${count === 1 ? 'client' : 'clients'}, dots: ${count}`;
    }),
  );
}

/** Waits until Health's picture has the roles and counts that the servers report, and returns them. */
export async function expectTruePicture(
  workbench: Workbench,
  ensemble: ZkEnsemble,
): Promise<string[]> {
  let drawn: string[] = [];
  const listDifferences = async (): Promise<string[]> => {
    drawn = await runInPage<string[]>(workbench, READ_PICTURE);
    const reported = await askServers(ensemble);
    return drawn.join() === reported.join() ? [] : [...drawn, 'but srvr says', ...reported];
  };

  await expect.poll(listDifferences, { timeout: 30_000 }).toEqual([]);
  return drawn;
}

/** Returns where each server is drawn in the visible part of the page, in pixels. */
export const locateServers = (workbench: Workbench) =>
  runInPage<{ x: number; y: number }[]>(
    workbench,
    `() => [...document.querySelectorAll('.picture .server')].map((server) => {
      const { x, y } = server.getBoundingClientRect();
      return { x: Math.round(x), y: Math.round(y) };
    })`,
  );
