/** Input that no type has checked gets an error that names it, and never a verdict. */
import { describe, expect, test } from '@jest/globals';
import { checkOperations } from './check.ts';
import type { Model } from './model.ts';
import { kv } from './models/kv.ts';
import { listAppend } from './models/list-append.ts';
import { queue } from './models/queue.ts';
import { set } from './models/set.ts';
import type { Operation } from './operation.ts';
import { timeLimit } from './time-limit.ts';

const key = 'x';
const one = (input: unknown, output: unknown, id = 0): Operation<never, never> => ({
  ...{ id, process: id, call: id * 2, return: id * 2 + 1, outcome: 'ok' },
  ...{ input: input as never, output: output as never },
});

describe('an output that is no answer', () => {
  test.each([
    ['kv', kv(), { f: 'get', key }, {}],
    ['kv', kv(), { f: 'get', key }, { value: 7 }],
    ['kv', kv(), { f: 'get', key }, undefined],
    ['list-append', listAppend(), { f: 'read', key }, { value: 'a' }],
    ['queue', queue(), { f: 'dequeue', key }, {}],
    ['set', set(), { f: 'contains', key, value: 1 }, { value: true }],
  ])('is refused: %s', (name, model, input, output) => {
    expect(() => checkOperations(model as Model<string, never, never>, [one(input, output)])).toThrow(
      expect.objectContaining({
        code: 'bad-output',
        message: expect.stringContaining(
          `no answer to ${JSON.stringify(input)} in the model ${name}`,
        ) as unknown,
      }),
    );
  });
});

test.each([
  ['whether it was right', () => true],
  ['both', (state: number) => [true, state]],
])('a step that gives %s is refused', (_, step) => {
  const model: Model<number, string> = { name: 'counter', init: () => 0, step: step as never };
  expect(() => checkOperations(model, [one('get', 0)])).toThrow(/counter gave .*expected the state/);
});

/** Every operation counts one up; an answer tells the count before. */
function count(before: number, _: unknown, output: unknown): number | undefined {
  return output === undefined || output === before ? before + 1 : undefined;
}

test('a value that contains itself is refused', () => {
  const circle: unknown[] = [];
  circle.push(circle);
  const model: Model<number> = { name: 'counter', init: () => 0, step: count };
  const unknown = { ...one(circle, undefined), outcome: 'info' } as const;
  // Only operations of unknown outcome are compared: any may stand for an equal one.
  expect(() => checkOperations(model, [unknown, one('get', 1, 1)])).toThrow(/contains itself/);
});

test('values that JSON does not know are explained', () => {
  const model: Model<bigint, unknown, bigint> = {
    name: 'constant',
    init: () => 1n,
    step: (state, _, output) => (output === undefined || output === state ? state : undefined),
  };
  const [part] = checkOperations(model, [one({ wants: 1n }, 2n)]).partitions;
  expect(part?.violation?.explain()).toContain('{"wants":"1n"}');
});

describe('of many keys', () => {
  const model = queue() as unknown as Model<string, never, never>;
  const easy = [one({ f: 'dequeue', key: 'easy' }, { value: 'phantom' }, 1_000)];

  test('a hard one does not keep the others waiting', () => {
    /** The order of all that happened: no two are alike, and all are tried. */
    const orders: Model<string, { readonly key: string }, string> = {
      name: 'orders',
      init: () => '',
      partition: (input) => input.key,
      step: (state, _, output) => (output === 'never' ? undefined : `${state}${output}`),
    };
    const hard = Array.from({ length: 12 }, (_, id) => ({
      ...one({ key: 'hard' }, id === 0 ? 'never' : `${id} `, id),
      ...{ call: 0, return: id === 0 ? 1_000 : 2_000 },
    }));
    const history = [...hard, one({ key: 'easy' }, 'never', 1_000)];
    let looks = 0;
    // Asked every thousand steps, as a clock would be.
    const signal = {
      get aborted() {
        return ++looks > 100;
      },
    };
    const { partitions } = checkOperations(orders, history, { signal });
    expect(partitions.map(({ verdict }) => verdict)).toEqual(['undecided', 'illegal']);
  });

  test('the first that is illegal may end the check', () => {
    const history = [...easy, one({ f: 'dequeue', key: 'other' }, { value: 'phantom' }, 1_001)];
    const { verdict, partitions } = checkOperations(model, history, { stopAtIllegal: true });
    expect(verdict).toBe('illegal');
    expect(partitions.map((part) => part.verdict)).toEqual(['illegal', 'undecided']);
  });

  test('a time limit ends it', () => {
    const { verdict, reason } = checkOperations(model, easy, { signal: timeLimit(0) });
    expect(verdict).toBe('undecided');
    expect(reason).toMatch(/more time would decide it/);
  });
});

test('a store may answer an empty string for an absent key', () => {
  const history = [one({ f: 'get', key }, { value: '' })] as never;
  expect(checkOperations(kv({ absent: '' }), history).verdict).toBe('linearizable');
  expect(checkOperations(kv(), history).verdict).toBe('illegal');
});
