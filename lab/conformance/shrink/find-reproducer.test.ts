import { expect, test } from '@jest/globals';
import type { HeardCall } from './heard-calls.ts';
import { candidatesOf } from './find-reproducer.ts';
import type { FailedRun } from './failed-run.ts';

const voters = ['n1', 'n2', 'n3'];

test('the last steps of a leader come with its election', () => {
  const elected = [voteFor('n1', 'n2', 1), voteFor('n1', 'n3', 1)];
  const later = Array.from({ length: 20 }, (_, at) => voteFor(at % 2 === 0 ? 'n2' : 'n3', 'n1', 2 + at));
  const [first] = candidatesOf(runOf([...elected, ...later]));
  expect(first?.steps.slice(0, 3)).toEqual([
    { do: 'elect', by: ['n2', 'n3'] },
    { do: 'write', key: 'x' },
    { do: 'ask', peer: 'n3' },
  ]);
});

test('a read that missed a write by a moment misses it for sure in the steps', () => {
  const read = { f: 'read', key: 'x4', outcome: 'ok', startNs: 5, invoke: { index: 0, node: 'n1' } };
  const run = runOf([voteFor('n2', 'n1', 1)]);
  const failed = { ...run, proof: new Set([0]), facts: { ...run.facts, operations: [read] } } as unknown;
  const [first] = candidatesOf(failed as FailedRun);
  expect(first?.steps).toEqual([
    { do: 'ask', peer: 'n2' },
    { do: 'connect', to: [] },
    { do: 'append', writes: 2, peers: 'all' },
    { do: 'read', key: 'x' },
  ]);
});

test('a change of members is also tried without its second half', () => {
  const configurations = [
    { voters: ['n1', 'n2'], learners: [], joint: { outgoing: voters } },
    { voters: ['n1', 'n2'], learners: [], joint: null },
  ];
  const changes = configurations.map((configuration, at): HeardCall => ({
    ...{ from: 'n2', to: 'n1', atNs: at, isHeard: true, reply: undefined },
    call: {
      ...{ type: 'AppendEntries', term: 1, prevLogIndex: at, prevLogTerm: 1, leaderCommit: 0 },
      entries: [{ term: 1, configuration }],
    },
  }));
  const tried = [...candidatesOf(runOf(changes))].map(({ steps }) =>
    steps.flatMap((step) => (step.do === 'members' ? [step.half ?? false] : [])),
  );
  expect(tried).toContainEqual([true, false]);
  expect(tried).toContainEqual([true]);
});

function runOf(exchanges: readonly HeardCall[]): FailedRun {
  return {
    facts: { plan: { voters }, history: [], operations: [], features: new Set(['membership', 'joint']) },
    exchanges,
    ...{ untilNs: Infinity, proof: new Set(), suspects: ['n1'] },
  } as unknown as FailedRun;
}

function voteFor(from: string, to: string, term: number): HeardCall {
  const reply = { atNs: term, answer: { term, voteGranted: true } };
  const call = { type: 'RequestVote', term, lastLogIndex: 0, lastLogTerm: 0 } as const;
  return { from, to, atNs: term, isHeard: true, reply, call };
}
