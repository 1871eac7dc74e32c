/** OpenSSL and keytool write each store, and run each conversion that we suggest. */

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import forge from 'node-forge';
import { beforeAll, expect, test, vi } from 'vitest';
import { messageOf } from '../../../src/base/assert';
import { checkFiles, readCertificateFile } from '../../../src/zk/transport/certificateFiles';
import { toPem } from '../../../src/zk/transport/keyFormats';
import { checkPassphrase } from '../../../src/zk/transport/keyMaterial';
import { loadTlsContext } from '../../../src/zk/transport/tlsContext';
import { makeTlsFiles, PASSPHRASE, type TlsFiles } from '../tlsFiles';

let tls: TlsFiles;
beforeAll(async () => {
  tls = await makeTlsFiles();
  return () => tls.remove();
});

const sh = (command: string, input = ''): Buffer =>
  execFileSync('sh', ['-c', command], { cwd: tls.file('.'), input, stdio: 'pipe' });
const EXPORT_CA = 'openssl pkcs12 -export -nokeys -in ca.crt';
const EXPORT_CLIENT = 'openssl pkcs12 -export -in client.crt -inkey client.key';

const fingerprintOf = (name: string): string =>
  new X509Certificate(readFileSync(tls.file(name))).fingerprint256;

async function listTrusted(name: string, passphrase = ''): Promise<string[] | undefined> {
  const { trusted } = await loadTlsContext({ caFile: tls.file(name), passphrase });
  return trusted?.map(({ fingerprint256 }) => fingerprint256);
}

test.each(['', '-legacy'])('certificates keep their fingerprints in a store %s', async (format) => {
  const pss = '-key client.key -sigopt rsa_padding_mode:pss';
  const kinds = Object.entries({
    ec: '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout ec.key',
    ed25519: '-newkey ed25519 -keyout ed25519.key',
    'rsa-by-ec': '-key client.key -CA ec.crt -CAkey ec.key',
    pss,
    'pss-sha512': `${pss} -sha512 -sigopt rsa_pss_saltlen:64`,
    'pss-default-salt': `${pss} -sigopt rsa_pss_saltlen:20`,
    'pss-defaults': `${pss} -sha1 -sigopt rsa_pss_saltlen:20`,
    'pss-key': '-newkey rsa-pss -keyout pss.key',
  });
  for (const [name, options] of kinds) {
    sh(`openssl req -x509 -nodes -subj /CN=${name} -out ${name}.crt ${options}`);
  }

  const files = kinds.map(([name]) => `${name}.crt`);
  sh(`cat ${files.join(' ')} > all.crt`);
  sh(`openssl pkcs12 -export -nokeys ${format} -in all.crt -passout pass:open -out all.p12`);
  expect(await listTrusted('all.p12', 'open')).toEqual(files.map(fingerprintOf));
});

test.each(['', '-legacy'])('a store %s opens with a password outside ASCII', async (format) => {
  sh(`${EXPORT_CA} ${format} -passout pass:pässwörd密 -out unicode.p12`);
  expect(await listTrusted('unicode.p12', 'pässwörd密')).toEqual([fingerprintOf('ca.crt')]);
  await expect(listTrusted('unicode.p12', 'pässwört')).rejects.toThrow('does not unlock');
});

test('a trust store with a MAC but no encryption needs no password, as in Java', async () => {
  const plain = '-J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE';
  sh(`keytool ${plain} -importcert -noprompt -file ca.crt -keystore plain.p12 -storepass secret`);
  expect(String(sh('keytool -list -keystore plain.p12', '\n'))).toContain(fingerprintOf('ca.crt'));

  const profile = { tls: { caFile: tls.file('plain.p12') } };
  expect(await checkFiles(profile, { read: readCertificateFile })).toEqual({ kind: 'ready' });
  expect(await listTrusted('plain.p12')).toEqual([fingerprintOf('ca.crt')]);
});

const ADD_SECRET = '-genseckey -alias secret -keyalg AES -keysize 128';
const makeKey = (algorithm: string) => `-genkeypair -keyalg ${algorithm} -dname CN=own`;

