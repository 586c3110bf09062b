import { expect, test } from '@jest/globals';
import { quorumsIntersect, type VoterConfig } from './quorums.ts';

test.each<[one: string, other: string, intersect: boolean]>([
  // Adding or removing one voter is safe (thesis §4.1). Changing two at once is not.
  ['a b c', 'a b c d', true],
  ['a b c d', 'a b c', true],
  ['a b c', 'a b d', false],
  ['a b c', 'a b c d e', false],
  ['a b', 'a b', true],
  // Any change through a joint configuration is safe (Raft §6).
  ['a b c', 'c d e + a b c', true],
  ['c d e + a b c', 'c d e', true],
  ['a', 'b', false],
  ['f + a e', 'a b f + c', true],
])('quorums of %s and %s intersect: %s', (one, other, intersect) => {
  const configOf = (text: string): VoterConfig => {
    const [voters = [], outgoing = []] = text.split(' + ').map((half) => half.split(' '));
    return { voters, outgoing };
  };
  expect(quorumsIntersect(configOf(one), configOf(other))).toBe(intersect);
});
