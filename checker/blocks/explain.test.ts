import { describe, expect, test } from '@jest/globals';
import { checkOperations } from '../check.ts';
import { casRegister, type CasRegisterInput, type RegisterOutput } from '../models/register.ts';
import type { Operation } from '../operation.ts';
import { goldenFile } from '../testing/golden.ts';

type Op = Operation<CasRegisterInput<string | null>, RegisterOutput<string | null>>;
type Times = readonly [call: number, end: number];

const { expectGolden } = goldenFile(import.meta.dirname, 'explain');
const model = casRegister({ initial: null });
const key = 'x';
const futureRead = 'read from the future';
const doubleSwap = 'two swaps from one value';
const operation = (
  process: number,
  [call, end]: Times,
  input: Op['input'],
  output: Op['output'],
  outcome: Op['outcome'] = 'ok',
): Op => ({ id: call, process, input, output, call, return: end, outcome });
const write = (process: number, times: Times, value: string, outcome: Op['outcome'] = 'ok') =>
  operation(process, times, { f: 'write', key, value }, outcome === 'ok' ? {} : undefined, outcome);
const read = (process: number, times: Times, value: string | null) =>
  operation(process, times, { f: 'read', key }, { value });
const swap = (process: number, times: Times, from: string, to: string) =>
  operation(process, times, { f: 'cas', key, from, to }, { swapped: true });

/** Returns the violation of an illegal history, and compares its explanation with the golden file. */
function explained(...operations: Op[]) {
  const [result] = checkOperations(model, operations).partitions;
  expect(result).toMatchObject({ verdict: 'illegal', engine: 'blocks' });
  const violation = result?.violation;
  expectGolden(violation?.explain());
  return { anomaly: violation?.anomaly, core: violation?.core, bounding: violation?.bounding };
}

describe('each anomaly has a name, a core and an explanation', () => {
  test('stale read: the newer value was also read', () => {
    const history = [
      write(1, [0, 1], 'a'),
      write(2, [2, 3], 'b'),
      read(3, [4, 5], 'a'),
      read(1, [6, 7], 'b'),
      read(1, [8, 9], 'b'),
    ];
    expect(explained(...history)).toEqual({
      anomaly: 'stale read',
      core: [0, 2, 4],
      bounding: [0, 2, 4],
    });
  });

  test('stale read: a single response does not prove that the update was lost', () => {
    expect(explained(write(1, [0, 1], 'a'), write(2, [2, 3], 'b'), read(3, [4, 5], 'a'))).toEqual({
      anomaly: 'stale read',
      core: [0, 2, 4],
      bounding: [0, 2, 4],
    });
  });

  describe('lost update: an acknowledged write that is never observed', () => {
    const history = [
      write(1, [0, 1], 'a'),
      write(2, [2, 3], 'b'),
      read(3, [4, 5], 'a'),
      read(4, [6, 7], 'a'),
    ];

    test('is reported if a second read must have observed it', () => {
      expect(explained(...history)).toEqual({
        anomaly: 'lost update',
        core: [0, 2, 4],
        bounding: [0, 2, 4],
      });
    });

    test('is not reported if another write may have replaced the value', () => {
      expect(explained(...history, write(5, [6.5, Infinity], 'c', 'info'))).toMatchObject({
        anomaly: 'stale read',
      });
    });
  });

  test('lost update: a compare-and-set on a value that had been replaced', () => {
    const history = [
      write(1, [0, 1], 'a'),
      write(2, [2, 3], 'b'),
      swap(3, [4, 5], 'a', 'c'),
      read(2, [6, 7], 'b'),
    ];
    expect(explained(...history)).toEqual({
      anomaly: 'lost update',
      core: [0, 2, 4],
      bounding: [0, 2, 4],
    });
  });

  test('new then old: two reads in the wrong order during a concurrent write', () => {
    const history = [
      write(1, [0, 1], 'a'),
      write(2, [2, 9], 'b'),
      read(3, [3, 4], 'b'),
      read(4, [5, 6], 'a'),
    ];
    expect(explained(...history)).toEqual({
      anomaly: 'new then old',
      core: [0, 2, 3, 5],
      bounding: [0, 3, 5],
    });
  });

  test('new then old: the initial value reappears', () => {
    const history = [write(2, [2, 9], 'b'), read(3, [3, 4], 'b'), read(4, [5, 6], null)];
    expect(explained(...history)).toEqual({
      anomaly: 'new then old',
      core: [2, 3, 5],
      bounding: [3, 5],
    });
  });

  test('new then old: observed by unmatched compare-and-sets', () => {
    const found = (process: number, times: Times, value: string | null) =>
      operation(process, times, { f: 'cas', key, from: 'q', to: 'z' }, { swapped: false, value });
    expect(explained(write(2, [2, 9], 'b'), found(3, [3, 4], 'b'), found(4, [5, 6], null)).anomaly).toBe(
      'new then old',
    );
  });

  test('stale read: the latest of many newer values is shown', () => {
    const next = (value: number) => swap(1, [value * 2, value * 2 + 1], `${value - 1}`, `${value}`);
    const chain = Array.from({ length: 98 }, (_, index) => next(index + 1));
    expect(explained(write(1, [0, 1], '0'), ...chain, read(3, [200, 201], '0'))).toEqual({
      anomaly: 'stale read',
      core: [0, 196, 200],
      bounding: [196, 200],
    });
  });

  test('aborted read: the value of a failed write', () => {
    expect(explained(write(1, [0, 1], 'a', 'fail'), read(3, [4, 5], 'a'))).toEqual({
      anomaly: 'aborted read',
      core: [0, 4],
      bounding: [],
    });
  });

  describe('aborted read: the value of a compare-and-set that returned "not swapped"', () => {
    const denied = (saw: string | null) =>
      operation(1, [0, 1], { f: 'cas', key, from: null, to: 'a' }, { swapped: false, value: saw });

    test('observed by another operation', () => {
      expect(explained(write(2, [-2, -1], 'b'), denied('b'), read(3, [4, 5], 'a'))).toEqual({
        anomaly: 'aborted read',
        core: [0, 4],
        bounding: [],
      });
    });

    test('observed by its own retry', () => {
      expect(explained(denied('a'))).toEqual({
        anomaly: 'aborted read',
        core: [0],
        bounding: [],
      });
    });
  });

  test('phantom: a value that was never written', () => {
    expect(explained(write(1, [0, 1], 'a'), read(3, [4, 5], 'z'))).toEqual({
      anomaly: 'phantom',
      core: [4],
      bounding: [],
    });
  });

  test('read from the future', () => {
    expect(explained(read(3, [0, 1], 'a'), write(1, [2, 3], 'a'))).toEqual({
      anomaly: futureRead,
      core: [0, 2],
      bounding: [0, 2],
    });
  });

  test('two swaps from one value', () => {
    const history = [write(1, [0, 1], 'a'), swap(2, [2, 5], 'a', 'b'), swap(3, [3, 4], 'a', 'c')];
    expect(explained(...history)).toEqual({
      anomaly: doubleSwap,
      core: [2, 3],
      bounding: [],
    });
  });

  test('circular swaps', () => {
    expect(explained(swap(1, [0, 3], 'a', 'b'), swap(2, [1, 2], 'b', 'a'))).toEqual({
      anomaly: 'circular swaps',
      core: [0, 1],
      bounding: [],
    });
  });

  test('a compare-and-set that contradicts its own response', () => {
    const refused = operation(
      1,
      [2, 3],
      { f: 'cas', key, from: 'a', to: 'b' },
      { swapped: false, value: 'a' },
    );
    expect(explained(write(1, [0, 1], 'a'), refused)).toEqual({
      anomaly: 'contradicting answer',
      core: [2],
      bounding: [],
    });
  });
});

