import { describe, expect, test } from '@jest/globals';
import { expectGolden } from '../../../support/testing/golden.ts';
import { checkTraces } from './check-traces.ts';
import { tracesOf, timed } from './testdata/traces.ts';

const initialConfig = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

const violationsIn = (traces: Readonly<Record<string, string>>) =>
  checkTraces(tracesOf(traces), initialConfig, []);

/** Correct traces, in which n1 is elected and commits two entries. */
const correct = {
  n1: 'start 0 - 0 0 0, vote 1 n1, leader 1, append 1 1 a, append 2 1 b, commit 1 2 1, apply 1 a, apply 2 b',
  n2: 'start 0 - 0 0 0, vote 1 n1, append 1 1 a, append 2 1 b, ack 1 2, commit 1 2 1, apply 1 a, apply 2 b',
  n3: 'start 0 - 0 0 0, vote 1 -',
};
const extended = (node: keyof typeof correct, more: string) => ({
  ...correct,
  [node]: `${correct[node]}, ${more}`,
});

describe('reports no violation for', () => {
  test.each([
    ['an election and two commits', correct],
    [
      'a node that is killed and restarts',
      extended('n2', 'start 1 n1 2 0 0, append 1 1 a, append 2 1 b, commit 1 2 1, apply 1 a'),
    ],
    [
      'a follower that deletes uncommitted entries',
      {
        n1: `${correct.n1}, append 3 1 c, truncate 3, vote 2 n2, append 3 2 d, ack 2 3`,
        n2: `${correct.n2}, vote 2 n2, leader 2, append 3 2 d, commit 2 3 2`,
        n3: `${correct.n3}, vote 2 n2, append 1 1 a, append 2 1 b, append 3 2 d, ack 2 3`,
      },
    ],
    ['a defeated candidate that records the leader as its vote', extended('n3', 'vote 1 n3, vote 1 n1')],
    ['a follower that does so after the leader’s first entry', extended('n3', 'append 1 1 a, vote 1 n1')],
    [
      'a voter that lists entries which its snapshot covers',
      {
        ...correct,
        n1: `${correct.n1}, start 1 n1 2 2 1, append 1 1 a, append 2 1 b, vote 2 n2`,
        n2: `${correct.n2}, vote 2 n2`,
      },
    ],
    [
      'a voter whose pending entries reach the disk after a snapshot that covers them',
      {
        ...correct,
        n2: `${correct.n2}, vote 2 n2`,
        n3: `${correct.n3}, install 2 1 2, append 2 1 b, vote 2 n2`,
      },
    ],
    ['a snapshot that replaces the log', extended('n3', 'install 2 1 2, ack 1 2, commit 1 2 1')],
    [
      'a node that uses a snapshot before it is persisted',
      {
        n1: `${correct.n1}, append 3 1 c, append 4 1 d, commit 1 4 1`,
        n2: `${correct.n2}, commit 1 4 1, apply 4 d, install 3 1 3, append 4 1 d`,
        n3: `${correct.n3}, append 1 1 a, append 2 1 b, append 3 1 c, append 4 1 d, ack 1 4`,
      },
    ],
    [
      'a node that learns of a commit before it has persisted the entry',
      extended('n3', 'commit 1 2 1, append 1 1 a, append 2 1 b'),
    ],
  ])('%s', (_, traces) => {
    expect(violationsIn(traces)).toEqual([]);
  });
});

test('reports a second vote for the leader if the leader needed it', () => {
  const traces = { ...correct, n2: correct.n2.replace('vote 1 n1', 'vote 1 n2, vote 1 n1') };
  expect(violationsIn(traces)).toMatchObject([{ rule: 'one-vote-a-term', node: 'n2' }]);
});

