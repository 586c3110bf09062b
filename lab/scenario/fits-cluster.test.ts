import { describe, expect, test } from '@jest/globals';
import type { Fault } from './fault.ts';
import { whyUnfit } from './fits-cluster.ts';
import { expectGolden } from '../support/testing/golden.ts';

type Partition = Extract<Fault, { kind: 'partition' }>;
type Message = Extract<Fault, { kind: 'message' }>;
type Change = Extract<Fault, { kind: 'membership' }>;

const isolate: Partition = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'close' };

const change = (what: Change['change'], target: string, stays?: true): Change => ({
  kind: 'membership',
  change: what,
  target,
  ...(stays === undefined ? {} : { stays }),
});

const message: Message = { kind: 'message', target: 'n1', of: 'RequestVote', how: 'lose' };
const bridge: Partition = { ...isolate, shape: 'bridge', target: 'all' };

/** Each row has a name, a fault, a cluster size, and a value or field that the error message must mention. */
const unfit: readonly [string, Fault, number, string][] = [
  ['a partition of one node', isolate, 1, 'partition'],
  ['a ring of four nodes', { ...isolate, shape: 'majorities-ring', target: 'all' }, 4, '4'],
  ['a bridge of three nodes', bridge, 3, '3'],
  ['halves with a target', { ...isolate, shape: 'halves' }, 5, 'target'],
  ['isolating all nodes', { ...isolate, target: 'all' }, 5, '"all"'],
  ['a direction without one-way', { ...isolate, direction: 'inbound' }, 5, 'direction'],
  ['adding a voter', change('add', 'n2'), 5, 'spare'],
  ['removing a spare', change('remove', 'spare'), 5, 'target'],
  ['a permanent demotion', change('demote', 'n2', true), 5, 'stays'],
  ['removing the only voter', change('remove', 'n1'), 1, 'remove'],
  ['a message fault with one node', message, 1, 'node'],
  ['a repeated response', { ...message, answer: true, how: 'repeat' }, 3, 'TCP'],
  ['a vote request with entries', { ...message, entries: true }, 3, 'entries'],
];

describe('a fault that does not fit the cluster', () => {
  test.each(unfit)('is rejected: %s', (_name, fault, size, mentioned) => {
    expect(whyUnfit(fault, size)).toContain(mentioned);
  });

  test('is rejected with a specific reason', () => {
    const reasons = unfit.map(([name, fault, size]) => `${name}: ${whyUnfit(fault, size)}\n`);
    expectGolden(reasons.join(''), new URL('testdata/unfit-faults.txt', import.meta.url));
  });

  test('is accepted in a larger cluster', () => {
    expect(whyUnfit(message, 3)).toBeUndefined();
    expect(whyUnfit(bridge, 5)).toBeUndefined();
  });
});
