import { expect, test } from '@jest/globals';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { Breach } from '../invariants/breach.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { breachOfEvidence } from './breach-of-evidence.ts';

const breach = (term: number, more: Partial<Breach> = {}): Breach => ({
  ...{ rule: 'answered-when-committed', node: 'n1', term, says: 'Any words will do.', proof: [], ...more },
});
const facts = new RunBuilder()
  .phase(0, 'faults')
  .write('c1-1', { process: 1, from: 10, to: 20 })
  .write('c2-1', { process: 2, from: 30, to: 40 })
  .build();
const lineOf = (value: string): number =>
  facts.history.findIndex((event) => event.f === 'write' && event.type === 'invoke' && event.value === value);

test('of breaches of one rule, the one by an answer of the evidence', () => {
  const both = facts.operations.map((operation) => breach(1, { operation }));
  expect(breachOfEvidence(both, [lineOf('c2-1')], facts)).toBe(both[1]);
  expect(breachOfEvidence(both, [lineOf('c1-1')], facts)).toBe(both[0]);
  expect(breachOfEvidence(both, [], facts)).toBeUndefined();
});

test('else one that is proved by its entry, and else the last one in the term in which it became one', () => {
  const traceEvent: TraceEvent = {
    line: { raft: 'append', index: 4, term: 3, command: 'put x c2-1' },
    at: 1,
    timeNs: 0,
  };
  const tracedFacts = { ...facts, traces: new Map([['n1', [traceEvent]]]) };
  const votes = [breach(1), breach(3)];
  expect(breachOfEvidence(votes, [lineOf('c2-1')], tracedFacts)).toBe(votes[1]);
  const reads = [breach(2, { proof: [{ node: 'n2', event: traceEvent }] }), breach(3)];
  expect(breachOfEvidence(reads, [lineOf('c2-1')], tracedFacts)).toBe(reads[0]);
});