const faults = [
  ['term-remembered', extended('n2', 'start 0 - 2 0 0, append 1 1 a, append 2 1 b'), 'n2'],
  ['votes-remembered', extended('n2', 'start 1 - 2 0 0, append 1 1 a, append 2 1 b'), 'n2'],
  ['log-remembered', extended('n2', 'start 1 n1 1 0 0, append 1 1 a'), 'n2'],
  ['terms-grow', extended('n2', 'vote 0 -'), 'n2'],
  ['one-vote-a-term', extended('n2', 'vote 1 n3'), 'n2'],
  [
    'votes-for-newer-logs',
    { ...extended('n3', 'vote 2 n3, leader 2'), n2: `${correct.n2}, vote 2 n3` },
    'n2',
  ],
  ['elected-by-quorum', extended('n3', 'vote 2 n3, leader 2'), 'n3'],
  ['leader-appends-only', extended('n1', 'truncate 2, append 2 1 c'), 'n1'],
  ['truncates-conflicts-only', extended('n3', 'append 1 1 a, append 2 1 b, truncate 1, append 1 1 a'), 'n3'],
  ['durable-before-said', extended('n3', 'append 1 1 a, ack 1 2'), 'n3'],
  [
    'earlier-terms-ignored',
    {
      ...extended('n3', 'append 1 1 a, append 2 1 b, vote 2 n3, leader 2, append 3 2 c'),
      n2: `${correct.n2}, vote 2 n3, append 3 2 c, truncate 3, append 3 1 d`,
    },
    'n2',
  ],
  ['log-matching', extended('n3', 'append 1 1 z'), 'n1'],
  [
    'agrees-before-appending',
    {
      ...extended('n1', 'vote 2 n1, leader 2, append 3 2 c'),
      n2: `${correct.n2}, vote 2 n1`,
      n3: 'vote 2 -, append 3 2 c',
    },
    'n3',
  ],
  ['committed-on-quorum', extended('n1', 'append 3 1 c, commit 1 3 1'), 'n1'],
  [
    'commits-own-term',
    {
      n1: 'vote 1 n1, leader 1, append 1 1 a, vote 2 -, vote 3 n1, leader 3, commit 3 1 1',
      n2: 'vote 1 n1, append 1 1 a, ack 1 1, vote 3 n1, ack 3 1',
    },
    'n1',
  ],
  ['committed-never-changes', extended('n2', 'truncate 2'), 'n2'],
  ['applied-in-order', extended('n2', 'apply 2 b'), 'n2'],
  ['applied-in-order', extended('n3', 'append 1 1 a, apply 1 a'), 'n3'],
  ['installs-news', extended('n2', 'install 1 1 2'), 'n2'],
  ['one-change-at-a-time', extended('n1', 'append 3 1 voters n1+n2, append 4 1 voters n1+n2+n3'), 'n1'],
  ['quorums-intersect', extended('n1', 'append 3 1 voters n1'), 'n1'],
] as const;

test.each(faults)('reports %s as the first cause', (rule, traces, node) => {
  const [cause] = violationsIn(traces);
  expect(cause).toMatchObject({ rule, node });
  expect(cause?.proof?.length).toBeGreaterThan(0);
});

test('words the violations as in the golden file', () => {
  const lines = faults.map(([rule, traces]) => `${rule}: ${violationsIn(traces)[0]?.message}\n`);
  expectGolden(lines.join(''), new URL('testdata/violations.txt', import.meta.url));
});

test('reports the second vote before the second leader that it causes', () => {
  const rules = violationsIn({
    n1: 'vote 1 n1, leader 1',
    n2: 'vote 1 n1, vote 1 n3',
    n3: 'vote 1 n3, leader 1',
  }).map(({ rule }) => rule);
  expect(rules).toEqual(['one-vote-a-term', 'one-leader-a-term']);
});

test('reports a cause before its consequence, even if the trace with the consequence is read first', () => {
  const rules = violationsIn({
    n1: `${correct.n1}, vote 2 -, truncate 1, append 1 2 z`,
    n2: `${correct.n2}, vote 2 n3`,
    n3: 'vote 1 -, vote 2 n3, leader 2, append 1 2 z',
  }).map(({ rule }) => rule);
  expect(rules).toEqual(['votes-for-newer-logs', 'leader-completeness', 'committed-never-changes']);
});

test('blames a lost vote, not the leader, if a voter restarted during the election', () => {
  const traces = timed(
    tracesOf({
      n1: 'start 0 - 0 0 0',
      n2: 'start 0 - 0 0 0, vote 1 n2, leader 1',
      n3: 'start 0 - 0 0 0, vote 0 -, start 0 - 0 0 0',
    }),
  );
  expect(checkTraces(traces, initialConfig, [])).toMatchObject([
    {
      rule: 'durable-before-said',
      node: 'n2',
      message: expect.stringContaining('n3'),
    },
  ]);
});

test.each([
  [true, ['committed-on-quorum']],
  [false, []],
])('with commitsOnMajority %s, a commit on two of four voters violates %j', (commitsOnMajority, rules) => {
  const traces = tracesOf({ ...correct, n3: 'start 0 - 0 0 0, vote 1 n1', n4: 'start 0 - 0 0 0' });
  const four = { voters: ['n1', 'n2', 'n3', 'n4'], outgoing: [] };
  expect(checkTraces(traces, four, [], { commitsOnMajority }).map(({ rule }) => rule)).toEqual(rules);
});
