import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import {
  checkResponses,
  writesWithKnownOutcome,
  type OperatorResponse,
  type WriteResponse,
} from './check-responses.ts';
import { MessageIndex } from './message-index.ts';
import type { VoterSets } from './timeline.ts';

const voters = ['n1', 'n2', 'n3', 'n4', 'n5'];
const ms = 1e6;

/**
 * Returns the messages in which n1, the leader of term 2, replicates entry 4, which writes `value`. Each
 * follower in `acknowledgedMs` acknowledges the entry at the given time.
 */
function replicated(
  value: string,
  acknowledgedMs: Readonly<Record<string, number>>,
  committedMs = 90,
): MessageLine[] {
  const call = { type: 'AppendEntries', term: 2, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 } as const;
  const entries = [{ term: 2, command: JSON.stringify({ put: 'x', value }) }];
  const peers = voters.slice(1);
  return [
    ...peers.map((to, id) => ({ time: 10 * ms, from: 'n1', to, id, call: { ...call, entries } })),
    ...Object.entries(acknowledgedMs).map(([node, at]) => ({
      time: at * ms,
      re: peers.indexOf(node),
      answer: { term: 2, success: true },
    })),
    {
      time: committedMs * ms,
      from: 'n1',
      to: 'n2',
      id: 9,
      call: { ...call, prevLogIndex: 4, prevLogTerm: 2, entries: [], leaderCommit: 4 },
    },
  ].toSorted((a, b) => a.time - b.time);
}

function rulesOf(
  messages: readonly MessageLine[],
  response: WriteResponse | OperatorResponse,
  voterSetsBetween: (fromNs: number) => VoterSets = () => [{ voters }],
): readonly string[] {
  return checkResponses(MessageIndex.of(messages), [response], voterSetsBetween).violations.map(
    ({ rule }) => rule,
  );
}

const write: WriteResponse = { node: 'n1', value: 'c1-1', outcome: 'ok', sentNs: 5 * ms, timeNs: 50 * ms };

function rulesOfWrite(messages: readonly MessageLine[], changes: Partial<WriteResponse>): readonly string[] {
  return rulesOf(messages, { ...write, ...changes });
}

test('reports a write that is acknowledged before a majority has it', () => {
  expect(rulesOfWrite(replicated('c1-1', { n2: 20, n3: 30, n4: 70 }), {})).toEqual([]);
  expect(rulesOfWrite(replicated('c1-1', { n2: 20, n3: 60, n4: 70 }), {})).toEqual([
    'answered-when-committed',
  ]);
  // A dropped acknowledgement does not count.
  const lost = replicated('c1-1', { n2: 20, n3: 30 }).map((line) =>
    're' in line ? { ...line, lost: true as const } : line,
  );
  expect(rulesOfWrite(lost, {})).toEqual(['answered-when-committed']);
});

test('accepts a majority of a configuration that was replaced during the request', () => {
  const messages = replicated('c1-1', { n2: 20, n5: 30 });
  const withoutN5 = { voters: voters.slice(0, 4) };
  const changedMs = (atMs: number) => (fromNs: number) =>
    fromNs < atMs * ms ? [{ voters }, withoutN5] : [withoutN5];
  expect(rulesOf(messages, write, changedMs(40))).toEqual([]);
  expect(rulesOf(messages, write, changedMs(1))).toEqual(['answered-when-committed']);
});

test('reports a rejected write that is committed', () => {
  const messages = replicated('c1-1', { n2: 20, n3: 30 });
  expect(rulesOfWrite(messages, { outcome: 'fail' })).toEqual(['no-means-never']);
  expect(rulesOfWrite(messages, { outcome: 'info' })).toEqual([]);
  expect(rulesOfWrite(messages.slice(0, -1), { outcome: 'fail' })).toEqual([]);
});

test('reports nothing if the entry or some messages were not captured', () => {
  const messages = replicated('c1-1', { n2: 20 });
  expect(rulesOfWrite(messages, { value: 'c2-1' })).toEqual([]);
  expect(rulesOfWrite([...messages.slice(0, 4), { time: 20 * ms, unheard: 'another protocol' }], {})).toEqual(
    [],
  );
  // The message capture truncated the command. The value at its end reads c1-1, but could be the start of
  // c1-10.
  const cut = JSON.parse(JSON.stringify(messages).replaceAll('c1-1\\"}', 'c1-1')) as MessageLine[];
  expect(rulesOfWrite(cut, {})).toEqual([]);
});

test('ignores an entry that may be a compare-and-set which expects the value', () => {
  const messages = replicated('c1-1', { n2: 20 });
  expect(rulesOfWrite(messages, { comparedNs: 9 * ms })).toEqual([]);
  expect(rulesOfWrite(messages, { comparedNs: 11 * ms })).toEqual(['answered-when-committed']);
});

