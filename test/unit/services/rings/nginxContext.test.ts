import { posix } from 'node:path';
import { expect, it } from 'vitest';
import { readPools } from '../../../../src/domain/rings/proxies/readPools';
import { withNginxContext } from '../../../../src/services/rings/nginxContext';

const POOL = 'upstream web { ip_hash; server 10.0.0.1; }\n';
const FORMAT = `log_format own '$status $remote_addr';`;
const main = (http: string): string => `events {}\nhttp {\n${http}\n}\n`;

/** Returns what is known about the log of the pool in the first file. */
async function readLog(files: Record<string, string>) {
  const [path = '', text = ''] = Object.entries(files)[0] ?? [];
  const [pool] = readPools(text, path);
  if (!pool || 'reason' in pool) throw new Error('The file has no pool.');

  const locate = (relative: string): string => posix.join(posix.dirname(path), relative);
  const { log } = await withNginxContext(
    pool,
    { name: posix.basename(path), text },
    {
      read: (file) => {
        const content = files[locate(file)];
        return content === undefined ? Promise.reject(new Error(file)) : Promise.resolve(content);
      },
      list: (folder) => {
        const inside = Object.keys(files).filter((it) => posix.dirname(it) === locate(folder));
        return Promise.resolve(inside.map((it) => posix.basename(it)));
      },
    },
  );
  return log;
}

const listFormats = async (files: Record<string, string>) =>
  (await readLog(files))?.formats.map((format) => format.text);

it.each([
  ['/srv/sites/*.conf', '/srv/sites/*.conf'],
  ['/etc/nginx/conf.d/*.conf', undefined],
])('knows whether the files of %s are missing or only elsewhere', async (pattern, unread) => {
  const log = await readLog({ 'nginx.conf': main(`include ${pattern}; ${POOL}`) });
  expect(log?.unreadFile).toBe(unread);
});

it.each<Record<string, string>>([
  { 'conf.d/web.conf': POOL, 'nginx.conf': main(`${FORMAT} include conf.d/*.conf;`) },
  { 'web.conf': POOL, 'nginx.conf': main(`${FORMAT} include /etc/nginx/conf.d/*.conf;`) },
  {
    'sites-available/web': POOL,
    'nginx.conf': main('include /etc/nginx/conf.d/*.conf; include /etc/nginx/sites-enabled/*;'),
    'conf.d/log.conf': FORMAT,
  },
  {
    'sites/web': POOL,
    'nginx.conf': main('include /etc/openresty/conf.d/*; include /etc/openresty/sites/*;'),
    'conf.d/log.conf': FORMAT,
  },
  { 'nginx.conf': main(`include log.conf; ${POOL}`), 'log.conf': `${FORMAT} include none.conf;` },
])('finds the format in %j', async (files) => {
  expect(await listFormats(files)).toEqual(['$status $remote_addr']);
});

it.each([main(`${FORMAT} include other.conf;`), main('include nginx.conf; include nginx.conf;')])(
  'takes nothing from %j',
  async (text) => {
    expect(await listFormats({ 'conf.d/web.conf': POOL, 'nginx.conf': text })).toEqual([]);
  },
);
