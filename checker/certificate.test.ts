import { describe, expect, test } from '@jest/globals';
import { verifyOrder } from './certificate.ts';
import { checkOperations } from './check.ts';
import { seededDraw } from './testing/draw.ts';
import { simulate } from './testing/simulated-history.ts';
import { casRegister } from './models/register.ts';
import { goldenFile } from './testing/golden.ts';

const { expectGolden } = goldenFile(import.meta.dirname, 'certificate');
const model = casRegister<number>({ initial: 0 });
const history = simulate(seededDraw(5), { operations: 200, clients: 4, infoPercent: 10, failPercent: 10 });
const order = checkOperations(model, history).partitions[0]?.order ?? [];

/** Expects `verifyOrder`'s error message to name operation `id`, and compares it with the golden file. */
function expectRejected(problem: string | undefined, id: number | undefined): void {
  expect(problem).toMatch(`operation ${id} `);
  expectGolden(problem);
}

describe('a certificate', () => {
  test('from the checker is accepted', () => {
    expect(verifyOrder(model, history, order)).toBeUndefined();
  });

  test('is rejected if an operation is missing, repeated or unknown', () => {
    expectRejected(verifyOrder(model, history, order.slice(0, -1)), order.at(-1));
    expectRejected(verifyOrder(model, history, [...order, order[0] ?? 0]), order[0]);
    expectRejected(verifyOrder(model, history, [...order, 1_000_000]), 1_000_000);
  });

  test('is rejected if it includes a failed operation', () => {
    const refused = history.find(({ outcome }) => outcome === 'fail');
    expectRejected(verifyOrder(model, history, [...order, refused?.id ?? 0]), refused?.id);
  });

  test('is rejected if a response is impossible in its state', () => {
    const key = 'x';
    const base = { process: 1, outcome: 'ok', return: 9 } as const;
    const operations = [
      { ...base, id: 1, call: 1, input: { f: 'write', key, value: 5 }, output: {} },
      { ...base, id: 2, call: 2, input: { f: 'read', key }, output: { value: 5 } },
    ] as const;
    expect(verifyOrder(model, operations, [1, 2])).toBeUndefined();
    expectRejected(verifyOrder(model, operations, [2, 1]), 2);
  });

  test('is rejected if it violates the real-time order', () => {
    const key = 'x';
    const base = { process: 1, outcome: 'ok', output: {} } as const;
    const operations = [
      { ...base, id: 1, call: 1, return: 2, input: { f: 'write', key, value: 5 } },
      { ...base, id: 2, call: 3, return: 4, input: { f: 'write', key, value: 6 } },
    ] as const;
    expect(verifyOrder(model, operations, [1, 2])).toBeUndefined();
    expectRejected(verifyOrder(model, operations, [2, 1]), 1);
  });
});
