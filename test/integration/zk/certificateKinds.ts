import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../../tools/cache.mjs';
import { PASSPHRASE } from '../tlsFiles';

const LOCALHOST = 'subjectAltName=DNS:localhost';
const NO_CA = 'basicConstraints=critical,CA:FALSE';
const CA = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign'];
const SERVER = [LOCALHOST, NO_CA, 'keyUsage=critical,digitalSignature,keyEncipherment'];

interface Kind {
  /** Without one, the certificate is self-signed. */
  readonly issuer?: string;
  readonly extensions: readonly string[];
  readonly commonName?: string;
  readonly key?: string;
}

/** The certificates that OpenSSL makes. Each comes after its issuer. */
const KINDS: Record<string, Kind> = {
  root: { extensions: CA },
  intermediate: { issuer: 'root', extensions: CA },
  leaf: { issuer: 'intermediate', extensions: SERVER, commonName: 'localhost' },
  sibling: { issuer: 'intermediate', extensions: SERVER, commonName: 'localhost' },
  client: { issuer: 'intermediate', extensions: [NO_CA] },
  'self-signed': { extensions: SERVER, commonName: 'localhost' },
  twin: { extensions: SERVER, commonName: 'localhost' },
  'child-of-leaf': { issuer: 'leaf', extensions: SERVER },
  'child-of-keytool': { issuer: 'keytool', extensions: SERVER },
  'child-of-version-1': { issuer: 'version-1', extensions: SERVER },
  'wrong-name': {
    issuer: 'root',
    extensions: ['subjectAltName=DNS:zk.example'],
    commonName: 'localhost',
  },
  'common-name': { issuer: 'root', extensions: [NO_CA], commonName: 'localhost' },
  'client-only': { issuer: 'root', extensions: [...SERVER, 'extendedKeyUsage=clientAuth'] },
  'ec-address': {
    issuer: 'root',
    extensions: ['subjectAltName=IP:127.0.0.1'],
    key: 'ec -pkeyopt ec_paramgen_curve:P-256',
  },
};

/**
 * Returns a folder with many kinds of certificates. `NAME.pem` is one certificate, and `NAME.p12`
 * has its key and its whole chain.
 */
export async function ensureCertificateKinds(): Promise<string> {
  const recipe = await readFile(import.meta.filename, 'utf8');
  return cached('certificate-kinds', recipe, 'a collection of certificates', make);
}

async function make(cwd: string): Promise<void> {
  const run = (program: string, words: string[]) =>
    promisify(execFile)(program, words.join(' ').split(' '), { cwd });
  const openssl = (...words: string[]) => run('openssl', words);
  const keytool = (...words: string[]) => run('keytool', [...words, `-storepass ${PASSPHRASE}`]);
  const read = (name: string) => readFile(join(cwd, `${name}.pem`), 'utf8');
  const chainOf = async (name: string | undefined): Promise<string> =>
    name === undefined ? '' : (await read(name)) + (await chainOf(KINDS[name]?.issuer));
  const pack = async (name: string, chain: string): Promise<void> => {
    await writeFile(join(cwd, 'chain'), chain);
    await openssl(
      `pkcs12 -export -in chain -inkey ${name}.key -out ${name}.p12 -passout pass:${PASSPHRASE}`,
    );
  };

  await keytool('-genkeypair -keyalg RSA -dname CN=localhost -validity 3650 -keystore keytool.p12');
  await openssl(`pkcs12 -in keytool.p12 -passin pass:${PASSPHRASE} -nokeys -out keytool.pem`);
  await openssl(`pkcs12 -in keytool.p12 -passin pass:${PASSPHRASE} -nodes -out keytool.key`);

  // OpenSSL 3.2 added an option for version 1, which until then was the default without extensions.
  const oldRoot = 'req -newkey rsa:2048 -nodes -keyout version-1.key -subj /CN=version-1';
  await openssl(oldRoot, `-x509v1 -config ${devNull} -days 3650 -out version-1.pem`).catch(
    async () => {
      await openssl(oldRoot, '-out csr');
      await openssl('x509 -req -in csr -signkey version-1.key -days 3650 -out version-1.pem');
    },
  );

  for (const [name, kind] of Object.entries(KINDS)) {
    const { issuer, extensions, commonName = name, key = 'rsa:2048' } = kind;
    await writeFile(join(cwd, 'extensions'), extensions.join('\n'));
    await openssl(
      `req -newkey ${key} -nodes -keyout ${name}.key -out ${name}.csr -subj /CN=${commonName}`,
    );
    await openssl(
      `x509 -req -in ${name}.csr -days 3650 -extfile extensions -out ${name}.pem`,
      issuer ? `-CA ${issuer}.pem -CAkey ${issuer}.key -CAcreateserial` : `-signkey ${name}.key`,
    );
    await pack(name, await chainOf(name));
  }

  // Only recent versions of OpenSSL can backdate a certificate.
  await openssl('req -newkey rsa:2048 -nodes -keyout expired.key -out csr -subj /CN=localhost');
  await keytool(
    '-gencert -keystore root.p12 -alias 1 -startdate -2d -validity 1',
    '-infile csr -rfc -outfile expired.pem',
  );
  await pack('expired', await read('expired'));
  await keytool(
    '-gencert -keystore root.p12 -alias 1 -startdate -2d -validity 1',
    '-ext bc:c=ca:true -infile root.csr -rfc -outfile old-root.pem',
  );
  await writeFile(join(cwd, 'renewed.pem'), (await read('root')) + (await read('old-root')));

  await keytool('-importcert -noprompt -file intermediate.pem -keystore trust.jks -storetype JKS');
  await keytool('-genkeypair -keyalg EC -dname CN=mixed -keystore mixed.p12');
  await keytool('-importcert -noprompt -alias root -file root.pem -keystore mixed.p12');
  await keytool('-genkeypair -keyalg RSA -dname CN=localhost -validity 3650 -keystore other.p12');
  await keytool('-exportcert -rfc -keystore other.p12 -file other.pem');
  await writeFile(join(cwd, 'keytools.pem'), (await read('other')) + (await read('keytool')));
  await writeFile(join(cwd, 'reversed.pem'), (await read('keytool')) + (await read('other')));
  await writeFile(join(cwd, 'twins.pem'), (await read('twin')) + (await read('self-signed')));
  await writeFile(join(cwd, 'siblings.pem'), (await read('sibling')) + (await read('leaf')));
}
