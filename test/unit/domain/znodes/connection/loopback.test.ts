import { expect, it } from 'vitest';
import {
  isLocalhost,
  isLoopbackHost,
  isOwnHost,
} from '../../../../../src/domain/znodes/connection/loopback';

const classify = (host: string): boolean[] =>
  [isLocalhost, isLoopbackHost, isOwnHost].map((is) => is(host));

it.each(['localhost', 'LocalHost', '127.0.0.1', '::1', '0:0:0:0:0:0:0:1', '::ffff:127.0.0.1'])(
  '%s is localhost',
  (host) => expect(classify(host)).toEqual([true, true, true]),
);

it.each(['127.0.1.1', '127.255.0.2', '::ffff:127.0.0.2'])(
  '%s is another loopback address',
  (host) => {
    expect(classify(host)).toEqual([false, true, true]);
  },
);

it.each(['0.0.0.0', '::', '0:0:0:0:0:0:0:0'])('%s is a wildcard address', (host) => {
  expect(classify(host)).toEqual([false, false, true]);
});

// A resolver would look up the first three, and Java reads the fourth as 177.0.0.1.
it.each([
  '127.0.0.1.example.com',
  '127.0.0.999',
  'localhost.example.com',
  '0177.0.0.1',
  '::127.0.0.1',
  '0.0.0.1',
  '10.0.0.1',
  '',
])('%j may be another machine', (host) => expect(classify(host)).toEqual([false, false, false]));
