import { expect, test } from '@jest/globals';
import { stepsOfMessages, type CapturedExchange, type NodeMapping } from './steps-of-messages.ts';

/**
 * Builds one AppendEntries to n1 for each element of `counts`, with that many entries and `prevLogIndex` 20.
 * Converts these messages into steps, and returns only the `repeat` steps.
 */
function stepsAfter(counts: number[]) {
  const before = {
    type: 'AppendEntries',
    term: 1,
    prevLogIndex: 20,
    prevLogTerm: 1,
    leaderCommit: 0,
  } as const;
  const exchanges = counts.map((count, timeNs): CapturedExchange => ({
    from: 'n2',
    to: 'n1',
    timeNs,
    responses: [],
    request: { ...before, entries: Array.from({ length: count }, () => ({ term: 1, command: 'x' })) },
  }));
  const mapping: NodeMapping = {
    node: 'n1',
    peers: ['n2', 'n3'],
    nameOf: (peer) => (peer === 'n1' ? undefined : peer),
  };
  return [...stepsOfMessages(exchanges, mapping)]
    .flatMap(({ steps }) => steps)
    .filter((step) => step.do === 'repeat');
}

test('a delayed append ends as far before the end of the log as it did in the run', () => {
  expect(stepsAfter([60, 59])).toEqual([{ do: 'repeat', back: 5, count: 4 }]);
  expect(stepsAfter([60, 3])).toEqual([{ do: 'repeat', back: 5, count: 1 }]);
  expect(stepsAfter([2, 1])).toEqual([{ do: 'repeat', back: 2, count: 1 }]);
});

test('a duplicated append repeats the entries up to the end of the log', () => {
  expect(stepsAfter([60, 60])).toEqual([{ do: 'repeat', back: 5, count: 5 }]);
});

test('pre-vote responses beyond the majority are delivered late, during the election', () => {
  const voteRequestTo = (to: string, preVote: boolean, timeNs: number): CapturedExchange => ({
    from: 'n1',
    to,
    timeNs,
    request: { type: 'RequestVote', term: preVote ? 1 : 2, lastLogIndex: 0, lastLogTerm: 0, preVote },
    responses: [{ timeNs: timeNs + 1, response: { term: 1, voteGranted: true } }],
  });
  const peers = ['n2', 'n3', 'n4', 'n5'];
  const preVotes = peers.map((peer, at) => voteRequestTo(peer, true, at));
  const mapping: NodeMapping = { node: 'n1', peers, nameOf: (peer) => peer };
  const [election] = [...stepsOfMessages([...preVotes, voteRequestTo('n2', false, 10)], mapping)].flatMap(
    ({ steps }) => steps,
  );
  expect(election).toEqual({ do: 'elect', by: ['n2'], late: ['n4', 'n5'] });
});
