import { expect, test } from '@jest/globals';
import { parseShare, shareOf } from './share.ts';

test('shares are disjoint, assigned round-robin, and cover every submission', () => {
  const letters = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
  const shares = ['1/3', '2/3', '3/3'].map((name) => shareOf(letters, parseShare(name)).join(''));
  expect(shares).toEqual(['adg', 'be', 'cf']);
  expect(shareOf(['a'], parseShare('2/2'))).toEqual([]);
});

test.each([
  ['9/8', /1\/8.*8\/8.*"9\/8"/],
  ['0/8', /1\/8.*8\/8.*"0\/8"/],
  ['1/0', /2\/8.*"1\/0"/],
  ['x', /2\/8.*"x"/],
  ['1/8/2', /2\/8.*"1\/8\/2"/],
])('rejects the share %s', (text, message) => expect(() => parseShare(text)).toThrow(message));
