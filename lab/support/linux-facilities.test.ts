import { expect, test } from '@jest/globals';
import { whyNoLinux } from './linux-facilities.ts';

test.each([
  ['linux', '', undefined],
  ['linux', 'auto', undefined],
  ['linux', 'off', 'RAFT_LAB_LINUX is off'],
  ['darwin', '', 'this is macOS'],
  ['freebsd', 'off', 'this is freebsd'],
] as const)('on %s with RAFT_LAB_LINUX=%j, the reason is %s', (platform, setting, reason) => {
  expect(whyNoLinux(platform, setting)).toBe(reason);
});

test('an unknown setting is a usage error', () => {
  expect(() => whyNoLinux('linux', 'no')).toThrow(expect.objectContaining({ code: 'usage' }));
});
