import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

/** Each test file gets its own `zkw` journal, outside the home folder. Child processes inherit it. */
const folder = mkdtempSync(join(tmpdir(), 'zkw-state-'));
process.env['XDG_STATE_HOME'] = folder;
afterAll(() => rmSync(folder, { recursive: true, force: true }));
