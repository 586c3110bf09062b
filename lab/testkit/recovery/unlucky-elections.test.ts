import { expect, test } from '@jest/globals';
import type { Status } from '../../formats/history/history.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { hadUnluckyElections } from './unlucky-elections.ts';

// In five seconds, n1 always campaigns. Each row gives the term and the role of n2 at the nth of 50 polls.
test.each<[string, (n: number) => number, (n: number) => Status['role'], boolean]>([
  ['ten elections without n2', (n) => n / 5, () => 'follower', true],
  ['ten elections, of which n2 wins the last', (n) => n / 5, (n) => (n === 50 ? 'leader' : 'follower'), true],
  ['25 elections without n2', (n) => n / 2, () => 'follower', false],
  ['elections that n2 loses too', (n) => n / 5, (n) => (n === 20 ? 'candidate' : 'follower'), false],
  ['elections that depose a leader', (n) => n / 5, (n) => (n === 20 ? 'leader' : 'follower'), false],
  ['elections that stop', (n) => Math.min(n, 5), () => 'follower', false],
])('%s', (_, termAt, roleAt, expected) => {
  const run = new RunBuilder().allUp(1);
  for (let n = 1; n <= 50; n += 1) {
    const term = 1 + Math.floor(termAt(n));
    run.status(100 * n, 'n1', { role: 'candidate', term }).status(100 * n, 'n2', { role: roleAt(n), term });
  }
  expect(hadUnluckyElections(run.build(), ['n1', 'n2'], { fromNs: 0, toNs: 5e9 })).toBe(expected);
});
