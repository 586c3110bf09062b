import { expect, test } from '@jest/globals';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { MessageTranslator } from './message-translator.ts';
import { simulate } from '../sim-run.ts';

test('each heartbeat is paired with its own response', async () => {
  const options = { seed: 3, nodes: 3, durationMs: 2_000, rate: 50, blackBox: true, captured: true };
  const { judgement } = await simulate({ ...options, schedule: [] });
  const messages = judgement.facts.messages ?? [];
  const responses = new Map(messages.flatMap((line) => ('answer' in line ? [[line.re, line]] : [])));
  const heartbeats = messages
    .filter((line) => 'call' in line)
    .filter(({ call }) => call.type === 'AppendEntries' && call.entries.length === 0);
  const waits = heartbeats.flatMap(({ id, time }) => {
    const response = responses.get(id);
    return response === undefined ? [] : [response.time - time];
  });
  expect(waits.length).toBeGreaterThan(50);
  expect(Math.max(...waits)).toBeLessThan(50e6);
  expect(judgement.properties.find(({ name }) => name === 'messages')?.outcome).toBe('passed');
});

test.each<[string, Message]>([
  ['an acknowledgement of part of a request', { kind: 'append-ack', term: 1, matched: 1 }],
  [
    'the match index of a follower that is missing entries',
    { kind: 'heartbeat-ack', term: 1, round: 1, matched: 1, missing: true },
  ],
])('captures %s', (_, acknowledgement) => {
  const capture = new MessageTranslator();
  const entries = [1, 2].map((index) => ({ index, term: 1, payload: { kind: 'no-op' as const } }));
  let id = 0;
  const deliver = (from: string, to: string, message: Message) => {
    id += 1;
    capture.see({ kind: 'sent', id, from, to, message }, id);
    capture.see({ kind: 'arrived', id, from, to, message }, id);
  };
  deliver('n1', 'n2', { kind: 'append', term: 1, previous: { index: 0, term: 0 }, entries, commit: 0 });
  deliver('n1', 'n2', { kind: 'heartbeat', term: 1, round: 1, commit: 0, sent: { index: 3, term: 1 } });
  deliver('n2', 'n1', acknowledgement);
  expect(capture.passed.at(-1)).toMatchObject({ answer: { term: 1, success: true, matchIndex: 1 } });
});

test('captures entries that no valid log can contain, without throwing', () => {
  const capture = new MessageTranslator();
  const entries = [2, 1].map((term, at) => ({ index: at + 1, term, payload: { kind: 'no-op' as const } }));
  const message = { kind: 'append', term: 2, previous: { index: 0, term: 0 }, entries, commit: 0 } as const;
  for (const kind of ['sent', 'arrived'] as const)
    capture.see({ kind, id: 1, from: 'n1', to: 'n2', message }, 1);
  expect(capture.passed).toHaveLength(1);
});
