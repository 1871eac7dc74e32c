/** Every server requires a sign-in. Server 1 has an outdated password and the wrong certificate. */

import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { ReportJson } from '../../../src/domain/findings/reportText';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected } from '../engineSupport';
import { makeTlsFiles, PASSPHRASE, type TlsFiles } from '../tlsFiles';
import { zkwInProcess } from '../zkwProcess';

let files: TlsFiles;
let ensemble: Awaited<ReturnType<typeof startEnsemble>>;
const secure: string[] = [];

beforeAll(async () => {
  files = await makeTlsFiles();
  for (const password of ['old', 'new']) {
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
    await writeFile(files.file(password), `Server { ${module} required user_ops="${password}"; };`);
  }

  ensemble = await startEnsemble(3, {
    env: (id) => ({
      JAVA_TOOL_OPTIONS: `-Djava.security.auth.login.config=${files.file(id === 1 ? 'old' : 'new')}`,
    }),
    extraConfig: async (id) => {
      const [port = 0] = await freePorts(1);
      secure[id - 1] = `127.0.0.1:${port}`;
      return {
        secureClientPort: port,
        secureClientPortAddress: '127.0.0.1',
        serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
        'ssl.keyStore.location': files.file(id === 1 ? 'client.p12' : 'server.p12'),
        'ssl.keyStore.password': PASSPHRASE,
        'ssl.clientAuth': 'none',
        'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
        'enforce.auth.enabled': true,
        'enforce.auth.schemes': 'digest,sasl',
        'fips-mode': false,
      };
    },
  });
}, 120_000);
afterAll(async () => {
  await closeAll();
  await ensemble.stop();
  await files.remove();
});

const addresses = (): string[] => ensemble.servers.map(({ connectString }) => connectString);

async function check(variable: string, value: string, servers: string[], ...options: string[]) {
  vi.stubEnv(variable, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const args = ['check', servers.join(), '--for', '0', '--json', ...options];
  const { code, stdout } = await zkwInProcess(args);
  const { findings } = JSON.parse(stdout) as ReportJson;
  return { code, stdout, alarms: findings.filter(({ rule }) => rule === 'not-serving') };
}

it('connects past a server that rejects the credentials', async () => {
  const sasl = { mechanism: 'DIGEST-MD5', username: 'ops', password: 'new' } as const;
  // Each client picks its first server at random.
  for (let i = 0; i < 12; i++) {
    const { client } = await connected(addresses().slice(0, 2).join(), { sasl });
    expect(client.state).toMatchObject({ server: addresses()[1] });
    await client.close();
  }
});

it('reports a server that rejects credentials that the others accept', async () => {
  expect(await check('ZKW_SASL', 'ops:new', addresses())).toMatchObject({
    code: 1,
    alarms: [{ title: 'Sign-in fails on server 1, but works on servers 2, 3' }],
  });
});

it('says that it withheld the password from discovered servers', async () => {
  const { code, stdout, alarms } = await check('ZKW_AUTH', 'ops:x', addresses().slice(0, 1));
  expect([code, alarms]).toEqual([3, []]);
  expect(stdout).toContain(`Credentials were not sent to ${addresses().slice(1).join(', ')}`);
});

it('shows why a certificate was rejected', async () => {
  const { alarms } = await check('ZKW_AUTH', 'ops:x', secure, '--ca', files.file('ca.crt'));
  const error = `The certificate of ${secure[0]} is for client, not for “127.0.0.1”.`;
  expect(alarms.map(({ detail }) => detail)).toEqual([expect.stringContaining(error)]);
  expect(alarms[0]?.detail).not.toContain('Possible causes');
});
