import { describe, expect, test } from '@jest/globals';
import { brokenRules } from './broken-rules.ts';
import { tracesOf, timed } from './testdata/traces.ts';

const first = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

const broken = (event: Readonly<Record<string, string>>) => brokenRules(tracesOf(event), first, []);

/** n1 is elected, and two entries are committed. */
const right = {
  n1: 'start 0 - 0 0 0, vote 1 n1, leader 1, append 1 1 a, append 2 1 b, commit 1 2 1, apply 1 a, apply 2 b',
  n2: 'start 0 - 0 0 0, vote 1 n1, append 1 1 a, append 2 1 b, ack 1 2, commit 1 2 1, apply 1 a, apply 2 b',
  n3: 'start 0 - 0 0 0, vote 1 -',
};
const then = (node: keyof typeof right, more: string) => ({ ...right, [node]: `${right[node]}, ${more}` });

describe('no rule is broken', () => {
  test.each([
    ['if all goes well', right],
    [
      'by a node that is killed and goes on',
      then('n2', 'start 1 n1 2 0 0, append 1 1 a, append 2 1 b, commit 1 2 1, apply 1 a'),
    ],
    [
      'by a follower that gives up entries which were never committed',
      {
        n1: `${right.n1}, append 3 1 c, truncate 3, vote 2 n2, append 3 2 d, ack 2 3`,
        n2: `${right.n2}, vote 2 n2, leader 2, append 3 2 d, commit 2 3 2`,
        n3: `${right.n3}, vote 2 n2, append 1 1 a, append 2 1 b, append 3 2 d, ack 2 3`,
      },
    ],
    ['by a snapshot that takes the place of the log', then('n3', 'install 2 1 2, ack 1 2, commit 1 2 1')],
    [
      'by a node that uses a snapshot before its disk has it',
      {
        n1: `${right.n1}, append 3 1 c, append 4 1 d, commit 1 4 1`,
        n2: `${right.n2}, commit 1 4 1, apply 4 d, install 3 1 3, append 4 1 d`,
        n3: `${right.n3}, append 1 1 a, append 2 1 b, append 3 1 c, append 4 1 d, ack 1 4`,
      },
    ],
    [
      'by a node that hears of a commitment before its disk has the entry',
      then('n3', 'commit 1 2 1, append 1 1 a, append 2 1 b'),
    ],
  ])('%s', (_, event) => {
    expect(broken(event)).toEqual([]);
  });
});

