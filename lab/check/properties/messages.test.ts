import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { factsOf } from '../facts/facts.ts';
import { linesOf, MonitorScript } from '../invariants/messages/testing/transcript.ts';
import { messages } from './messages.ts';
import { RunBuilder } from '../testdata/run-builder.ts';

/** Messages in which n2 votes for two candidates in one term. */
const twice: readonly MessageLine[] = ['n1', 'n3'].flatMap((candidate, at): MessageLine[] => {
  const call = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
  return [
    { time: 2 * at, id: at, from: candidate, to: 'n2', call },
    { time: 2 * at + 1, re: at, answer: { term: 1, voteGranted: true } },
  ];
});

test('checks the messages of a node, unless it is a fake peer', () => {
  const { plan, history } = new RunBuilder({ nodes: ['n1', 'n2', 'n3'] })
    .status(1, 'n1', { features: ['rpc'] })
    .build();
  expect(messages(factsOf({ plan, history, messages: twice }))).toMatchObject({ outcome: 'failed' });
  const fakePeers = ['n2', 'n3'];
  expect(messages(factsOf({ plan, history, messages: twice, played: fakePeers }))).not.toMatchObject({
    outcome: 'failed',
  });
});

const gap = { time: 2e9, unheard: 'between n1 and n2: another protocol' };
const oneVote = twice.slice(0, 2);
const judged = (lines: readonly MessageLine[]) =>
  messages({ ...new RunBuilder().status(1, 'n1', { features: ['rpc'] }).build(), messages: lines });

test('a pass counts the RPCs, and lists responses that could not be compared as skipped', () => {
  expect(judged(oneVote)).toMatchObject({
    outcome: 'passed',
    examined: { calls: 1 },
    skipped: [{ name: 'messages/responses' }],
  });
});

test.each([
  ['before', [gap, ...oneVote], 'line 1'],
  ['after', [...oneVote, gap], 'line 3'],
])('a gap %s the first message is a skip that reports its position and cause', (_, lines, where) => {
  expect(judged(lines)).toMatchObject({
    cause: 'no-evidence',
    outcome: 'skipped',
    reason: expect.stringContaining(`${where}: ${gap.unheard}`),
  });
});

test('a second vote cites both responses', () => {
  expect(judged(twice).evidence).toMatchObject([{ rule: 'one-vote-a-term', events: [], messages: [1, 3] }]);
});

test('a term that a restart has lost cites the status, and the vote in that term', () => {
  const run = new RunBuilder()
    .allUp(0)
    .status(1, 'n1', { features: ['rpc'] })
    .life(10, 'n2', 'down', 1)
    .life(20, 'n2', 'up', 2)
    .status(30, 'n2', { term: 0, commitIndex: 0 }, { life: 2 })
    .build();
  const status = run.history.findLast(({ f }) => f === 'status')?.index;
  expect(messages({ ...run, messages: [...oneVote, { time: 1e8, beats: 1 }] }).evidence).toMatchObject([
    { rule: 'term-remembered', events: [status], messages: [1] },
  ]);
});

test('a violation counts on either side of a gap', () => {
  expect(judged([gap, ...twice])).toMatchObject({ outcome: 'failed' });
  expect(judged([...twice, gap])).toMatchObject({ outcome: 'failed' });
});

test('a cluster that cannot capture gives the reason and the remedy of the skip', () => {
  const captureSkipped = { reason: 'the containers cannot reach this machine', remedy: 'Use processes.' };
  const run = new RunBuilder()
    .observe(0, { f: 'setup', value: { captureSkipped } })
    .status(1, 'n1', { features: ['rpc'] });
  expect(messages(run.build())).toMatchObject({
    outcome: 'skipped',
    reason: captureSkipped.reason,
    remedy: captureSkipped.remedy,
  });
});

test('a write acknowledged half a millisecond before its commit fails only if the clocks had one origin', () => {
  const vote = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
  const entries = [{ term: 1, command: '"c1-1"' }];
  const append = {
    type: 'AppendEntries',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    entries,
  } as const;
  const lines: MessageLine[] = [
    { time: 1e6, id: 1, from: 'n1', to: 'n2', call: vote },
    { time: 2e6, re: 1, answer: { term: 1, voteGranted: true } },
    { time: 11e6, id: 2, from: 'n1', to: 'n2', call: append },
    { time: 20.5e6, re: 2, answer: { term: 1, success: true } },
  ];
  const run = new RunBuilder()
    .status(1, 'n1', { features: ['rpc'] })
    .write('c1-1', { process: 0, from: 10, to: 20 });
  expect(messages({ ...run.build(), messages: lines })).toMatchObject({
    outcome: 'passed',
    examined: { responses: 1 },
  });
  run.observe(0, { f: 'setup', value: { proxy: { name: 'built-in' } } });
  expect(messages({ ...run.build(), messages: lines })).toMatchObject({
    evidence: [
      { rule: 'answered-when-committed', events: [run.build().operations[0]?.invoke.index], messages: [2] },
    ],
  });
});

test.each([
  ['passed', ['n1', 'n2', 'n3'], 5],
  ['failed', ['n1', 'n2', 'n3'], 7],
  ['failed', ['n1', 'n3', 'n4'], 5],
  ['failed', ['n1', 'n2'], 5],
])('a commit on two of four voters at 6 ms is a %s if %j are requested at %i ms', (outcome, to, ms) => {
  const voters = ['n1', 'n2', 'n3', 'n4'];
  const run = new RunBuilder({ nodes: voters })
    .status(1, 'n1', { features: ['rpc'] })
    .change(ms + 0.5, 20, { from: voters, to, outcome: 'info' });
  const lines = linesOf(`at=0ms n1 > n3 vote-request term=1 last=0@0
    n3 > n1 granted term=1
    n1 > n2 vote-request term=1 last=0@0
    n2 > n1 granted term=1
    n1 > n2 append term=1 after=0@0 [1@1] commit=0
    n2 > n1 accepted term=1
    at=6ms n1 > n2 append term=1 after=1@1 commit=1`);
  expect(messages({ ...run.build(), messages: new MonitorScript(lines).messages })).toMatchObject({
    outcome,
  });
});

test.each([
  ['a node with the HTTP API of the lab fails', true, 'failed'],
  ['a store, whose requests may be asynchronous, passes', false, 'passed'],
])('with a successful transfer whose target starts no election, %s', (_, completesAdminRequests, outcome) => {
  const call = {
    type: 'AppendEntries',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  } satisfies Call;
  const facts = new RunBuilder({ nodes: ['n1', 'n2', 'n3'] })
    .status(1, 'n1', { features: ['rpc'] })
    .transfer(100, 'n2')
    .build();
  const lines = [...oneVote, { time: 5, id: 5, from: 'n1', to: 'n2', call }];
  expect(
    messages({ ...facts, guarantees: { ...facts.guarantees, completesAdminRequests }, messages: lines }),
  ).toMatchObject({
    outcome,
  });
});
