import { expect, test } from '@jest/globals';
import { RunBuilder } from '../testdata/run-builder.ts';
import { brokenRules } from './broken-rules.ts';
import { tracesOf, timed } from './testdata/traces.ts';

const first = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

const writes = () =>
  new RunBuilder()
    .write('c1-1', { process: 1, from: 3_000, to: 7_100, node: 'n2' })
    .write('c2-1', { process: 2, from: 3_000, to: 8_100, node: 'n2' });

test('a read misses nothing if an earlier write was only sent again', () => {
  // n1 has entry 3 alone, which is entry 1 again and takes no effect.
  const event = timed(
    tracesOf({
      n1: 'start 0 - 0 0 0, vote 1 n2, install 2 1 2, append 3 1 put x c1-1, commit 1 3 1, apply 3 put x c1-1',
      n2: 'start 0 - 0 0 0, vote 1 n2, leader 1, append 1 1 put x c1-1, append 2 1 put x c2-1, commit 1 2 1, apply 1 put x c1-1, apply 2 put x c2-1, append 3 1 put x c1-1, commit 1 3 1, apply 3 put x c1-1',
      n3: 'start 0 - 0 0 0, vote 1 n2, append 1 1 put x c1-1, append 2 1 put x c2-1, ack 1 2, append 3 1 put x c1-1, ack 1 3',
    }),
  );
  const { operations } = writes().read('c2-1', { process: 3, from: 8_500, to: 8_600, node: 'n2' }).build();
  expect(brokenRules(event, first, operations)).toEqual([]);
});

test('a read that misses an acknowledged write is told by the entry that it missed', () => {
  const event = timed(
    tracesOf({
      n1: 'start 0 - 0 0 0, vote 1 n2, append 1 1 put x c1-1, append 2 1 put x c2-1, ack 1 2, commit 1 2 1, apply 1 put x c1-1, apply 2 put x c2-1',
      n2: 'start 0 - 0 0 0, vote 1 n2, leader 1, append 1 1 put x c1-1, append 2 1 put x c2-1, commit 1 2 1, apply 1 put x c1-1, vote 1 n2, apply 2 put x c2-1',
      n3: 'start 0 - 0 0 0, vote 1 n2',
    }),
  );
  const { operations } = writes().read('c1-1', { process: 3, from: 8_200, to: 8_300, node: 'n2' }).build();
  expect(brokenRules(event, first, operations)).toMatchObject([
    { rule: 'reads-wait-for-applying', says: expect.stringContaining('before it had applied entry 2.') },
  ]);
});

const replicated =
  'start 0 - 0 0 0, vote 1 n2, append 1 1 put x c1-1, append 2 1 put x c2-1, ack 1 2, commit 1 2 1, apply 1 put x c1-1';
const leads =
  'start 0 - 0 0 0, vote 1 n2, leader 1, append 1 1 put x c1-1, append 2 1 put x c2-1, commit 1 2 1, apply 1 put x c1-1, apply 2 put x c2-1';

test('a follower’s read that shows its own old state came too early', () => {
  const event = timed(tracesOf({ n1: replicated, n2: leads, n3: 'start 0 - 0 0 0, vote 1 n2' }));
  const read = (value: string) =>
    writes().read(value, { process: 3, from: 8_200, to: 8_300, node: 'n1' }).build().operations;
  expect(brokenRules(event, first, read('c1-1'))).toMatchObject([
    {
      rule: 'reads-wait-for-applying',
      says: 'n1 answered a read of x when it had applied entries up to 1: it missed entry 2.',
    },
  ]);
  expect(brokenRules(event, first, read('c2-1'))).toEqual([]);
});

test.each(['c1-1', null])(
  'an answer that lacks a write in its snapshot is the snapshot’s fault: %s',
  (value) => {
    const event = timed(
      tracesOf({
        n1: 'start 0 - 0 0 0, vote 1 n2, install 2 1 2',
        n2: leads,
        n3: 'start 0 - 0 0 0, vote 1 n2',
      }),
    );
    const { operations } = writes().read(value, { process: 3, from: 8_200, to: 8_300, node: 'n1' }).build();
    expect(brokenRules(event, first, operations)).toMatchObject([
      {
        rule: 'snapshots-are-whole',
        says: 'n1 answered for x without entry 2, which is in the snapshot that it began with.',
      },
    ]);
  },
);
