import { expect, test } from '@jest/globals';
import type { HeardCall } from './heard-calls.ts';
import { heardSteps, type Cast } from './steps-of-messages.ts';

/** A leader that sends n1 the entries after the 20th, one append after another. */
function stepsAfter(counts: number[]) {
  const before = {
    type: 'AppendEntries',
    term: 1,
    prevLogIndex: 20,
    prevLogTerm: 1,
    leaderCommit: 0,
  } as const;
  const exchanges = counts.map((count, atNs): HeardCall => ({
    ...{ from: 'n2', to: 'n1', atNs, isHeard: true, reply: undefined },
    call: { ...before, entries: Array.from({ length: count }, () => ({ term: 1, command: 'x' })) },
  }));
  const cast: Cast = {
    node: 'n1',
    peers: ['n2', 'n3'],
    nameOf: (peer) => (peer === 'n1' ? undefined : peer),
  };
  return [...heardSteps(exchanges, cast)]
    .flatMap(({ steps }) => steps)
    .filter((step) => step.do === 'repeat');
}

test('a long append that arrives late lacks as many of the last entries as in the run', () => {
  expect(stepsAfter([60, 59])).toEqual([{ do: 'repeat', back: 5, count: 4 }]);
  expect(stepsAfter([60, 3])).toEqual([{ do: 'repeat', back: 5, count: 1 }]);
  expect(stepsAfter([2, 1])).toEqual([{ do: 'repeat', back: 2, count: 1 }]);
});

test('an append that arrives twice repeats everything to the end', () => {
  expect(stepsAfter([60, 60])).toEqual([{ do: 'repeat', back: 5, count: 5 }]);
});

test('the answer to a pre-vote that the node no longer needs arrives in its election', () => {
  const asks = (to: string, preVote: boolean, atNs: number): HeardCall => ({
    ...{ from: 'n1', to, atNs, isHeard: true },
    call: { type: 'RequestVote', term: preVote ? 1 : 2, lastLogIndex: 0, lastLogTerm: 0, preVote },
    reply: { atNs: atNs + 1, answer: { term: 1, voteGranted: true } },
  });
  const peers = ['n2', 'n3', 'n4', 'n5'];
  const preVotes = peers.map((peer, at) => asks(peer, true, at));
  const cast: Cast = { node: 'n1', peers, nameOf: (peer) => peer };
  const [election] = [...heardSteps([...preVotes, asks('n2', false, 10)], cast)].flatMap(
    ({ steps }) => steps,
  );
  expect(election).toEqual({ do: 'elect', by: ['n2'], late: ['n4', 'n5'] });
});
