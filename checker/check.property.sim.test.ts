import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { bruteForce } from './brute-force.ts';
import { checkOperations } from './check.ts';
import { disagreement } from './testing/agreement.ts';
import { seededDraw } from './testing/draw.ts';
import { simulate, type SimulationOptions } from './testing/simulated-history.ts';
import { initialNumber, smallHistory } from './testing/small-history.ts';
import { verifyOrder } from './certificate.ts';
import { casRegister } from './models/register.ts';
import { anyModel, type Model, type ModelState } from './model.ts';
import type { RegisterValue } from './blocks/register-view.ts';

const model = casRegister<number>({ initial: initialNumber });
const runs = 1_000;

describe('on small histories', () => {
  test('every engine agrees with brute force, and its evidence is valid', async () => {
    await fc.assert(
      fc.property(fc.gen(), (generate) => {
        const operations = smallHistory((below) => generate(fc.nat, { max: below - 1 }), 7);
        expect(disagreement(model, operations)).toBeUndefined();
      }),
      { numRuns: 2 * runs },
    );
  });
});

describe('with values of every JSON type', () => {
  const scalars = [null, true, false, 0, 1, -1.5, '', '0', 'true', 'null'];
  const containers = [[], [true], [false, 0], [[null]], {}, { ok: true }];

  /** Generates a history of numbers, and the same history with one of `values` for each number. */
  function histories<Value>(values: Value[]) {
    return fc
      .tuple(fc.gen(), fc.shuffledSubarray(values, { minLength: values.length }))
      .map(([generate, shuffled]) => {
        const numbers = smallHistory((below) => generate(fc.nat, { max: below - 1 }), 7);
        const replaced = (fields: object): never =>
          Object.fromEntries(
            Object.entries(fields).map(([name, value]) => [
              name,
              typeof value === 'number' ? shuffled[value] : value,
            ]),
          ) as never;
        const operations = numbers.map((each) => ({
          ...each,
          input: replaced(each.input),
          output: each.output && replaced(each.output),
        }));
        return { numbers, operations, initial: shuffled[initialNumber] as Value };
      });
  }

  test('every engine agrees with brute force on a register of scalars', async () => {
    await fc.assert(
      fc.property(histories(scalars), ({ operations, initial }) => {
        expect(disagreement(casRegister<RegisterValue>({ initial }), operations)).toBeUndefined();
      }),
      { numRuns: runs },
    );
  });

  test("the verdict of a user's model does not depend on the types of its states", async () => {
    await fc.assert(
      fc.property(histories<ModelState>([...scalars, ...containers]), ({ numbers, operations, initial }) => {
        // Equal values are the same object here, so the register's step can compare them.
        const own: Model = { name: 'own', init: () => initial, step: anyModel(model).step };
        expect(checkOperations(own, operations).verdict).toBe(
          bruteForce(model, numbers) ? 'linearizable' : 'illegal',
        );
      }),
      { numRuns: runs },
    );
  });

  test('a read of the initial null after writes of booleans is illegal', () => {
    const writes = [true, false, true].map(
      (value, id) =>
        ({
          id,
          process: id,
          input: { f: 'write', key: 'x', value },
          output: {},
          call: 0,
          return: 1,
          outcome: 'ok',
        }) as const,
    );
    const read = {
      id: 3,
      process: 3,
      input: { f: 'read', key: 'x' },
      output: { value: null },
      call: 2,
      return: 3,
      outcome: 'ok',
    } as const;
    expect(checkOperations(casRegister<boolean | null>({ initial: null }), [...writes, read]).verdict).toBe(
      'illegal',
    );
  });
});

describe('with more than 32 concurrent operations', () => {
  const crowd = Array.from({ length: 40 }, (_, index) => ({
    id: 1_000 + index,
    process: 1_000 + index,
    input: { f: 'read', key: 'x' } as const,
    output: { value: initialNumber },
    // These reads can all be linearized before any other operation, so they do not affect the verdict.
    call: -1,
    return: 1_000,
    outcome: 'ok' as const,
  }));

  test('the search agrees with brute force', async () => {
    let illegal = 0;
    await fc.assert(
      fc.property(fc.gen(), (generate) => {
        const few = smallHistory((below) => generate(fc.nat, { max: below - 1 }), 7);
        const many = [...crowd, ...few];
        const { verdict, partitions } = checkOperations(model, many, { engine: 'search' });
        expect(verdict).toBe(bruteForce(model, few) ? 'linearizable' : 'illegal');
        if (verdict === 'illegal') illegal++;
        else expect(verifyOrder(model, many, partitions[0]?.order ?? [])).toBeUndefined();
      }),
      { numRuns: 500 },
    );
    expect(illegal).toBeGreaterThan(50);
  });
});

describe('on long histories', () => {
  const shapes: readonly (SimulationOptions & { readonly name: string })[] = [
    // Regression test: the search's memoization keys, packed into one number, used to overflow beyond 16,384
    // operations.
    { name: 'five clients', operations: 20_000, clients: 5 },
    { name: 'unknown outcomes', operations: 2_000, clients: 5, infoPercent: 5, failPercent: 5 },
    { name: 'twenty clients', operations: 1_000, clients: 20 },
    { name: 'mostly compare-and-set', operations: 2_000, clients: 8, readPercent: 20, casPercent: 90 },
  ];
  test.each(shapes)('both engines accept a correct register: $name', (shape) => {
    const history = simulate(seededDraw(shape.operations + shape.clients), shape);
    for (const engine of ['best', 'search'] as const) {
      const [result] = checkOperations(model, history, { engine }).partitions;
      expect(result).toMatchObject({
        verdict: 'linearizable',
        engine: engine === 'best' ? 'blocks' : 'search',
      });
      expect(verifyOrder(model, history, result?.order ?? [])).toBeUndefined();
    }
  });

  test('both engines find a single stale read', () => {
    const history = simulate(seededDraw(7), { operations: 3_000, clients: 5 });
    const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
    const [first, last] = [reads[10], reads.at(-10)];
    const planted = history.map((each) => (each === last ? { ...each, output: first?.output } : each));
    for (const engine of ['best', 'search'] as const) {
      expect(checkOperations(model, planted, { engine }).verdict).toBe('illegal');
    }
  });

  test('histories with repeated values are decided by the search', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const history = simulate(seededDraw(seed), {
        operations: 300,
        clients: 5,
        values: 5,
        infoPercent: 10,
        hidesSeen: seed % 2 === 0,
      });
      const [result] = checkOperations(model, history).partitions;
      expect(result).toMatchObject({ verdict: 'linearizable', engine: 'search' });
      expect(verifyOrder(model, history, result?.order ?? [])).toBeUndefined();
    }
  });
});
