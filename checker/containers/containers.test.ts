/**
 * Tests queue and stack histories that are too long for brute force. Each "linearizable" verdict is confirmed
 * by verifying the linearization that comes with it.
 */
import { describe, expect, test } from '@jest/globals';
import { verifyOrder } from '../certificate.ts';
import { checkOperations } from '../check.ts';
import { simulateObject } from '../testing/clients.ts';
import { chance, seededDraw } from '../testing/draw.ts';
import type { Model, ModelState } from '../model.ts';
import {
  priorityQueue,
  type PriorityQueueInput,
  type PriorityQueueOutput,
} from '../models/priority-queue.ts';
import { queue, type QueueInput, type QueueOutput } from '../models/queue.ts';
import { stack, type StackInput, type StackOutput } from '../models/stack.ts';
import type { Operation } from '../operation.ts';
import { fromSmallest } from './decide-priority-queue.ts';

const key = 'k';

interface Clients {
  readonly operations: number;
  readonly infoPercent?: number;
  /** Number of distinct element values. By default every element is unique. */
  readonly values?: number;
}

function queueHistory(seed: number, { values, ...options }: Clients): Operation<QueueInput, QueueOutput>[] {
  const draw = seededDraw(seed);
  const held: number[] = [];
  let fresh = 0;
  return simulateObject<QueueInput, QueueOutput>(draw, { ...options, clients: 4 }, {
    next: () => {
      if (chance(draw, 45)) return { f: 'enqueue', key, value: values === undefined ? ++fresh : draw(values) };
      return { f: values !== undefined && chance(draw, 20) ? 'peek' : 'dequeue', key };
    },
    apply: (input) => {
      if (input.f === 'enqueue') held.push(Number(input.value));
      return input.f === 'enqueue' ? {} : { value: (input.f === 'peek' ? held[0] : held.shift()) ?? null };
    },
  }); // prettier-ignore
}

function priorityHistory(
  seed: number,
  options: Clients,
): Operation<PriorityQueueInput, PriorityQueueOutput>[] {
  const draw = seededDraw(seed);
  const held = new Set<number>();
  const fresh = Array.from({ length: options.operations }, (_, at) => (at * 7) % 1_009);
  return simulateObject<PriorityQueueInput, PriorityQueueOutput>(draw, { ...options, clients: 4 }, {
    next: () => (chance(draw, 45) ? { f: 'insert', key, value: fresh.pop() ?? 0 } : { f: 'extract', key }),
    apply: (input) => {
      if (input.f === 'insert') return held.add(input.value), {};
      const smallest = Math.min(...held);
      return { value: held.delete(smallest) ? smallest : null };
    },
  }); // prettier-ignore
}

function stackHistory(seed: number, options: Clients): Operation<StackInput, StackOutput>[] {
  const draw = seededDraw(seed);
  const held: number[] = [];
  let fresh = 0;
  return simulateObject<StackInput, StackOutput>(draw, { ...options, clients: 4 }, {
    next: () => {
      if (chance(draw, 45)) return { f: 'push', key, value: ++fresh };
      return { f: options.infoPercent === 0 && chance(draw, 20) ? 'peek' : 'pop', key };
    },
    apply: (input) => {
      if (input.f === 'push') held.push(Number(input.value));
      return input.f === 'push' ? {} : { value: (input.f === 'peek' ? held.at(-1) : held.pop()) ?? null };
    },
  }); // prettier-ignore
}

describe('a pass comes with a valid linearization', () => {
  const wrongIn = <State extends ModelState, Input, Output>(
    model: Model<State, Input, Output>,
    history: readonly Operation<Input, Output>[],
  ) => {
    const decided = model.decide?.(history);
    return verifyOrder(model, history, (typeof decided === 'function' ? decided() : undefined) ?? []);
  };

  test.each([0, 5])('for containers with %i %% unknown outcomes', (infoPercent) => {
    for (let seed = 1; seed <= 20; seed++) {
      const options = { operations: 500, infoPercent };
      expect(wrongIn(queue(), queueHistory(seed, options))).toBeUndefined();
      expect(wrongIn(stack(), stackHistory(seed, options))).toBeUndefined();
      expect(wrongIn(priorityQueue(), priorityHistory(seed, options))).toBeUndefined();
    }
  });

  test('for queues with repeated elements, where a single incorrect response is also found', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const history = queueHistory(seed, { operations: 800, values: 3 });
      const [right] = checkOperations(queue(), history).partitions;
      expect([right?.engine, verifyOrder(queue(), history, right?.order ?? [])]).toEqual([
        'patterns',
        undefined,
      ]);
      const taken = history.findIndex(({ input, output }, at) => at > 400 && input.f === 'dequeue' && output?.value != null); // prettier-ignore
      const wrong = history.map((each, at) =>
        at === taken ? { ...each, output: { value: (Number(each.output?.value) + 1) % 3 } } : each,
      );
      expect(checkOperations(queue(), wrong, { budget: { steps: 1 } }).verdict).toBe('illegal');
    }
  });
});

