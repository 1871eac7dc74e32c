import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { errorWithCode } from '../../../src/base/assert';

// Names such as `zk1.test` never resolve (RFC 6761), but some resolvers take seconds to say so.
const RESERVED = /\.(?:test|invalid|example)\.?$/i;

const { lookup } = dns;
// Setup files run again for each test file of a worker.
if (lookup.name !== 'lookUpUnreserved') {
  const lookUpUnreserved = (host: string, options: object) =>
    RESERVED.test(host)
      ? Promise.reject(errorWithCode('ENOTFOUND', `getaddrinfo ENOTFOUND ${host}`))
      : lookup(host, options);
  Object.assign(dns, { lookup: lookUpUnreserved });
  syncBuiltinESMExports();
}
