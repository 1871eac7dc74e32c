import { Readable } from 'node:stream';
import { messageOf } from '../../../base/assert';
import { abortable } from '../../../base/async';
import * as l10n from '../../../base/l10n';
import { quoteLine, unwrapLine } from '../../../domain/health/logs/logLine';
import { reportLogs } from '../../../domain/health/logs/logReport';
import { scanLog } from '../../health/check/scanLog';
import type { RolloutDriver } from './driver';

const TIMEOUT_MS = 15_000;
const QUOTED_LINES = 5;
/** A server logs each four-letter word, and a rollout sends several a second. */
const PROBE = /Processing \w{4} command from /;

/** Reads the end of a server's log, if the driver has a way to. Rejects if that fails or is slow. */
export async function readServerLog(driver: RolloutDriver, id: number) {
  if (!driver.readLog) return undefined;

  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const text = await abortable(driver.readLog(id, signal), signal);
  const scanned = await scanLog('log', Readable.from([Buffer.from(text)]));

  // Compose adds the lines of a project's other containers.
  const programs = scanned.programs.filter(
    ({ source, markers }) => source === '' || markers.server,
  );
  const sources = new Set(['', ...programs.map(({ source }) => source)]);
  const lines = text.split('\n');
  const own =
    programs.length > 0 ? lines.filter((line) => sources.has(unwrapLine(line).source)) : lines;
  return {
    text: own.join('\n'),
    scanned: programs.length > 0 ? { ...scanned, programs } : scanned,
  };
}

/** Returns the likeliest cause in a server's log, else its last lines, or why it can't be read. */
export async function explainLog(
  driver: RolloutDriver,
  id: number,
  label: string,
): Promise<string[]> {
  try {
    const log = await readServerLog(driver, id);
    if (!log) return [l10n.t('Read the log of server {0}.', label)];

    const { findings } = reportLogs([log.scanned]);
    const { title, cause = '' } = findings.find(({ severity }) => severity !== 'info') ?? {};
    if (title !== undefined) {
      return [l10n.t('Log of server {0}: {1}. {2}', label, title, cause).trim()];
    }

    const lines = log.text.split('\n').filter((line) => line.trim() !== '' && !PROBE.test(line));
    if (lines.length === 0) return [l10n.t('The log of server {0} is empty.', label)];
    return [
      l10n.t('The log of server {0} ends with:', label),
      ...lines.slice(-QUOTED_LINES).map((line) => `> ${quoteLine(line)}`),
    ];
  } catch (error) {
    return [l10n.t('The log of server {0} could not be read: {1}', label, messageOf(error))];
  }
}
