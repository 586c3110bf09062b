import { expect, test } from '@jest/globals';
import type { OwnStatus } from './adapter.ts';
import { KeptTerm } from './kept-term.ts';

const follower = (term: number, appliedIndex: number): OwnStatus => ({
  ...{ role: 'follower', leader: 'n2', term, appliedIndex },
});

/** The terms that are told, for one answer after another. */
function told(...answers: readonly OwnStatus[]): number[] {
  const kept = new KeptTerm();
  return answers.map((answer) => kept.after(answer));
}

test('a term that a restart has undone was never told', () => {
  const candidate: OwnStatus = { role: 'candidate', leader: null, term: 52, appliedIndex: 9 };
  expect(told(follower(50, 8), follower(50, 9), candidate, follower(51, 0))).toEqual([0, 0, 0, 0]);
});

test('a term counts when entries were applied twice since', () => {
  expect(told(follower(3, 7), follower(3, 7), follower(3, 8), follower(3, 9))).toEqual([0, 0, 0, 3]);
});

test('a leader has its term on disk, and so has a node that tells nothing of its entries', () => {
  expect(told({ role: 'leader', leader: 'n1', term: 4, appliedIndex: 1 })).toEqual([4]);
  expect(told({ role: 'follower', leader: null, term: 5 })).toEqual([5]);
});

test('a term that was on disk, and is gone, shows', () => {
  expect(told({ role: 'leader', leader: 'n1', term: 4, appliedIndex: 1 }, follower(2, 1))).toEqual([4, 2]);
});
