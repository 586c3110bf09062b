import { expect, test } from '@jest/globals';
import { linesOf, MonitorScript } from '../invariants/messages/testing/transcript.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { catchingUpIn } from './backlog.ts';

const nodes = ['n1', 'n2', 'n3'];
const span = { fromNs: 2e9, toNs: 4e9 };

// Each row gives the leader's last index and commit index, and a follower's last index, at the nth poll.
test.each<[string, (n: number) => number[], string | undefined]>([
  ['a leader that commits old entries', (n) => [100, n, 100], 'n1'],
  ['a follower that stores old entries', (n) => [100, 1, n], 'n2'],
  ['a leader that commits each entry at once', (n) => [n + 1, n, n], undefined],
  ['a leader that replicates, but never commits', (n) => [n, 1, n], undefined],
  ['a leader whose log only grows', (n) => [n, 1, 1], undefined],
  ['progress that ended earlier', (n) => [100, Math.min(n, 15), Math.min(n, 15)], undefined],
])('%s', (_, indexes, expected) => {
  const run = new RunBuilder().allUp(1);
  for (let n = 1; n <= 40; n += 1) {
    const [lastLogIndex, commitIndex, stored] = indexes(n);
    run.status(100 * n, 'n1', { role: 'leader', lastLogIndex, commitIndex });
    run.status(100 * n, 'n2', { lastLogIndex: stored });
  }
  expect(catchingUpIn(run.build(), nodes, span)).toBe(expected);
});

test.each([
  ['backs up', 8, 'n2'],
  ['repeats its request', 9, undefined],
])('a leader that %s after a rejection', (_, index, expected) => {
  const { messages } = new MonitorScript(
    linesOf(`n1 > n2 append term=2 after=9@1 commit=0
n2 > n1 rejected term=2
n1 > n2 append term=2 after=${index}@1 commit=0 at=3000ms
n2 > n1 rejected term=2`),
  );
  expect(catchingUpIn({ ...new RunBuilder().allUp(1).build(), messages }, nodes, span)).toBe(expected);
});
