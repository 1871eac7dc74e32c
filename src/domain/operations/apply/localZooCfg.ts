import { findDynamicFileName } from '../../capacity/config/common/serverList';
import { newServer } from '../../capacity/config/common/servers';
import type { WriteNote } from '../../capacity/config/common/writeResult';
import { cfgValue, parseZooCfg } from '../../capacity/config/common/zooCfgParse';
import { merge } from '../../capacity/config/merge/merge';
import { isLocalZooCfg, LOCAL_HEADER } from '../../capacity/config/targets/local';
import { keysText, zooCfg } from '../../capacity/config/targets/zooCfg';
import type { PlanFacts } from '../../capacity/report/plan';
import { inEnglish } from '../../common/language';
import { formatServerLine } from '../../common/serverLine';
import type { ServerLines } from './members';

/**
 * Returns the plan with the servers' own `tickTime`, and its limits converted to that tick. Servers
 * with different ticks disagree on when a peer or a session has timed out.
 */
export function keepTickTime(facts: PlanFacts, tickTime: number): PlanFacts {
  const { sizing } = facts.computed;
  const planned = sizing.timeouts;
  const ticks = (count: number): number => Math.ceil((count * planned.tickTime) / tickTime);
  const timeouts = {
    ...planned,
    tickTime,
    initLimit: Math.max(2, ticks(planned.initLimit)),
    syncLimit: Math.max(2, ticks(planned.syncLimit)),
    minSessionTimeout: 2 * tickTime,
    maxSessionTimeout: Math.max(planned.maxSessionTimeout, 20 * tickTime),
  };
  return { ...facts, computed: { ...facts.computed, sizing: { ...sizing, timeouts } } };
}

/**
 * Merges the plan and a server list into a local server's `zoo.cfg`. The user's own keys stay.
 * @param members empty for a standalone server
 */
export const buildLocalZooCfg = (
  facts: PlanFacts,
  text: string,
  members: ServerLines,
  planFile: string,
): { text: string; notes: readonly WriteNote[] } =>
  inEnglish(() => {
    const list: ServerLines =
      members.size > 0 ? members : new Map([[1, newServer(1, 'participant').line]]);
    const dynamicFile = findDynamicFileName(text);
    const servers = [...list].map(([member, line]) => ({
      id: member,
      line,
      text: formatServerLine(line),
      zone: 1 + ((member - 1) % facts.computed.shape.layout.layout.length),
    }));
    const { files, notes } = zooCfg(facts, servers, {
      planFile,
      // The next rollout recognizes a local ensemble by its header.
      header: isLocalZooCfg(text) ? LOCAL_HEADER : undefined,
      dynamicFile,
      existing: text,
      hasMetrics: false,
      hasTls: false,
      list: {
        known: new Map(),
        wildcards: new Map(),
        dynamicFile: dynamicFile ?? '',
        isDynamic: dynamicFile !== undefined,
        isFixed: false,
        clientPort: undefined,
      },
    });
    // Only local files have this key, and the merge would drop it as no longer generated.
    const key = 'admin.serverPort';
    const value = cfgValue(parseZooCfg(text), key);
    const own = value ? keysText([], [{ key, value, reason: 'different for each server' }]) : '';
    const [merged = text] = files.map((file) => merge(text, { ...file, text: file.text + own }));
    return { text: merged, notes };
  });
