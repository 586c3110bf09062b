import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { smallRun } from '../../results/report/testdata/small-run.ts';
import type { SourceStack } from '../../formats/recording/program-run.ts';
import { identifyFailure, type JudgedProgramRun } from './identify-failure.ts';
import { locateFailure } from './locate-failure.ts';
import { sourcesOf } from './source-lines.ts';

const staleRead = judge(smallRun({ stale: true }));
const unavailable: Judgement = { ...staleRead, exitCode: 2 };
const sources = sourcesOf([
  { path: 'raft.go', text: 'func (rf *Raft) Vote(args, reply) {\n\treply.VoteGranted = true\n}\n' },
  { path: 'apply.go', text: 'select {\ncase m := <-applyCh:\ncase rf.applyCh <- m:\n}\n' },
]);

const at = (line: number) => ({ file: 'raft.go', line });
const stack = (line: number, state = 'running'): SourceStack => ({ goroutine: 1, state, frames: [at(line)] });

function runWith(parts: Partial<JudgedProgramRun>): JudgedProgramRun {
  const { plan, history } = staleRead.facts;
  return {
    plan,
    history,
    judgement: staleRead,
    digest: '',
    virtualSeconds: 2,
    limit: undefined,
    messages: [],
    stalls: [],
    prints: [],
    sent: [],
    applied: [],
    states: [],
    steps: [],
    events: [],
    crashes: [],
    deadlocks: [],
    logs: new Map(),
    work: 0,
    blockCounts: new Uint32Array(),
    ...parts,
  };
}

function violated(rule: 'elected-by-quorum' | 'one-vote-a-term', node: string, atNs: number): Judgement {
  return { ...staleRead, cause: { rule, says: '', proof: [], deed: { node, atNs, says: '' } } };
}

/** An append from n1 to n2 at time `id`, with its response. */
function append(id: number, prevLogIndex: number, success: boolean): MessageLine[] {
  const call = { type: 'AppendEntries', term: 2, prevLogIndex, prevLogTerm: 1, leaderCommit: 0 } as const;
  return [
    { time: id, from: 'n1', to: 'n2', id, call: { ...call, entries: [] } },
    { time: id + 0.5, re: id, answer: { term: 2, success } },
  ];
}

const sent = (id: number, method: string) => ({
  id,
  method,
  node: 'n1',
  to: 'n2',
  atNs: id,
  stack: stack(id),
});
const rejected = (count: number, prevLogIndex: (id: number) => number): MessageLine[] =>
  Array.from({ length: count }, (_, id) => append(id + 1, prevLogIndex(id), false)).flat();
const lock = { node: 'n1', atNs: 5, lockedAt: at(20), waiters: [stack(30), stack(31)] };

/** Each kind of failure, with the lines to which it must lead. */
const failures: Readonly<Record<string, readonly [Partial<JudgedProgramRun>, readonly number[]]>> = {
  request: [
    {
      judgement: violated('elected-by-quorum', 'n1', 8),
      messages: [...append(7, 0, true), ...append(8, 0, true)],
      sent: [sent(7, 'AppendEntries'), sent(8, 'AppendEntries')],
    },
    [8],
  ],
  response: [
    {
      judgement: violated('one-vote-a-term', 'n2', 9),
      messages: [
        {
          time: 7,
          from: 'n1',
          to: 'n2',
          id: 7,
          call: { type: 'RequestVote', term: 4, lastLogIndex: 0, lastLogTerm: 0 },
        },
        { time: 9, re: 7, answer: { term: 4, voteGranted: true } },
      ],
      sent: [sent(7, 'Vote')],
    },
    [2],
  ],
  panic: [
    { crashes: [{ node: 'n1', atNs: 5, message: 'panic: index out of range', stack: stack(12) }] },
    [12],
  ],
  gap: [
    {
      crashes: [
        {
          node: 'n1',
          atNs: 5,
          message: 'fatal error: apply out of order: 9 after 3',
          stack: undefined,
        },
      ],
      applied: ['n1', 'n2'].map((node, nth) => ({
        node,
        atNs: 5,
        kind: 'entry',
        index: 9,
        stack: stack(40 + nth),
      })),
    },
    [40],
  ],
  'gap in a select': [
    {
      crashes: [
        { node: 'n1', atNs: 5, message: 'fatal error: apply out of order: 5 after 3', stack: undefined },
      ],
    },
    [3],
  ],
  'blocked holder': [
    { judgement: unavailable, deadlocks: [{ ...lock, holder: stack(25, 'chan send') }] },
    [20, 25],
  ],
  'exited holder': [{ judgement: unavailable, deadlocks: [{ ...lock, holder: 'exited' }] }, [20]],
  'repeated append': [
    { judgement: unavailable, messages: rejected(30, () => 6), sent: [sent(30, '')] },
    [30],
  ],
  'search for a match': [
    { judgement: unavailable, messages: rejected(30, (id) => 40 - id), sent: [sent(30, '')] },
    [],
  ],
  'append that is accepted in the end': [
    {
      judgement: unavailable,
      messages: [...rejected(30, () => 6), ...append(31, 6, true)],
      sent: [sent(30, '')],
    },
    [],
  ],
  'stale read beside a deadlock': [{ deadlocks: [{ ...lock, holder: 'exited' }] }, []],
};

function actionsOf(parts: Partial<JudgedProgramRun>) {
  const run = runWith(parts);
  const failure = identifyFailure(run);
  return failure && locateFailure(failure, run, sources);
}

test.each(Object.entries(failures))('%s leads to the right lines', (_, [parts, lines]) => {
  expect(actionsOf(parts)?.map(({ at: { line } }) => line)).toEqual(lines);
});

test('the actions match the golden file', () => {
  const lines = Object.values(failures).flatMap(
    ([parts]) => actionsOf(parts)?.map(({ did }) => `${did}\n`) ?? [],
  );
  expectGolden(lines.join(''), new URL('testdata/actions.txt', import.meta.url));
});
