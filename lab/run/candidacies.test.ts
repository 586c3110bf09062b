import { expect, test } from '@jest/globals';
import type { Status } from '../formats/history/history.ts';
import { Candidacies } from './candidacies.ts';

test.each([
  ['n1 candidate 2, n2 candidate 2', 1],
  ['n1 leader 2, n3 follower 2, n2 candidate 2, n2 candidate 2', 2],
  ['n1 candidate 2, n1 leader 2, n2 follower 2', -Infinity],
  ['n1 candidate 2, n2 candidate 3', -Infinity],
  // n2 only asks for pre-votes.
  ['n1 leader 2, n2 follower 2, n2 candidate 2', -Infinity],
])('of the statuses %j, number %d shows a second candidate', (statuses, expected) => {
  const candidacies = new Candidacies();
  for (const [at, status] of statuses.split(', ').entries()) {
    const [node = '', role, term] = status.split(' ');
    candidacies.see(node, { role: role as Status['role'], term: Number(term) }, at);
  }
  expect(candidacies.contestedNs).toBe(expected);
});
