import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { brokenPromises, owedAnswers, type ClientPromise, type OperatorPromise } from './promises.ts';

const voters = ['n1', 'n2', 'n3', 'n4', 'n5'];
const ms = 1e6;

/** n1 leads term 2, and sends entry 4 with this value; the others take it at these times. */
function replicated(
  value: string,
  takenMs: Readonly<Record<string, number>>,
  committedMs = 90,
): MessageLine[] {
  const call = { type: 'AppendEntries', term: 2, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 } as const;
  const entries = [{ term: 2, command: JSON.stringify({ put: 'x', value }) }];
  const peers = voters.slice(1);
  return [
    ...peers.map((to, id) => ({ time: 10 * ms, from: 'n1', to, id, call: { ...call, entries } })),
    ...Object.entries(takenMs).map(([node, at]) => ({
      time: at * ms,
      re: peers.indexOf(node),
      answer: { term: 2, success: true },
    })),
    {
      ...{ time: committedMs * ms, from: 'n1', to: 'n2', id: 9 },
      call: { ...call, prevLogIndex: 4, prevLogTerm: 2, entries: [], leaderCommit: 4 },
    },
  ].toSorted((one, other) => one.time - other.time);
}

function rulesBroken(messages: readonly MessageLine[], told: Partial<ClientPromise>): readonly string[] {
  const answer: ClientPromise = {
    node: 'n1',
    value: 'c1-1',
    outcome: 'ok',
    askedNs: 5 * ms,
    timeNs: 50 * ms,
    ...told,
  };
  return brokenPromises(messages, [answer], () => [{ voters }]).map(({ rule }) => rule);
}

test('a write is done when a majority has it, and not before', () => {
  expect(rulesBroken(replicated('c1-1', { n2: 20, n3: 30, n4: 70 }), {})).toEqual([]);
  expect(rulesBroken(replicated('c1-1', { n2: 20, n3: 60, n4: 70 }), {})).toEqual([
    'answered-when-committed',
  ]);
  // An answer that was lost told the leader nothing.
  const lost = replicated('c1-1', { n2: 20, n3: 30 }).map((one) =>
    're' in one ? { ...one, lost: true as const } : one,
  );
  expect(rulesBroken(lost, {})).toEqual(['answered-when-committed']);
});

test('a majority of the voters counts that were replaced before the answer', () => {
  const messages = replicated('c1-1', { n2: 20, n5: 30 });
  const told = { node: 'n1', value: 'c1-1', outcome: 'ok', askedNs: 5 * ms, timeNs: 50 * ms } as const;
  const withoutN5 = { voters: voters.slice(0, 4) };
  const changedMs = (atMs: number) => (fromNs: number) =>
    fromNs < atMs * ms ? [{ voters }, withoutN5] : [withoutN5];
  expect(brokenPromises(messages, [told], changedMs(40))).toEqual([]);
  expect(brokenPromises(messages, [told], changedMs(1))).toMatchObject([{ rule: 'answered-when-committed' }]);
});

test('a write that was refused is never committed', () => {
  const messages = replicated('c1-1', { n2: 20, n3: 30 });
  expect(rulesBroken(messages, { outcome: 'fail' })).toEqual(['no-means-never']);
  expect(rulesBroken(messages, { outcome: 'info' })).toEqual([]);
  expect(rulesBroken(messages.slice(0, -1), { outcome: 'fail' })).toEqual([]);
});

test('nothing is held against a node whose entries or messages are unknown', () => {
  const messages = replicated('c1-1', { n2: 20 });
  expect(rulesBroken(messages, { value: 'c2-1' })).toEqual([]);
  expect(rulesBroken([...messages.slice(0, 4), { time: 20 * ms, unheard: 'another protocol' }], {})).toEqual(
    [],
  );
  // The record kept the beginning of the command: its last word may be c1-10.
  const cut = JSON.parse(JSON.stringify(messages).replaceAll('c1-1\\"}', 'c1-1')) as MessageLine[];
  expect(rulesBroken(cut, {})).toEqual([]);
});

test('an entry that may only compare with the value proves nothing', () => {
  const messages = replicated('c1-1', { n2: 20 });
  expect(rulesBroken(messages, { comparedNs: 9 * ms })).toEqual([]);
  expect(rulesBroken(messages, { comparedNs: 11 * ms })).toEqual(['answered-when-committed']);
});

