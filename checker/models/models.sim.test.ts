import { describe, expect, test } from '@jest/globals';
import { checkOperations } from '../check.ts';
import { chance, seededDraw } from '../testing/draw.ts';
import { object, type SmallObject, smallObjects } from '../testing/small-objects.ts';
import { determinize, type NondeterministicModel } from '../nondeterministic.ts';
import type { Operation } from '../operation.ts';
import type { ListValue } from './list-append.ts';
import { multiRegister } from './multi-register.ts';
import { mutex } from './mutex.ts';
import { priorityQueue } from './priority-queue.ts';
import { queue, type QueueInput, type QueueOutput } from './queue.ts';
import { stack } from './stack.ts';

const key = 'k';

/**
 * Compares the checking algorithms with brute force. Both linearizable and illegal histories must be
 * frequent, or the comparison would prove little.
 */
function agrees(generated: SmallObject): void {
  const seen = { linearizable: 0, illegal: 0, undecided: 0 };
  for (let seed = 1; seed <= 1_000; seed++) {
    const { verdict, disagreement } = generated(seededDraw(seed), 7);
    seen[verdict]++;
    if (disagreement !== undefined) throw new Error(`seed ${seed}: ${disagreement}`);
  }
  expect(seen.linearizable).toBeGreaterThan(50);
  expect(seen.illegal).toBeGreaterThan(50);
}

describe('all engines agree with brute force on', () => {
  test.each(Object.entries(smallObjects))('%s', (_name, generated) => agrees(generated));

  test('a nondeterministic model: a register that may lag by one write', () => {
    type Input = { readonly f: 'read' } | { readonly f: 'write'; readonly value: number };
    const lazy: NondeterministicModel<{ readonly now: number; readonly next: number }, Input, number> = {
      name: 'lazy register',
      init: () => [{ now: 0, next: 0 }],
      readOnly: ({ f }) => f === 'read',
      step: (state, input, output) => {
        if (input.f === 'write') {
          return [
            { now: input.value, next: input.value },
            { now: state.next, next: input.value },
          ];
        }
        return output === undefined || output === state.now ? [state] : [];
      },
    };
    const late = object(determinize(lazy), {
      input: (draw): Input => (chance(draw, 60) ? { f: 'read' } : { f: 'write', value: draw(3) }),
      output: (draw) => draw(3),
    });
    agrees(late);
  });
});

describe('pruning with foresee', () => {
  const dequeued = (id: number, value: number, call: number): Operation<QueueInput, QueueOutput> => ({
    id,
    process: id,
    input: { f: 'dequeue', key },
    output: { value },
    call,
    return: call + 1,
    outcome: 'ok',
  });
  const enqueued = (id: number, value: number): Operation<QueueInput, QueueOutput> => ({
    ...dequeued(id, value, 0),
    input: { f: 'enqueue', key, value },
    output: {},
    return: 9,
  });

  test('shortens the search', () => {
    const values = Array.from({ length: 9 }, (_, value) => value);
    const together = values.map((value) => enqueued(value, value));
    const inOrder = [6, 3, 8, 1, 0, 7, 2, 5, 4].map((value, index) =>
      dequeued(100 + index, value, 10 + 2 * index),
    );
    const history = [...together, ...inOrder];
    const { decide: _, decideAtOnce: _look, compact: _compact, ...blind } = queue();
    // The nine elements can be enqueued in 362,880 orders, too many for a search without the model's
    // shortcuts.
    expect(checkOperations(queue(), history, { budget: { steps: 10_000 } }).verdict).toBe('linearizable');
    expect(checkOperations(blind, history, { budget: { steps: 10_000 } }).verdict).toBe('undecided');
  });

  test('does not change the operation at which a history becomes illegal', () => {
    const history = [
      { ...enqueued(1, 1), return: 1 },
      { ...enqueued(2, 2), call: 2, return: 3 },
      dequeued(3, 2, 4),
      dequeued(4, 1, 6),
    ];
    const [result] = checkOperations(queue(), history).partitions;
    expect(result).toMatchObject({ verdict: 'illegal', completing: 3 });
  });
});

describe('sequential behaviour of the models', () => {
  test('a stack returns the newest element', () => {
    const { init, step } = stack();
    const two = [1, 2].reduce(
      (state: readonly ListValue[], value) => step(state, { f: 'push', key, value }, {}) ?? [],
      init(),
    );
    expect(step(two, { f: 'pop', key }, { value: 2 })).toEqual([1]);
    expect(step(two, { f: 'pop', key }, { value: 1 })).toBeUndefined();
    expect(step([], { f: 'pop', key }, { value: null })).toEqual([]);
  });

  test('a priority queue returns the smallest element', () => {
    const { init, step } = priorityQueue();
    const three = [2, 3, 1].reduce(
      (state: readonly number[], value) => step(state, { f: 'insert', key, value }, {}) ?? [],
      init(),
    );
    expect(step(three, { f: 'extract', key }, { value: 1 })).toEqual([2, 3]);
    expect(step(three, { f: 'extract', key }, { value: 2 })).toBeUndefined();
    expect(step([], { f: 'extract', key }, { value: null })).toEqual([]);
  });

  test('a queue returns the oldest element', () => {
    const { init, step } = queue();
    const two = step(
      step(init(), { f: 'enqueue', key, value: 1 }, {}) ?? [],
      { f: 'enqueue', key, value: 2 },
      {},
    );
    expect(step(two ?? [], { f: 'dequeue', key }, { value: 1 })).toEqual([2]);
    expect(step(two ?? [], { f: 'dequeue', key }, { value: 2 })).toBeUndefined();
    expect(step([], { f: 'dequeue', key }, { value: null })).toEqual([]);
  });

  test('a mutex has one holder, and only that holder can release it', () => {
    const { init, step } = mutex();
    const held = step(init(), { f: 'acquire', key, owner: 'a' }, {});
    expect(step(held ?? false, { f: 'acquire', key, owner: 'b' }, {})).toBeUndefined();
    expect(step(held ?? false, { f: 'release', key, owner: 'b' }, {})).toBeUndefined();
    expect(step(held ?? false, { f: 'release', key, owner: 'a' }, {})).toBe(init());
  });

  test('a transaction of a multi-register sees its own writes, and all keys at one moment', () => {
    const { init, step } = multiRegister();
    const write = { f: 'txn', value: [['w', 'a', '1'], ['r', 'a', null], ['w', 'b', '1']] } as const; // prettier-ignore
    const after = step(init(), write, { value: [['w', 'a', '1'], ['r', 'a', '1'], ['w', 'b', '1']] }); // prettier-ignore
    expect(after).toEqual(new Map(Object.entries({ a: '1', b: '1' })));
    const read = { f: 'txn', value: [['r', 'a', null], ['r', 'b', null]] } as const; // prettier-ignore
    expect(step(after ?? init(), read, { value: [['r', 'a', '1'], ['r', 'b', null]] })).toBeUndefined(); // prettier-ignore
  });
});