test('the caller can supply the names of clients and times', () => {
  const operations = [write(1, [0, 1], 'a'), read(3, [4, 5], 'z')];
  const [result] = checkOperations(model, operations).partitions;
  const wording = { who: (id: number) => `client ${id} on n2`, ended: () => '1.5 s' };
  const explanation = result?.violation?.explain(wording);
  expect(explanation).toMatch(/^Client 4 on n2.*1\.5 s/);
  expectGolden(explanation);
});

test('a violation that also involves the initial value is classified as new then old', () => {
  const history = [
    write(1, [1, Infinity], 'a', 'info'),
    write(2, [2, 3], 'b'),
    read(3, [5, 11], null),
    read(4, [6, 8], 'a'),
    read(5, [9, 10], 'b'),
  ];
  expect(explained(...history)).toMatchObject({ anomaly: 'new then old' });
});

describe('unknown outcomes', () => {
  test('a pending write may take effect late, and its value must then persist', () => {
    const late = write(1, [0, Infinity], 'a', 'info');
    expect(checkOperations(model, [late, write(2, [1, 2], 'b'), read(3, [4, 5], 'a')]).verdict).toBe(
      'linearizable',
    );
    expect(explained(late, write(2, [1, 2], 'b'), read(3, [4, 5], 'a'), read(3, [6, 7], 'b'))).toMatchObject({
      anomaly: 'new then old',
    });
  });

  test.each([
    [0, 1],
    [1, 0],
  ])('either of two pending writers may have written a value (%i, %i)', (swapCall, writeCall) => {
    const input = { f: 'cas', key, from: 'nowhere', to: 'a' } as const;
    const unknown = operation(1, [swapCall, Infinity], input, undefined, 'info');
    const seen = read(3, [2, 3], 'a');
    const either = [unknown, write(2, [writeCall, Infinity], 'a', 'info'), seen];
    expect(checkOperations(model, either).verdict).toBe('linearizable');
    expect(explained(unknown, seen)).toMatchObject({ anomaly: 'phantom', core: [swapCall, 2] });
  });

  test('the last of several overwritten blocks is shown', () => {
    const history = [
      write(1, [0, 1], 'a'),
      write(2, [2, 3], 'unseen'),
      write(2, [4, 5], 'seen'),
      read(2, [6, 7], 'seen'),
      write(2, [8, 9], 'unseen too'),
      read(3, [10, 11], 'a'),
    ];
    expect(explained(...history)).toMatchObject({ anomaly: 'stale read', core: [0, 8, 10] });
  });
});

test.each(['a\nb', ' a', 'a\0'])('an explanation quotes the value %j', (value) => {
  const result = checkOperations(model, [write(1, [0, 1], value), read(2, [2, 3], null)]);
  expect(result.partitions[0]?.violation?.explain()).toContain(JSON.stringify(value));
});
