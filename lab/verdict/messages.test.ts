import { expect, test } from '@jest/globals';
import type { MessageLine } from '../history/messages.ts';
import { factsOf } from './facts/facts.ts';
import { messages } from './messages.ts';
import { RunBuilder } from './testdata/run-builder.ts';

/** n2 votes for two candidates in one term. */
const twice: readonly MessageLine[] = ['n1', 'n3'].flatMap((candidate, at): MessageLine[] => {
  const call = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
  return [
    { time: 2 * at, id: at, from: candidate, to: 'n2', call },
    { time: 2 * at + 1, re: at, answer: { term: 1, voteGranted: true } },
  ];
});

test('a node is judged by its messages, unless the lab plays it', () => {
  const { plan, history } = new RunBuilder({ nodes: ['n1', 'n2', 'n3'] })
    .status(1, 'n1', { features: ['rpc'] })
    .build();
  expect(messages(factsOf({ plan, history, messages: twice }))).toMatchObject({ verdict: 'fail' });
  const played = ['n2', 'n3'];
  expect(messages(factsOf({ plan, history, messages: twice, played }))).not.toMatchObject({
    verdict: 'fail',
  });
});
