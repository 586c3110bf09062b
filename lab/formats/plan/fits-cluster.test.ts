import { describe, expect, test } from '@jest/globals';
import { whyUnfit } from './fits-cluster.ts';
import type { Fault } from './plan.ts';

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

describe('a fault that means nothing in a cluster', () => {
  test.each<[string, Partition, number, string]>([
    ['a lone node', isolate, 1, 'a partition needs at least two nodes'],
    [
      'a ring of four',
      { ...isolate, shape: 'majorities-ring', target: 'all' },
      4,
      'majorities-ring needs at least five nodes; with 4 it is another shape or none',
    ],
    [
      'halves of a target',
      { ...isolate, shape: 'halves' },
      5,
      'halves draws its own sides; leave the target out',
    ],
    [
      'everybody isolated',
      { ...isolate, target: 'all' },
      5,
      'isolate needs a target that leaves somebody on the other side, not "all"',
    ],
    [
      'a direction without one-way',
      { ...isolate, direction: 'inbound' },
      5,
      'isolate cuts both ways; leave the direction out',
    ],
  ])('%s is refused', (_name, fault, size, reason) => {
    expect(whyUnfit(fault, size)).toBe(reason);
  });
  test.each([
    [change('add', 'n2'), 5, 'add takes the target spare'],
    [change('remove', 'spare'), 5, 'remove needs a voter as its target'],
    [change('demote', 'n2', true), 5, 'a demoted node is promoted again; leave stays out'],
    [change('remove', 'n1'), 1, 'a lone voter cannot be part of a remove'],
  ])('%j is refused', (fault, size, reason) => {
    expect(whyUnfit(fault, size)).toBe(reason);
  });
  test.each<[Partial<Message>, number, string]>([
    [{}, 1, 'one node has nobody to talk to'],
    [{ answer: true, how: 'repeat' }, 3, 'an answer cannot come twice over TCP'],
    [{ entries: true }, 3, 'RequestVote has no entries'],
  ])('a message with %j among %i is refused', (changes, size, reason) => {
    const message: Message = { kind: 'message', target: 'n1', of: 'RequestVote', how: 'lose' };
    expect(whyUnfit({ ...message, ...changes }, size)).toContain(reason);
    expect(whyUnfit(message, 3)).toBeUndefined();
  });
  test('means something in a larger one', () => {
    const bridge: Partition = { ...isolate, shape: 'bridge', target: 'all' };
    expect(whyUnfit(bridge, 3)).toContain('needs at least five nodes');
    expect(whyUnfit(bridge, 5)).toBeUndefined();
  });
});
