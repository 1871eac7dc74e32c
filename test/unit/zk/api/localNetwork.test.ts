import { afterEach, expect, it, vi } from 'vitest';
import { describeFailure } from '../../../../src/zk/api/failureText';
import { classifyFailure } from '../../../../src/zk/transport/classifyFailure';

afterEach(() => void vi.restoreAllMocks());

it.each([
  ['darwin', 'EHOSTUNREACH', true],
  ['darwin', 'ETIMEDOUT', false],
  ['linux', 'EHOSTUNREACH', false],
] as const)(
  'mentions the Local Network permission on %s for %s: %s',
  (platform, code, expected) => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    // For a host with several addresses, Node's error has a code but no message.
    const error = Object.assign(new AggregateError([]), { code });
    const { advice } = describeFailure(classifyFailure('zk:2181', error));
    expect(advice).toContain('your VPN');
    expect(advice.includes('Privacy & Security > Local Network')).toBe(expected);
  },
);
