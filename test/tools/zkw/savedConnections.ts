import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/**
 * Gives `zkw` saved connections until the current test ends, in this process and its children.
 * @param connections entries as in the `connections` setting, where `readOnly` defaults to true
 * @param others other keys of the connections file
 */
export function saveConnections(connections: readonly object[], others: object = {}): void {
  const file = join(process.env['XDG_STATE_HOME'] ?? '', 'connections.json');
  writeFileSync(file, JSON.stringify({ connections, ...others }));
  process.env['ZKW_CONNECTIONS'] = file;
  onTestFinished(() => {
    delete process.env['ZKW_CONNECTIONS'];
  });
}
