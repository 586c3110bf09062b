import { expect, test } from '@jest/globals';
import type { Entry } from './entry.ts';
import { Log } from './log.ts';

/** Returns a log whose entries have these terms, starting at index 1. */
function logOf(terms: readonly number[]): Log {
  const entries = terms.map((term, at): Entry => ({ index: at + 1, term, payload: { kind: 'no-op' } }));
  return new Log({ index: 0, term: 0 }, entries);
}

test('agreesAtMost finds the common prefix of the logs in its doc comment', () => {
  const leader = logOf([1, 1, 1, 4, 4, 5, 5, 6, 6, 6]);
  const follower = logOf([1, 1, 1, 4, 4, 4, 4]);
  expect(follower.agreesAtMost({ index: 10, term: 6 })).toBe(7);
  expect(leader.agreesAtMost({ index: 7, term: 4 })).toBe(5);
  expect(follower.termAt(5)).toBe(leader.termAt(5));
});
