import { describe, expect, test } from '@jest/globals';
import { verifyOrder } from '../certificate.ts';
import { checkOperations } from '../check.ts';
import { seededDraw } from '../testing/draw.ts';
import { simulate } from '../testing/simulated-history.ts';
import { casRegister, type CasRegisterInput, type RegisterOutput } from '../models/register.ts';
import type { Operation } from '../operation.ts';

type RegisterOperation = Operation<CasRegisterInput<number>, RegisterOutput<number>>;

const model = casRegister<number>({ initial: 0 });
const key = 'x';

function write(call: number, value: number, outcome: 'ok' | 'info'): RegisterOperation {
  const known = outcome === 'ok';
  return {
    id: call,
    process: call,
    input: { f: 'write', key, value },
    output: known ? {} : undefined,
    call,
    return: known ? call + 1 : Infinity,
    outcome,
  };
}

function read(call: number, value: number): RegisterOperation {
  return { ...write(call, value, 'ok'), input: { f: 'read', key }, output: { value } };
}

describe('equal pending operations', () => {
  const history = (secondCall: number) => [
    write(0, 1, 'info'),
    write(2, 2, 'ok'),
    read(4, 1),
    write(6, 2, 'ok'),
    read(8, 1),
    write(secondCall, 1, 'info'),
  ];

  test('are interchangeable, but none takes effect before its call', () => {
    expect(checkOperations(model, history(7)).verdict).toBe('linearizable');
    expect(checkOperations(model, history(9)).verdict).toBe('linearizable');
    expect(checkOperations(model, history(10)).verdict).toBe('illegal');
  });
});

describe('with few distinct values', () => {
  test('the history of a correct register is always linearizable', () => {
    for (let seed = 1; seed <= 300; seed++) {
      const history = simulate(seededDraw(seed), {
        operations: 60,
        clients: 6,
        values: 3,
        readPercent: 50,
        infoPercent: seed % 3 === 0 ? 10 : 0,
        hidesSeen: seed % 2 === 0,
      });
      expect([seed, checkOperations(model, history).verdict]).toEqual([seed, 'linearizable']);
    }
  });
});

test('the search continues in both orders if its first round is inconclusive', () => {
  const { register: _, ...unhinted } = model;
  for (const seed of [2, 4]) {
    const history = simulate(seededDraw(seed), { operations: 1_000, clients: 20 });
    const shortened = checkOperations(unhinted, history, { budget: { steps: 100_000 } });
    expect(shortened.verdict).toBe('undecided');
    const { verdict, partitions } = checkOperations(unhinted, history);
    expect(verdict).toBe('linearizable');
    expect(verifyOrder(unhinted, history, partitions[0]?.order ?? [])).toBeUndefined();
  }
});

test('the initial pass in call order stops when the caller aborts', () => {
  let polls = 0;
  const signal = {
    get aborted() {
      return ++polls > 3;
    },
  };
  const completed = { input: 'next', output: 'ok', outcome: 'ok' } as const;
  const history = Array.from({ length: 10_000 }, (_, id) => ({
    id,
    process: 0,
    call: 2 * id,
    return: 2 * id + 1,
    ...completed,
  }));
  const counter = { name: 'counter', init: () => 0, step: (state: number) => state + 1 };
  expect(checkOperations(counter, history, { signal }).verdict).toBe('undecided');
});
