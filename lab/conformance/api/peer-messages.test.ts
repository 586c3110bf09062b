import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { LogEntry } from '../../formats/history/rpc.ts';
import { describePeerMessages } from './peer-messages.ts';

function append(id: number, to: string, entries: LogEntry[]): MessageLine {
  const position = { term: 1, prevLogIndex: 0, prevLogTerm: 1, leaderCommit: 0 };
  return { time: id, id, from: 'n1', to, call: { type: 'AppendEntries', ...position, entries } };
}

const refusal = (re: number): MessageLine => ({ time: re, re, answer: { term: 1, success: false } });

test('a stalled write shows the appends of the leader, and what became of them', () => {
  const noOp = [{ term: 1, command: 'null' }];
  const messages = [
    append(1, 'n2', noOp),
    refusal(1),
    append(2, 'n3', noOp),
    refusal(2),
    append(3, 'n3', []),
  ];
  expect(describePeerMessages('n1', [...messages, append(4, 'n2', noOp)])).toEqual([
    'meanwhile, n1 to n2, n3: AppendEntries term 1, after 0 (term 1), [no-op] of term 1, commit 0 → term 1, refused',
    'meanwhile, n1 to n3: AppendEntries term 1, after 0 (term 1), no entries, commit 0 → no response',
  ]);
});
