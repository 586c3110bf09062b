import { expect, test } from '@jest/globals';
import { mentioning } from '../../testdata/evidence.ts';
import { RunBuilder } from '../../testdata/run-builder.ts';
import { checkTraces } from './check-traces.ts';
import { tracesOf, timed } from './testdata/traces.ts';

const first = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

const writes = () =>
  new RunBuilder()
    .write('c1-1', { process: 1, from: 3_000, to: 7_100, node: 'n2' })
    .write('c2-1', { process: 2, from: 3_000, to: 8_100, node: 'n2' });

test('accepts a read that ignores the retry of an earlier write', () => {
  // n1 applies only entry 3, which is a retry of entry 1 and has no effect.
  const traces = timed(
    tracesOf({
      n1: 'start 0 - 0 0 0, vote 1 n2, install 2 1 2, append 3 1 put x c1-1, commit 1 3 1, apply 3 put x c1-1',
      n2: 'start 0 - 0 0 0, vote 1 n2, leader 1, append 1 1 put x c1-1, append 2 1 put x c2-1, commit 1 2 1, apply 1 put x c1-1, apply 2 put x c2-1, append 3 1 put x c1-1, commit 1 3 1, apply 3 put x c1-1',
      n3: 'start 0 - 0 0 0, vote 1 n2, append 1 1 put x c1-1, append 2 1 put x c2-1, ack 1 2, append 3 1 put x c1-1, ack 1 3',
    }),
  );
  const { operations } = writes().read('c2-1', { process: 3, from: 8_500, to: 8_600, node: 'n2' }).build();
  expect(checkTraces(traces, first, operations)).toEqual([]);
});

test('reports a leader that serves a read before it has applied an acknowledged write', () => {
  const traces = timed(
    tracesOf({
      n1: 'start 0 - 0 0 0, vote 1 n2, append 1 1 put x c1-1, append 2 1 put x c2-1, ack 1 2, commit 1 2 1, apply 1 put x c1-1, apply 2 put x c2-1',
      n2: 'start 0 - 0 0 0, vote 1 n2, leader 1, append 1 1 put x c1-1, append 2 1 put x c2-1, commit 1 2 1, apply 1 put x c1-1, vote 1 n2, apply 2 put x c2-1',
      n3: 'start 0 - 0 0 0, vote 1 n2',
    }),
  );
  const { operations } = writes().read('c1-1', { process: 3, from: 8_200, to: 8_300, node: 'n2' }).build();
  expect(checkTraces(traces, first, operations)).toMatchObject([
    { rule: 'reads-wait-for-applying', node: 'n2', message: expect.stringMatching(mentioning('x', 2)) },
  ]);
});

const followerTrace =
  'start 0 - 0 0 0, vote 1 n2, append 1 1 put x c1-1, append 2 1 put x c2-1, ack 1 2, commit 1 2 1, apply 1 put x c1-1';
const leaderTrace =
  'start 0 - 0 0 0, vote 1 n2, leader 1, append 1 1 put x c1-1, append 2 1 put x c2-1, commit 1 2 1, apply 1 put x c1-1, apply 2 put x c2-1';

test('reports a follower that serves a read from its own stale state', () => {
  const traces = timed(tracesOf({ n1: followerTrace, n2: leaderTrace, n3: 'start 0 - 0 0 0, vote 1 n2' }));
  const read = (value: string) =>
    writes().read(value, { process: 3, from: 8_200, to: 8_300, node: 'n1' }).build().operations;
  expect(checkTraces(traces, first, read('c1-1'))).toMatchObject([
    {
      rule: 'reads-wait-for-applying',
      node: 'n1',
      message: expect.stringMatching(mentioning('x', 2)),
    },
  ]);
  expect(checkTraces(traces, first, read('c2-1'))).toEqual([]);
});

test.each(['c1-1', null])(
  'blames the snapshot if a read misses a write that the snapshot covers: %s',
  (value) => {
    const traces = timed(
      tracesOf({
        n1: 'start 0 - 0 0 0, vote 1 n2, install 2 1 2',
        n2: leaderTrace,
        n3: 'start 0 - 0 0 0, vote 1 n2',
      }),
    );
    const { operations } = writes().read(value, { process: 3, from: 8_200, to: 8_300, node: 'n1' }).build();
    expect(checkTraces(traces, first, operations)).toMatchObject([
      {
        rule: 'snapshots-are-whole',
        node: 'n1',
        message: expect.stringMatching(mentioning('x', 2)),
      },
    ]);
  },
);

test.each([
  ['', ['reads-need-round']],
  [', vote 2 -', []],
])('a stale read is a deposed leader’s only until it has entered a later term: "%s"', (later, rules) => {
  const traces = timed(
    tracesOf({
      n1: `start 0 - 0 0 0, vote 1 n1, leader 1${later}`,
      n2: 'start 0 - 0 0 0, vote 2 n2, leader 2, append 1 2 put x c1-1, append 2 2 put x c2-1, commit 2 2 2, apply 1 put x c1-1, apply 2 put x c2-1',
      n3: 'start 0 - 0 0 0, vote 1 n1, vote 2 n2, append 1 2 put x c1-1, append 2 2 put x c2-1, ack 2 2',
    }),
  );
  const { operations } = writes().read(null, { process: 3, from: 8_200, to: 8_300, node: 'n1' }).build();
  expect(checkTraces(traces, first, operations).map(({ rule }) => rule)).toEqual(rules);
});

test('concludes nothing about a key if the trace has shortened one of its writes', () => {
  const values = Array.from({ length: 20 }, (_, at) => `c1-${at + 1}`);
  const lines = values.map((value, at) => {
    const command = `put x ${value === 'c1-20' ? 'c1-2' : value}`;
    return `append ${at + 1} 1 ${command}, commit 1 ${at + 1} 1, apply ${at + 1} ${command}`;
  });
  const traces = timed(tracesOf({ n1: `start 0 - 0 0 0, vote 1 n1, leader 1, ${lines.join(', ')}` }));
  const run = new RunBuilder();
  for (const [at, value] of values.entries())
    run.write(value, { process: 1, from: 100 * at, to: 100 * at + 50, node: 'n1' });
  expect(checkTraces(traces, { voters: ['n1'], outgoing: [] }, run.build().operations)).toEqual([]);
});