test('attributes an earlier entry to a retried write, but not to a new one', () => {
  const messages = replicated('c1-1', { n2: 20, n3: 30 });
  const again = { sentNs: 35 * ms, timeNs: 50 * ms };
  expect(rulesOfWrite(messages, { ...again, request: 'c1/1' })).toEqual([]);
  const late = { ...again, request: 'c1/1', timeNs: 25 * ms };
  expect(rulesOfWrite(messages, { ...late, sentNs: 22 * ms })).toEqual(['answered-when-committed']);
  const second = replicated('c1-1', { n2: 80 }).map((line) => ({ ...line, time: line.time + 30 * ms }));
  const both = [...messages, ...second.map((line) => shifted(line, 100))];
  expect(rulesOfWrite(both, again)).toEqual(['answered-when-committed']);
});

/** Returns a copy of the message for the next log index, with its message ID increased by `ids`. */
function shifted(line: MessageLine, ids: number): MessageLine {
  if ('re' in line) return { ...line, re: line.re + ids };
  if (!('call' in line) || line.call.type !== 'AppendEntries') return line;
  const { call, id } = line;
  return { ...line, id: id + ids, call: { ...call, prevLogIndex: call.prevLogIndex + 1 } };
}

test('reports a membership change that succeeds before it is committed', () => {
  const four = voters.slice(0, 4);
  const configuration = { voters: four, learners: [] };
  const messages = replicated('', { n2: 20, n3: 30 }).map((line): MessageLine => {
    if (!('call' in line) || line.call.type !== 'AppendEntries' || line.call.entries.length === 0)
      return line;
    return { ...line, call: { ...line.call, entries: [{ term: 2, configuration }] } };
  });
  const response = { node: 'n1', sentNs: 5 * ms, voters: four };
  expect(rulesOf(messages, { ...response, timeNs: 50 * ms })).toEqual([]);
  expect(rulesOf(messages, { ...response, timeNs: 25 * ms })).toEqual(['done-when-said']);
  // This early response is not a violation. The entry was sent before the request arrived, so an earlier
  // request may already have set the same voters.
  expect(rulesOf(messages, { ...response, sentNs: 15 * ms, timeNs: 16 * ms })).toEqual([]);
});

test('reports a leadership transfer that succeeds although its target starts no election', () => {
  const messages = replicated('c1-1', { n2: 20, n3: 30 }, 35);
  const call = { type: 'RequestVote', term: 3, lastLogIndex: 4, lastLogTerm: 2 } as const;
  const election = (from: string, atMs: number): MessageLine => ({
    time: atMs * ms,
    from,
    to: 'n1',
    id: atMs,
    call,
  });
  const response = { node: 'n1', sentNs: 40 * ms, timeNs: 50 * ms, successor: 'n2' };
  expect(rulesOf([...messages, election('n2', 45)], response)).toEqual([]);
  expect(rulesOf(messages, response)).toEqual(['done-when-said']);
  expect(rulesOf([...messages, election('n3', 45)], response)).toEqual(['done-when-said']);
  // The response may be so late that the old leader has been elected again.
  const heartbeat = {
    type: 'AppendEntries',
    term: 4,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
  } as const;
  const leadsAgain = { time: 48 * ms, from: 'n1', to: 'n3', id: 48, call: { ...heartbeat, entries: [] } };
  expect(rulesOf([...messages, election('n2', 45), leadsAgain], response)).toEqual([]);
  // The transfer target may start its election shortly after the response, provided that no other node does
  // so first.
  expect(rulesOf([...messages, election('n2', 60)], response)).toEqual([]);
  expect(rulesOf([...messages, election('n3', 55), election('n2', 60)], response)).toEqual([
    'done-when-said',
  ]);
});

test('a node knows the outcome of a write once it learns that its index is committed', () => {
  const resolved = (lines: readonly MessageLine[]) => writesWithKnownOutcome(MessageIndex.of(lines), [open]);
  const messages = replicated('c1-1', { n2: 20 });
  const open = { node: 'n1', value: 'c1-1', sentNs: 5 * ms };
  expect(resolved(messages)).toEqual([open]);
  expect(resolved(messages.slice(0, -1))).toEqual([]);
  // n2 is now the leader, and has committed a different entry at that index.
  const header = { term: 3, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 4 };
  const next: Call = { type: 'AppendEntries', ...header, entries: [{ term: 3, command: 'another' }] };
  const replaced: MessageLine[] = [
    ...messages.slice(0, -1),
    { time: 70 * ms, from: 'n2', to: 'n1', id: 10, call: next },
  ];
  expect(resolved(replaced)).toEqual([]);
  const acknowledgement = { time: 75 * ms, re: 10, answer: { term: 3, success: true } };
  expect(resolved([...replaced, acknowledgement])).toEqual([open]);
});

test('an outdated set of voters counts only for a leader that has not committed its successor', () => {
  const sets = (): VoterSets => [{ voters }, { voters: ['n1', 'n2', 'n3'], untilIndex: 3 }];
  const knowing = replicated('c1-1', { n2: 20 });
  const unaware = knowing.map((line) =>
    'call' in line ? { ...line, call: { ...line.call, leaderCommit: 2 } } : line,
  );
  expect(rulesOf(knowing, write, sets)).toEqual(['answered-when-committed']);
  expect(rulesOf(unaware, write, sets)).toEqual([]);
});
