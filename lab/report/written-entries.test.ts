import { expect, test } from '@jest/globals';
import { readTrace } from '../history/trace.ts';
import { RunBuilder } from '../verdict/testdata/run-builder.ts';
import { writtenEntries } from './written-entries.ts';

const leader = `
{"raft":"leader","term":3}
{"raft":"append","index":8,"term":3,"command":"put x c1-1"}
{"raft":"append","index":9,"term":3,"command":"cas x c1-1 c2-1"}`;
const follower = `
{"raft":"append","index":4,"term":1,"command":"put x c3-1"}`;

test('a write is the first entry that a leader took with its value', () => {
  const { operations } = new RunBuilder()
    .write('c1-1', { process: 0, from: 1, to: 2 })
    .read('c1-1', { process: 0, from: 3, to: 4 })
    .write('c2-1', { process: 0, from: 5, to: 6 })
    .write('c3-1', { process: 0, from: 7, to: 8 })
    .build();
  const traces = new Map(Object.entries({ n1: readTrace(follower), n2: readTrace(leader) }));
  // Each number but the first is the difference to the one before it.
  expect(writtenEntries(operations, traces)).toEqual({ operation: [0, 2], index: [8, 1], term: [3, 0] });
});