test.each([
  ['secret.jceks', 'caFile', `${ADD_SECRET} -storetype JCEKS`, 'trust.jceks'],
  ['secret.p12', 'caFile', ADD_SECRET, 'trust.p12'],
  ["ann's ed25519.jks", 'pfxFile', `${makeKey('Ed25519')} -storetype JKS`, ''],
  ['ec.jceks', 'pfxFile', `${makeKey('EC')} -storetype JCEKS`, ''],
] as const)('the error for %s has a command that converts it', async (name, role, add, base) => {
  if (base) sh(`cp ${base} "${name}"`);
  sh(`keytool ${add} -keystore "${name}" -storepass ${PASSPHRASE} -keypass ${PASSPHRASE}`);
  const load = (file: string) => loadTlsContext({ [role]: tls.file(file), passphrase: PASSPHRASE });

  const message = await load(name).then(() => 'It opened.', messageOf);
  const [, command = ''] = /is not supported\. Convert it, .*?: (.*)/.exec(message) ?? [];
  expect(command, message).not.toBe('');

  // In a terminal, both programs prompt for the passwords.
  const option = command.startsWith('openssl') ? ' -passin stdin' : '';
  sh(command + option, `${PASSPHRASE}\n`.repeat(3));
  const { trusted } = await load(`${name}.${role === 'caFile' ? 'pem' : 'p12'}`);
  expect(trusted?.[0]?.fingerprint256).toBe(base ? fingerprintOf('ca.crt') : undefined);
});

const ITERATE = '-iter 70000';

/** Runs a command with `ITERATE`, and then raises each count in its file to 8 million. */
function forgeIterations(command: string): Buffer {
  const hex = sh(`${command} -passout pass:open`).toString('hex');
  expect(hex).toContain('0203011170');
  return Buffer.from(hex.replaceAll('0203011170', '02037fffff'), 'hex');
}

test.each([
  ['a trust store', 'caFile', `${EXPORT_CA} ${ITERATE}`],
  [
    'a trust store without a MAC',
    'caFile',
    `${EXPORT_CA} ${ITERATE} -nomac -certpbe PBE-SHA1-3DES`,
  ],
  ['a key store', 'pfxFile', `${EXPORT_CLIENT} ${ITERATE}`],
  ['the key of a key store', 'pfxFile', `${EXPORT_CLIENT} ${ITERATE} -nomac -certpbe NONE`],
  ['a PEM key', 'keyFile', `openssl pkcs8 -topk8 -in client.key -outform DER ${ITERATE}`],
] as const)('refuses a hostile iteration count in %s', async (_, role, command) => {
  const der = forgeIterations(command);
  const content = role === 'keyFile' ? Buffer.from(toPem('ENCRYPTED PRIVATE KEY', der)) : der;
  writeFileSync(tls.file('hostile'), content);
  const files = { [role]: tls.file('hostile'), certFile: tls.file('client.crt') };
  const cause = 'its encryption has too many iterations';
  expect(await checkPassphrase(content, 'open')).toEqual({ cause });
  await expect(loadTlsContext({ ...files, passphrase: 'open' })).rejects.toThrow(cause);
});

test('tries each password on a store only once', async ({ onTestFinished }) => {
  sh(`${EXPORT_CA} -passout pass:open -out once.p12`);
  const open = vi.spyOn(forge.pkcs12, 'pkcs12FromAsn1');
  onTestFinished(() => open.mockRestore());
  const caFile = tls.file('once.p12');
  for (let round = 0; round < 2; round++) {
    await checkFiles({ tls: { caFile } }, { read: readCertificateFile });
    await expect(listTrusted('once.p12', 'wrong')).rejects.toThrow('does not unlock');
    await checkPassphrase(readFileSync(caFile), 'open');
    await Promise.all([listTrusted('once.p12', 'open'), listTrusted('once.p12', 'open')]);
  }

  expect(open.mock.calls.map(([, password]) => password)).toEqual([
    'changeit',
    '',
    'wrong',
    'open',
  ]);
});
