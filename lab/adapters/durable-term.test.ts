import { expect, test } from '@jest/globals';
import type { AdapterStatus } from './adapter.ts';
import { DurableTerm } from './durable-term.ts';

const follower = (term: number, appliedIndex: number): AdapterStatus => ({
  role: 'follower',
  leader: 'n2',
  term,
  appliedIndex,
});

/** Feeds the statuses to one `DurableTerm` in order, and returns the term that it reports after each. */
function reportedTerms(...responses: readonly AdapterStatus[]): number[] {
  const durableTerm = new DurableTerm();
  return responses.map((response) => durableTerm.after(response));
}

test('never reports a term that was lost in a restart', () => {
  const candidate: AdapterStatus = { role: 'candidate', leader: null, term: 52, appliedIndex: 9 };
  expect(reportedTerms(follower(50, 8), follower(50, 9), candidate, follower(51, 0))).toEqual([0, 0, 0, 0]);
});

test('reports a term once the applied index has advanced twice in it', () => {
  expect(reportedTerms(follower(3, 7), follower(3, 7), follower(3, 8), follower(3, 9))).toEqual([0, 0, 0, 3]);
});

test('reports the term at once for a leader, and never for a follower without an applied index', () => {
  expect(reportedTerms({ role: 'leader', leader: 'n1', term: 4, appliedIndex: 1 })).toEqual([4]);
  expect(reportedTerms({ role: 'follower', leader: null, term: 5 })).toEqual([0]);
});

test('reports the decrease if a node loses a durable term', () => {
  expect(reportedTerms({ role: 'leader', leader: 'n1', term: 4, appliedIndex: 1 }, follower(2, 1))).toEqual([
    4, 2,
  ]);
});