describe('the first cause is named:', () => {
  test.each([
    [
      'term-remembered',
      then('n2', 'start 0 - 2 0 0, append 1 1 a, append 2 1 b'),
      'n2 was in term 1, and found term 0 after a restart.',
    ],
    [
      'votes-remembered',
      then('n2', 'start 1 - 2 0 0, append 1 1 a, append 2 1 b'),
      'n2 had voted for n1 in term 1, and found no vote after a restart.',
    ],
    [
      'log-remembered',
      then('n2', 'start 1 n1 1 0 0, append 1 1 a'),
      'n2 had entry 2 of term 1 on disk, and found a log that ended with entry 1 after a restart.',
    ],
    ['terms-grow', then('n2', 'vote 0 -'), 'n2 went back from term 1 to term 0.'],
    ['one-vote-a-term', then('n2', 'vote 1 n3'), 'n2 voted for n1 in term 1, and then for n3.'],
    [
      'votes-for-newer-logs',
      { ...then('n3', 'vote 2 n3, leader 2'), n2: `${right.n2}, vote 2 n3` },
      'n2 voted for n3 in term 2: its own log ended with entry 2 of term 1, that of n3 with no entry.',
    ],
    [
      'elected-by-quorum',
      then('n3', 'vote 2 n3, leader 2'),
      'n3 led term 2 with no votes but those of n3; the voters were n1, n2, n3.',
    ],
    [
      'leader-appends-only',
      then('n1', 'truncate 2, append 2 1 c'),
      'n1 led term 1, and deleted entries from 2 on.',
    ],
    [
      'truncates-conflicts-only',
      then('n3', 'append 1 1 a, append 2 1 b, truncate 1, append 1 1 a'),
      'n3 deleted entry 1 of term 1, and took the same again in term 1.',
    ],
    [
      'durable-before-said',
      then('n3', 'append 1 1 a, ack 1 2'),
      'n3 acknowledged entry 2 when its log ended with entry 1 of term 1.',
    ],
    [
      'earlier-terms-ignored',
      {
        ...then('n3', 'append 1 1 a, append 2 1 b, vote 2 n3, leader 2, append 3 2 c'),
        n2: `${right.n2}, vote 2 n3, append 3 2 c, truncate 3, append 3 1 d`,
      },
      'n2 deleted entries in term 2 for entry 3 of term 1, where n3, which led that term, has one of term 2.',
    ],
    ['log-matching', then('n3', 'append 1 1 z'), 'n1 and n3 have different commands in entry 1 of term 1.'],
    [
      'agrees-before-appending',
      {
        ...then('n1', 'vote 2 n1, leader 2, append 3 2 c'),
        n2: `${right.n2}, vote 2 n1`,
        n3: 'vote 2 -, append 3 2 c',
      },
      'n3 appended entry 3 to a log that ended with no entry.',
    ],
    [
      'committed-on-quorum',
      then('n1', 'append 3 1 c, commit 1 3 1'),
      'n1 committed entry 3 of term 1, which only n1 had in that term; the voters were n1, n2, n3.',
    ],
    [
      'commits-own-term',
      {
        n1: 'vote 1 n1, leader 1, append 1 1 a, vote 2 -, vote 3 n1, leader 3, commit 3 1 1',
        n2: 'vote 1 n1, append 1 1 a, ack 1 1, vote 3 n1, ack 3 1',
      },
      'n1 committed entry 1 of term 1 as the leader of term 3, before any entry of that term.',
    ],
    [
      'committed-never-changes',
      then('n2', 'truncate 2'),
      'n2 deleted entry 2, although everything up to 2 was committed.',
    ],
    ['applied-in-order', then('n2', 'apply 2 b'), 'n2 applied entry 2, and then 2 again.'],
    [
      'applied-in-order',
      then('n3', 'append 1 1 a, apply 1 a'),
      'n3 applied entry 1 when entries up to 0 were committed.',
    ],
    [
      'installs-news',
      then('n2', 'install 1 1 2'),
      'n2 had applied everything up to 2, and went back to a snapshot of 1.',
    ],
    [
      'one-change-at-a-time',
      then('n1', 'append 3 1 voters n1+n2, append 4 1 voters n1+n2+n3'),
      'n1 appended configuration 4 when configuration 3 was not committed.',
    ],
    [
      'quorums-intersect',
      then('n1', 'append 3 1 voters n1'),
      'n1 went from the voters n1, n2, n3 to n1 at once.',
    ],
  ] as const)('%s', (rule, event, says) => {
    const [cause] = broken(event);
    expect(cause).toMatchObject({ rule, says });
    expect(cause?.proof.length).toBeGreaterThan(0);
  });
});

test('two leaders of one term come of a second vote', () => {
  const rules = broken({
    n1: 'vote 1 n1, leader 1',
    n2: 'vote 1 n1, vote 1 n3',
    n3: 'vote 1 n3, leader 1',
  }).map(({ rule }) => rule);
  expect(rules).toEqual(['one-vote-a-term', 'one-leader-a-term']);
});

test('a cause comes before its consequence, also if that shows on another node first', () => {
  const rules = broken({
    n1: `${right.n1}, vote 2 -, truncate 1, append 1 2 z`,
    n2: `${right.n2}, vote 2 n3`,
    n3: 'vote 1 -, vote 2 n3, leader 2, append 1 2 z',
  }).map(({ rule }) => rule);
  expect(rules).toEqual(['votes-for-newer-logs', 'leader-completeness', 'committed-never-changes']);
});

test('a majority may have voted if one of them ended, and forgot its vote', () => {
  const event = timed(
    tracesOf({
      n1: 'start 0 - 0 0 0',
      n2: 'start 0 - 0 0 0, vote 1 n2, leader 1',
      n3: 'start 0 - 0 0 0, vote 0 -, start 0 - 0 0 0',
    }),
  );
  expect(brokenRules(event, first, [])).toMatchObject([
    {
      rule: 'durable-before-said',
      says: 'n2 led term 1 with a vote that was on no disk: of those who may have given it, n3 found none after a restart.',
    },
  ]);
});