describe('the single-pass check applies', () => {
  const model = queue();
  const at = (id: number, input: QueueInput, output: QueueOutput, call = 2 * id): Operation<QueueInput, QueueOutput> => ({
     id, process: id, input, output, call, return: call + 1, outcome: 'ok',
  }); // prettier-ignore
  const twice = [
    at(1, { f: 'enqueue', key, value: 'a' }, {}),
    at(2, { f: 'dequeue', key }, { value: 'a' }),
    at(3, { f: 'dequeue', key }, { value: 'a' }),
  ];

  test('only if every operation is valid', () => {
    expect(checkOperations(model, twice).verdict).toBe('illegal');
    const wrong: readonly [string, unknown][] = [
      ['bad-output', { output: {} }],
      ['bad-input', { input: { f: 'pull', key } }],
      ['bad-input', { input: { f: 'pull', key }, outcome: 'fail' }],
      ['bad-outcome', { outcome: 'okay' }],
      ['bad-position', { call: '8' }],
      ['bad-position', { return: 7 }],
      ['repeated-id', { id: 2 }],
    ];
    for (const [code, fields] of wrong) {
      const last = { ...at(4, { f: 'dequeue', key }, { value: null }), ...(fields as object) };
      expect(() => checkOperations(model, [...twice, last])).toThrow(expect.objectContaining({ code }));
    }
  });

  test('only if the history is sorted and has one key', () => {
    const [put, take] = twice as [Operation<QueueInput, QueueOutput>, Operation<QueueInput, QueueOutput>];
    expect(checkOperations(model, [take, put]).verdict).toBe('linearizable');
    const other = at(5, { f: 'dequeue', key: 'other' }, { value: null });
    const { partitions } = checkOperations(model, [put, take, other]);
    expect(partitions.map((part) => [part.key, part.verdict])).toEqual([
      [key, 'linearizable'],
      ['other', 'linearizable'],
    ]);
  });
});

test('a peek may see an equal element that was enqueued after the queue was empty', () => {
  const calls: [QueueInput, QueueOutput, number, number][] = [
    [{ f: 'enqueue', key, value: 1 }, {}, 0, 2],
    [{ f: 'enqueue', key, value: 1 }, {}, 1, 9],
    [{ f: 'peek', key }, { value: null }, 6, 11],
    [{ f: 'dequeue', key }, { value: 1 }, 8, 13],
    [{ f: 'peek', key }, { value: 1 }, 10, 12],
  ];
  const history = calls.map(([input, output, call, end], id): Operation<QueueInput, QueueOutput> => ({
    id,
    process: id,
    input,
    output,
    call,
    return: end,
    outcome: 'ok',
  }));
  expect(checkOperations(queue(), history).verdict).toBe('linearizable');
});

test('an invalid linearization from the model is never returned', () => {
  const history = queueHistory(1, { operations: 20 });
  const model = { ...queue(), decideAtOnce: () => () => history.map(({ id }) => id).reverse() };
  const [part] = checkOperations(model, history).partitions;
  expect([part?.engine, verifyOrder(model, history, part?.order ?? [])]).toEqual(['patterns', undefined]);
});

test('integers, fractions and infinite values are sorted correctly', () => {
  expect([...fromSmallest([3, -1, 2, 0])]).toEqual([1, 3, 2, 0]);
  expect([...fromSmallest([0.5, Infinity, 0.25, -Infinity])]).toEqual([3, 2, 0, 1]);
  expect([...fromSmallest([1e15 + 1, 0, 1e15])]).toEqual([1, 2, 0]);
  expect([...fromSmallest([])]).toEqual([]);
});
