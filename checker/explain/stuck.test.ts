import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { bruteForce } from '../brute-force.ts';
import { checkOperations } from '../check.ts';
import { seededDraw } from '../testing/draw.ts';
import { simulate } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation, smallHistory } from '../testing/small-history.ts';
import { queue, type QueueInput, type QueueOutput } from '../models/queue.ts';
import { casRegister } from '../models/register.ts';
import type { Operation } from '../operation.ts';
import { anyModel } from '../model.ts';
import { Allowance } from '../search/budget.ts';
import { search } from '../search/search.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectGolden } = goldenFile(import.meta.dirname, 'stuck');
const key = 'jobs';
const enqueue = (call: number, value: string): Operation<QueueInput, QueueOutput> => ({
  id: call,
  process: call,
  input: { f: 'enqueue', key, value },
  output: {},
  call,
  return: call + 1,
  outcome: 'ok',
});
const dequeue = (call: number, value: string | null): Operation<QueueInput, QueueOutput> => ({
  ...enqueue(call, ''),
  input: { f: 'dequeue', key },
  output: { value },
});

describe('a violation that the search found', () => {
  test('is shrunk to the responses that contradict each other', () => {
    const history = [
      enqueue(0, 'a'),
      enqueue(2, 'b'),
      enqueue(4, 'c'),
      dequeue(6, 'b'),
      enqueue(8, 'd'),
      dequeue(10, 'a'),
    ];
    const violation = checkOperations(queue(), history).partitions[0]?.violation;
    expect(violation).toMatchObject({ anomaly: 'no order', core: [0, 6] });
    expectGolden(violation?.explain());
  });

  describe('in a long history', () => {
    /** Sequential operations: each element is enqueued and then dequeued. */
    const pairs = (count: number) =>
      Array.from({ length: count }, (_, index) => [
        enqueue(index * 4, String(index)),
        dequeue(index * 4 + 2, String(index)),
      ]).flat();
    const unknown = <Input, Output>(operation: Operation<Input, Output>): Operation<Input, Output> => ({
      ...operation,
      outcome: 'info',
      output: undefined,
      return: Infinity,
    });

    test('is still shrunk, starting from its end', () => {
      const history = [
        ...pairs(500),
        ...[enqueue(8_000, 'a'), enqueue(8_002, 'b'), dequeue(8_004, 'b'), dequeue(8_006, 'a')],
        ...pairs(50).map((each) => ({ ...each, id: each.id + 9_000, call: each.call + 9_000, return: each.return + 9_000 })),
      ]; // prettier-ignore
      const violation = checkOperations(queue(), history).partitions[0]?.violation;
      const { core = [], support = [] } = violation ?? {};
      // The explanation omits the operations after the violation, and those long before the violation.
      expect(core.slice(-2)).toEqual([8_000, 8_004]);
      expect(core.length).toBeLessThan(24);
      const named = new Set([...core, ...support]);
      const others = history.map((each) => (named.has(each.id) ? each : unknown(each)));
      const allowance = new Allowance({ budget: { steps: 50_000, bytes: 1e9 } });
      expect(search(anyModel(queue()), others, allowance).kind).toBe('illegal');
    });

    test('is shrunk within the budget even if a full search would not finish', () => {
      const model = casRegister<number>({ initial: initialNumber });
      // Use only four values, so that they repeat. If the shrinker ignores a write's response, that write
      // could then explain a later read.
      const history = simulate(seededDraw(5), { operations: 3_000, clients: 5, values: 4 });
      const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
      const wrong = reads[800];
      const planted = history.map((each) => (each === wrong ? { ...each, output: { value: 4 } } : each));
      const violation = checkOperations(model, planted, { engine: 'search' }).partitions[0]?.violation;
      expect(violation?.core).toContain(wrong?.id);
      expect(violation?.core.length).toBeLessThan(10);
      expectGolden(violation?.explain());
    });
  });

  test('has a core that is illegal on its own, and legal without any one of its operations', async () => {
    const model = casRegister<number>({ initial: initialNumber });
    const unknown = (operation: RegisterOperation): RegisterOperation =>
      operation.outcome === 'fail' ? operation : { ...operation, outcome: 'info', output: undefined };
    let shrunk = 0;
    await fc.assert(
      fc.property(fc.gen(), (generate) => {
        const history = smallHistory((below) => generate(fc.nat, { max: below - 1 }), 8);
        const violation = checkOperations(model, history, { engine: 'search' }).partitions[0]?.violation;
        if (violation === undefined) return;
        shrunk++;
        const { core } = violation;
        const only = (ids: readonly number[]) =>
          bruteForce(
            model,
            history.map((operation) => (ids.includes(operation.id) ? operation : unknown(operation))),
          );
        expect(only(core)).toBe(false);
        for (const id of core) expect(only(core.filter((other) => other !== id))).toBe(true);
      }),
      { numRuns: 500 },
    );
    expect(shrunk).toBeGreaterThan(100);
  });
});
