import { expect, it } from 'vitest';
import { usesProxyVariable } from '../../../../src/zk/transport/httpProxy';

const HTTPS_PROXY = 'http://proxy.example:3128';

it.each([
  ['https://api.example.com', '', true],
  ['api.example.com:6443', '', true],
  ['https://api.example.com', '*', false],
  ['https://api.example.com', 'other.com, EXAMPLE.com', false],
  ['https://api.example.com', '.example.com', false],
  ['https://api.example.com', '*.example.com', false],
  ['https://example.com', '.example.com', true],
  ['https://badexample.com', 'example.com', true],
  ['https://api.example.com:6443', 'example.com:6443', false],
  ['https://api.example.com:6443', 'example.com:443', true],
  ['https://api.example.com', 'example.com:443', false],
  ['https://10.1.2.3:6443', '10.0.0.0/8', false],
  ['https://10.1.2.3:6443', '10.1.2.3:6443', false],
  ['https://10.1.2.3', '10.2.0.0/16,.2.3,10.0.0.0/99,::/0', true],
  ['https://[fd00::1]:6443', 'fd00:0::1', false],
  ['https://[fd00::1]:6443', '[fd00::1]:6443', false],
  ['https://[fd00::1]', 'fd00::/8', false],
  ['https://localhost:6443', '', false],
  ['https://api.localhost', '', true],
  ['https://127.0.0.2', '', false],
  ['https://[::1]', '', false],
  ['http://api.example.com', '', false],
])('with HTTPS_PROXY, %s and NO_PROXY “%s” use the proxy: %s', (server, NO_PROXY, expected) => {
  expect(usesProxyVariable(server, { HTTPS_PROXY, NO_PROXY })).toBe(expected);
});

it('reads the variable of the server’s scheme, in either case', () => {
  expect(usesProxyVariable('https://api.example.com', { HTTP_PROXY: HTTPS_PROXY })).toBe(false);
  expect(usesProxyVariable('http://api.example.com', { http_proxy: HTTPS_PROXY })).toBe(true);
  expect(usesProxyVariable('https://a.test', { https_proxy: HTTPS_PROXY, no_proxy: 'test' })).toBe(
    false,
  );
});
