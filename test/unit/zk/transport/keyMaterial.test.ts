import { generateKeyPairSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { checkPassphrase } from '../../../../src/zk/transport/keyMaterial';

const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
// PKCS#8 fails the same way, but takes five times as long to try.
const key = Buffer.from(
  privateKey.export({ type: 'sec1', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'open' }),
);

it('recognizes every wrong passphrase, even one that decrypts to valid padding', async () => {
  const answers = await Promise.all(
    Array.from({ length: 1_000 }, (_, at) => checkPassphrase(key, `wrong ${at}`)),
  );
  expect(answers.filter((answer) => answer !== 'wrong')).toEqual([]);
  expect(await checkPassphrase(key, 'open')).toBeUndefined();
}, 60_000);

it('does not blame the passphrase for a truncated key', async () => {
  expect(await checkPassphrase(key.subarray(0, -60), 'open')).toHaveProperty('cause');
});
