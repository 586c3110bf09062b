import { expect, test } from '@jest/globals';
import type { Passage } from '../diagram/moment.ts';
import { readTrace } from '../../formats/history/trace.ts';
import { smallRun } from '../report/testdata/small-run.ts';
import { smallTraces } from '../report/testdata/small-traces.ts';
import { passagesIn, stretchesBefore } from './message-arrows.ts';

const passages = passagesIn(smallTraces)(0, Infinity);

/** `n1 113 → n2 117`, in milliseconds. */
function inWords({ from, sentNs, to, endNs = 0 }: Passage): string {
  return `${from} ${sentNs / 1e6} → ${to} ${endNs / 1e6}`;
}

test('votes lead to the leader of their term, and none goes back in time', () => {
  const votes = passages.filter(({ topic }) => topic === 'election');
  // n3 was heard after n1, which won by its vote.
  expect(votes.map(inWords)).toEqual(['n2 105 → n1 112', 'n3 114 → n1 114', 'n3 415 → n2 420']);
});

test('entries lead to each follower, and their acknowledgement to when the leader committed', () => {
  const others = passages.filter(({ topic }) => topic !== 'election');
  expect(others.map((passage) => `${passage.says}: ${inWords(passage)}`)).toEqual([
    'entries up to 1: n1 113 → n2 117',
    'has entries up to 1: n2 117 → n1 121',
    'entries up to 3: n1 201 → n2 205',
    'has entries up to 3: n2 205 → n1 210',
    // The leader's own entry was heard of last: its disk was slow, or its line.
    'entries up to 4: n2 418 → n3 418',
    'has entries up to 4: n3 419 → n2 430',
    'entries up to 4: n2 421 → n1 721',
    'has entries up to 4: n1 721 → n2 721',
  ]);
});

test('entries from the disk, and the answer to a heartbeat, are no arrows', () => {
  const follower = `
    0.1 s  {"raft":"start","term":1,"vote":null,"last":1,"snapshot":0,"snapshotTerm":0}
    0.1 s  {"raft":"append","index":1,"term":1,"command":"no-op"}
    0.2 s  {"raft":"ack","term":1,"index":1}
    0.3 s  {"raft":"ack","term":1,"index":1}`;
  const traces = new Map([
    ['n1', readTrace('{"raft":"leader","term":1}')],
    ['n2', readTrace(follower)],
  ]);
  expect(passagesIn(traces)(0, Infinity).map(inWords)).toEqual(['n2 200 → n1 200']);
});

test('a stretch ends at its step, and shows the nodes in their roles', () => {
  const run = smallRun({ stale: true });
  expect(stretchesBefore([121e6], run)).toEqual([]);
  const [stretch] = stretchesBefore([121e6], { ...run, traces: smallTraces });
  expect(stretch).toMatchObject({ fromNs: 103e6, toNs: 123e6, nodes: ['n1', 'n2', 'n3'] });
  expect(stretch?.passages).toHaveLength(4);
  expect(stretch?.standings.filter(({ role }) => role === 'leader')).toMatchObject([
    { node: 'n1', term: 1, fromNs: 112e6 },
  ]);
});
