import { expect, test } from '@jest/globals';
import type { Transmission } from '../diagram/moment.ts';
import { readTrace } from '../../formats/history/trace.ts';
import { smallRun } from '../../results/report/testdata/small-run.ts';
import { smallTraces } from '../../results/report/testdata/small-traces.ts';
import { transmissionsIn, windowsBefore } from './message-arrows.ts';

const transmissions = transmissionsIn(smallTraces)(0, Infinity);

/** Formats an arrow as `n1 113 → n2 117`, with times in milliseconds. */
function formatArrow({ from, sentNs, to, endNs = 0 }: Transmission): string {
  return `${from} ${sentNs / 1e6} → ${to} ${endNs / 1e6}`;
}

test('a vote points to the leader of its term, and never backwards in time', () => {
  const votes = transmissions.filter(({ topic }) => topic === 'election');
  // n3's vote was timestamped (114 ms) after n1 had reported its election (112 ms), so that arrow has no
  // duration.
  expect(votes.map(formatArrow)).toEqual(['n2 105 → n1 112', 'n3 114 → n1 114', 'n3 415 → n2 420']);
});

test('entries point to each follower, and acknowledgements point to the leader’s commit', () => {
  const others = transmissions.filter(({ topic }) => topic !== 'election');
  // Each label is reduced to its digits, which are the last log index in the message.
  expect(
    others.map((transmission) => `${transmission.says.replaceAll(/\D/g, '')}: ${formatArrow(transmission)}`),
  ).toEqual([
    '1: n1 113 → n2 117',
    '1: n2 117 → n1 121',
    '3: n1 201 → n2 205',
    '3: n2 205 → n1 210',
    // The leader n2 traced its append of entry 4 later than the follower n3 did, because its disk or its
    // output was slow. The arrow therefore has no duration.
    '4: n2 418 → n3 418',
    '4: n3 419 → n2 430',
    '4: n2 421 → n1 721',
    '4: n1 721 → n2 721',
  ]);
});

test('entries recovered from disk and heartbeat responses produce no arrows', () => {
  const follower = `
    0.1 s  {"raft":"start","term":1,"vote":null,"last":1,"snapshot":0,"snapshotTerm":0}
    0.1 s  {"raft":"append","index":1,"term":1,"command":"no-op"}
    0.2 s  {"raft":"ack","term":1,"index":1}
    0.3 s  {"raft":"ack","term":1,"index":1}`;
  const traces = new Map([
    ['n1', readTrace('{"raft":"leader","term":1}')],
    ['n2', readTrace(follower)],
  ]);
  expect(transmissionsIn(traces)(0, Infinity).map(formatArrow)).toEqual(['n2 200 → n1 200']);
});

test('a time window ends at its step, and contains the roles of the nodes', () => {
  const run = smallRun({ stale: true });
  expect(windowsBefore([121e6], run)).toEqual([]);
  const [timeWindow] = windowsBefore([121e6], { ...run, traces: smallTraces });
  expect(timeWindow).toMatchObject({ fromNs: 103e6, toNs: 123e6, nodes: ['n1', 'n2', 'n3'] });
  expect(timeWindow?.transmissions).toHaveLength(4);
  expect(timeWindow?.roleSpans.filter(({ role }) => role === 'leader')).toMatchObject([
    { node: 'n1', term: 1, fromNs: 112e6 },
  ]);
});
