import { expect, test } from '@jest/globals';
import { SyntheticTerms } from './synthetic-terms.ts';

/** @param reports each is a node and the leader that it names */
function termsOf(...reports: string[]) {
  const terms = new SyntheticTerms();
  return reports.map((report) => terms.termOf(report.slice(0, 2), report.slice(3)));
}

test('a partitioned leader keeps its term', () => {
  expect(termsOf('n1 n1', 'n2 n1', 'n2 n2', 'n1 n1', 'n1 n2')).toEqual([1, 1, 2, 1, 2]);
});

test('nodes that name the same leader agree on its term, also after one of them has named a former leader', () => {
  expect(termsOf('n2 n2', 'n3 n3', 'n1 n3', 'n1 n2', 'n1 n3', 'n2 n3', 'n3 n3').slice(-3)).toEqual([4, 4, 4]);
});
