/** Invalid input from untyped callers must cause an error that names the problem, never a verdict. */
import { describe, expect, test } from '@jest/globals';
import { checkOperations } from './check.ts';
import type { Model } from './model.ts';
import { kv } from './models/kv.ts';
import { listAppend } from './models/list-append.ts';
import { queue } from './models/queue.ts';
import { set } from './models/set.ts';
import type { Operation } from './operation.ts';
import { timeLimit } from './time-limit.ts';
import { goldenFile } from './testing/golden.ts';

const { expectGolden, expectError } = goldenFile(import.meta.dirname, 'input');
const key = 'x';
const one = (input: unknown, output: unknown, id = 0): Operation<never, never> => ({
  id,
  process: id,
  call: id * 2,
  return: id * 2 + 1,
  outcome: 'ok',
  input: input as never,
  output: output as never,
});

describe('a malformed output', () => {
  test.each([
    ['kv', kv(), { f: 'get', key }, {}],
    ['kv', kv(), { f: 'get', key }, { value: 7 }],
    ['kv', kv(), { f: 'get', key }, undefined],
    ['list-append', listAppend(), { f: 'read', key }, { value: 'a' }],
    ['queue', queue(), { f: 'dequeue', key }, {}],
    ['set', set(), { f: 'contains', key, value: 1 }, { value: true }],
  ])('is rejected: %s', (name, model, input, output) => {
    const check = () => checkOperations(model as Model<string, never, never>, [one(input, output)]);
    expectError(check, 'bad-output', JSON.stringify(input), name);
  });
});

test.each([
  ['a boolean', () => true],
  ['a boolean and a state', (state: number) => [true, state]],
])('a step that returns %s is rejected', (_, step) => {
  const model: Model<number, string> = { name: 'counter', init: () => 0, step: step as never };
  expectError(() => checkOperations(model, [one('get', 0)]), 'TypeError', 'counter', 'true');
});

/** A counter: every operation increments it and returns the previous count. */
function count(before: number, _: unknown, output: unknown): number | undefined {
  return output === undefined || output === before ? before + 1 : undefined;
}

test('a circular value is rejected', () => {
  const circle: unknown[] = [];
  circle.push(circle);
  const model: Model<number> = { name: 'counter', init: () => 0, step: count };
  const unknown = { ...one(circle, undefined), outcome: 'info' } as const;
  // The search compares inputs only for operations with an unknown outcome, so the test uses such an
  // operation.
  expectError(() => checkOperations(model, [unknown, one('get', 1, 1)]), 'bad-input');
});

test('explanations show values that JSON cannot represent', () => {
  const model: Model<bigint, unknown, bigint> = {
    name: 'constant',
    init: () => 1n,
    step: (state, _, output) => (output === undefined || output === state ? state : undefined),
  };
  const [part] = checkOperations(model, [one({ wants: 1n }, 2n)]).partitions;
  expect(part?.violation?.explain()).toContain('{"wants":"1n"}');
});

describe('with many keys', () => {
  const model = queue() as unknown as Model<string, never, never>;
  const easy = [one({ f: 'dequeue', key: 'easy' }, { value: 'phantom' }, 1_000)];

  test('a hard key does not delay the others', () => {
    /**
     * The state records all outputs in order. Every order of the operations therefore gives a different
     * state, and the search must try them all.
     */
    const orders: Model<string, { readonly key: string }, string> = {
      name: 'orders',
      init: () => '',
      partition: (input) => input.key,
      step: (state, _, output) => (output === 'never' ? undefined : `${state}${output}`),
    };
    const hard = Array.from({ length: 12 }, (_, id) => ({
      ...one({ key: 'hard' }, id === 0 ? 'never' : `${id} `, id),
      call: 0,
      return: id === 0 ? 1_000 : 2_000,
    }));
    const history = [...hard, one({ key: 'easy' }, 'never', 1_000)];
    let polls = 0;
    // The search polls the signal about every thousand steps, so counting polls gives a deterministic time
    // limit.
    const signal = {
      get aborted() {
        return ++polls > 100;
      },
    };
    const { partitions } = checkOperations(orders, history, { signal });
    expect(partitions.map(({ verdict }) => verdict)).toEqual(['undecided', 'illegal']);
  });

  test('stopAtIllegal stops at the first illegal key', () => {
    const history = [...easy, one({ f: 'dequeue', key: 'other' }, { value: 'phantom' }, 1_001)];
    const { verdict, partitions } = checkOperations(model, history, { stopAtIllegal: true });
    expect(verdict).toBe('illegal');
    expect(partitions.map((part) => part.verdict)).toEqual(['illegal', 'undecided']);
  });

  test('a time limit stops the check', () => {
    const { verdict, reason } = checkOperations(model, easy, { signal: timeLimit(0) });
    expect(verdict).toBe('undecided');
    expectGolden(reason);
  });
});

test('a store may return an empty string for an absent key', () => {
  const history = [one({ f: 'get', key }, { value: '' })] as never;
  expect(checkOperations(kv({ absent: '' }), history).verdict).toBe('linearizable');
  expect(checkOperations(kv(), history).verdict).toBe('illegal');
});