test('an entry from before is not that of a new write, and is that of a request that is sent again', () => {
  const messages = replicated('c1-1', { n2: 20, n3: 30 });
  const again = { askedNs: 35 * ms, timeNs: 50 * ms };
  expect(rulesBroken(messages, { ...again, request: 'c1/1' })).toEqual([]);
  const late = { ...again, request: 'c1/1', timeNs: 25 * ms };
  expect(rulesBroken(messages, { ...late, askedNs: 22 * ms })).toEqual(['answered-when-committed']);
  const second = replicated('c1-1', { n2: 80 }).map((one) => ({ ...one, time: one.time + 30 * ms }));
  const both = [...messages, ...second.map((one) => shifted(one, 100))];
  expect(rulesBroken(both, again)).toEqual(['answered-when-committed']);
});

/** The same messages about the next entry. */
function shifted(passed: MessageLine, ids: number): MessageLine {
  if ('re' in passed) return { ...passed, re: passed.re + ids };
  if (!('call' in passed) || passed.call.type !== 'AppendEntries') return passed;
  const { call, id } = passed;
  return { ...passed, id: id + ids, call: { ...call, prevLogIndex: call.prevLogIndex + 1 } };
}

test('an operator is told that the voters are others when that is committed, and not before', () => {
  const four = voters.slice(0, 4);
  const configuration = { voters: four, learners: [] };
  const messages = replicated('', { n2: 20, n3: 30 }).map((one): MessageLine => {
    if (!('call' in one) || one.call.type !== 'AppendEntries' || one.call.entries.length === 0) return one;
    return { ...one, call: { ...one.call, entries: [{ term: 2, configuration }] } };
  });
  const told = { node: 'n1', askedNs: 5 * ms, voters: four };
  expect(operatorMisled(messages, { ...told, timeNs: 50 * ms })).toEqual([]);
  expect(operatorMisled(messages, { ...told, timeNs: 25 * ms })).toEqual(['done-when-said']);
  // They were in force already: the entry was sent for somebody else.
  expect(operatorMisled(messages, { ...told, askedNs: 15 * ms, timeNs: 16 * ms })).toEqual([]);
});

test('an operator is told that another node leads when it has called an election', () => {
  const messages = replicated('c1-1', { n2: 20, n3: 30 }, 35);
  const call = { type: 'RequestVote', term: 3, lastLogIndex: 4, lastLogTerm: 2 } as const;
  const election = (from: string, atMs: number): MessageLine => ({
    ...{ time: atMs * ms, from, to: 'n1', id: atMs },
    call,
  });
  const told = { node: 'n1', askedNs: 40 * ms, timeNs: 50 * ms, successor: 'n2' };
  expect(operatorMisled([...messages, election('n2', 45)], told)).toEqual([]);
  expect(operatorMisled(messages, told)).toEqual(['done-when-said']);
  expect(operatorMisled([...messages, election('n3', 45)], told)).toEqual(['done-when-said']);
  // It comes about a moment later.
  expect(operatorMisled([...messages, election('n2', 60)], told)).toEqual([]);
  expect(operatorMisled([...messages, election('n3', 55), election('n2', 60)], told)).toEqual([
    'done-when-said',
  ]);
});

function operatorMisled(messages: readonly MessageLine[], told: OperatorPromise): readonly string[] {
  return brokenPromises(messages, [told], () => [{ voters }]).map(({ rule }) => rule);
}

test('a node owes an answer when it knows what stands in the place of a write', () => {
  const messages = replicated('c1-1', { n2: 20 });
  const open = { node: 'n1', value: 'c1-1', askedNs: 5 * ms };
  expect(owedAnswers(messages, [open])).toEqual([open]);
  expect(owedAnswers(messages.slice(0, -1), [open])).toEqual([]);
  // n2 leads now, and has committed something else there.
  const place = { term: 3, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 4 };
  const next: Call = { type: 'AppendEntries', ...place, entries: [{ term: 3, command: 'another' }] };
  const replaced: MessageLine[] = [
    ...messages.slice(0, -1),
    { time: 70 * ms, from: 'n2', to: 'n1', id: 10, call: next },
  ];
  expect(owedAnswers(replaced, [open])).toEqual([]);
  const taken = { time: 75 * ms, re: 10, answer: { term: 3, success: true } };
  expect(owedAnswers([...replaced, taken], [open])).toEqual([open]);
});
