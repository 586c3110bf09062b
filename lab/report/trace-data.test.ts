import { expect, test } from '@jest/globals';
import { traceData, type PackedTrace } from './trace-data.ts';
import { pageModule } from './testdata/page-module.ts';
import { smallTraces } from './testdata/small-traces.ts';

type Entry = Readonly<Record<'first' | 'last' | 'term', number>>;
type Arrow = Readonly<Record<'from' | 'fromUs' | 'to' | 'toUs', number>> & { readonly kind: string } & Entry;

interface Log {
  readonly runs: readonly Entry[];
  readonly last: number;
  readonly commit: number;
  readonly snapshot: number;
  readonly term: number;
  readonly vote: number;
}

type Trace = Readonly<Record<string, readonly object[]>>;

type ArrowsIn = (traces: readonly Trace[]) => readonly Arrow[];
const { unpackedTrace } = await pageModule<{ unpackedTrace: (packed: PackedTrace) => Trace }>('rows');
const { votesIn, deliveriesIn } = await pageModule<Record<'votesIn' | 'deliveriesIn', ArrowsIn>>('arrows');
const { logAt } = await pageModule<{ logAt: (trace: Trace | undefined, us: number) => Log | undefined }>(
  'node-at',
);

const nodes = ['n1', 'n2', 'n3'];
const traces = traceData(nodes, smallTraces).map(unpackedTrace);

/** `n1 113 → n2 117`, in milliseconds. */
function inWords({ from, fromUs, to, toUs }: Arrow): string {
  return `${nodes[from]} ${fromUs / 1_000} → ${nodes[to]} ${toUs / 1_000}`;
}

test('entries that came together are one row, and every column holds differences', () => {
  expect(traceData(nodes, smallTraces)[1]?.ends).toEqual({
    ms: [117, 88, 216, 789, 0, 0],
    last: [1, 2, 1, -2, 1, 1],
    term: [1, 0, 1, -2, 1, 1],
    isNew: [1, 0, 0, -1, 0, 0],
  });
});

test('votes lead to the leader of their term, and none goes back in time', () => {
  // n3 was heard after n1, which won by its vote.
  expect(votesIn(traces).map(inWords)).toEqual(['n2 105 → n1 112', 'n3 114 → n1 114', 'n3 415 → n2 420']);
});

test('entries lead to each follower, and their acknowledgement to when the leader committed', () => {
  const told = deliveriesIn(traces).map(
    (arrow) => `${arrow.kind} ${arrow.first}-${arrow.last}: ${inWords(arrow)}`,
  );
  expect(told).toEqual([
    'entries 4-4: n2 421 → n1 721',
    'ack 4-4: n1 721 → n2 721',
    'entries 1-1: n1 113 → n2 117',
    'ack 1-1: n2 117 → n1 121',
    'entries 2-3: n1 201 → n2 205',
    'ack 2-3: n2 205 → n1 210',
    // The leader's own entry was heard of last: its disk was slow, or its line.
    'entries 4-4: n2 418 → n3 418',
    'ack 4-4: n3 419 → n2 430',
  ]);
});

test('a log is as it was at any moment', () => {
  const [n1, n2, n3] = traces;
  expect(logAt(n1, 39_000)).toBeUndefined();
  expect(logAt(n1, 500_000)).toEqual({
    runs: [{ first: 1, last: 4, term: 1 }],
    last: 4,
    commit: 3,
    snapshot: 0,
    term: 1,
    vote: 0,
  });
  expect(logAt(n1, 721_000)?.runs).toEqual([
    { first: 1, last: 3, term: 1 },
    { first: 4, last: 4, term: 2 },
  ]);
  expect(logAt(n3, 300_000)).toMatchObject({ last: 3, commit: 3, snapshot: 3, vote: 0 });
  // After a restart it has the log from its disk, and learns the commit index again.
  expect(logAt(n2, 1_000_000)).toMatchObject({ last: 4, commit: 4, snapshot: 0 });
  expect(logAt(n2, 1_300_000)).toMatchObject({ last: 4, commit: 2, snapshot: 2, vote: 1 });
});
