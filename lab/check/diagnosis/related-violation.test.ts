import { expect, test } from '@jest/globals';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { Violation } from '../invariants/violation.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { findRelatedViolation } from './related-violation.ts';

const violation = (term: number, more: Partial<Violation> = {}): Violation => ({
  rule: 'answered-when-committed',
  node: 'n1',
  term,
  message: '',
  proof: [],
  ...more,
});
const facts = new RunBuilder()
  .phase(0, 'faults')
  .write('c1-1', { process: 1, from: 10, to: 20 })
  .write('c2-1', { process: 2, from: 30, to: 40 })
  .build();
const lineOf = (value: string): number =>
  facts.history.findIndex((event) => event.f === 'write' && event.type === 'invoke' && event.value === value);

test('prefers the violation by an operation in the evidence', () => {
  const both = facts.operations.map((operation) => violation(1, { operation }));
  expect(findRelatedViolation(both, [lineOf('c2-1')], facts)).toBe(both[1]);
  expect(findRelatedViolation(both, [lineOf('c1-1')], facts)).toBe(both[0]);
  expect(findRelatedViolation(both, [], facts)).toBeUndefined();
});

test('falls back to a violation proved by the entry of that operation, and then to the last one in the term of that entry', () => {
  const traceEvent: TraceEvent = {
    line: { raft: 'append', index: 4, term: 3, command: 'put x c2-1' },
    at: 1,
    timeNs: 0,
  };
  const tracedFacts = { ...facts, traces: new Map([['n1', [traceEvent]]]) };
  const votes = [violation(1), violation(3)];
  expect(findRelatedViolation(votes, [lineOf('c2-1')], tracedFacts)).toBe(votes[1]);
  const reads = [violation(2, { proof: [{ node: 'n2', event: traceEvent }] }), violation(3)];
  expect(findRelatedViolation(reads, [lineOf('c2-1')], tracedFacts)).toBe(reads[0]);
});
