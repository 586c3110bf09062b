import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { verifyOrder } from '../certificate.ts';
import { checkOperations } from '../check.ts';
import { chance, type Draw, seededDraw } from '../testing/draw.ts';
import { set, type SetInput, type SetOutput } from '../models/set.ts';
import type { Operation } from '../operation.ts';
import { mergeOrders } from './components.ts';

interface Point {
  readonly call: number;
  readonly return: number;
  readonly at: number;
  readonly component: number;
}

/** Returns random operations sorted by call time, each with a linearization point `at` in its interval. */
function points(draw: Draw): Point[] {
  const generated = Array.from({ length: 1 + draw(12) }, () => {
    const call = draw(20);
    const end = call + draw(10);
    return { call, return: end, at: call + draw(end - call + 1), component: draw(3) };
  });
  return generated.sort((a, b) => a.call - b.call);
}

describe('merging the linearizations of components', () => {
  test("preserves each component's order and the real-time order", async () => {
    await fc.assert(
      fc.property(fc.gen(), (generate) => {
        const operations = points((below) => generate(fc.nat, { max: below - 1 }));
        const orders = [0, 1, 2].map((component) =>
          operations
            .flatMap((each, index) => (each.component === component ? index : []))
            .sort((a, b) => (operations[a]?.at ?? 0) - (operations[b]?.at ?? 0)),
        );
        const merged = mergeOrders(orders, operations.length);
        expect(merged.toSorted((a, b) => a - b)).toEqual(operations.map((_, index) => index));
        for (const [component, order] of orders.entries()) {
          expect(merged.filter((index) => operations[index]?.component === component)).toEqual(order);
        }
        for (const [place, index] of merged.entries()) {
          const { call = 0 } = operations[index] ?? {};
          const later = merged.slice(place + 1);
          expect(later.filter((other) => (operations[other]?.return ?? 0) < call)).toEqual([]);
        }
      }),
      { numRuns: 1_000 },
    );
  });
});

/**
 * Generates a linearizable history of a set. Each operation takes effect at its call time. An operation with
 * an unknown outcome sometimes has no effect.
 */
function realSet(draw: Draw, operations: number): Operation<SetInput, SetOutput>[] {
  const held = new Set<number>();
  return Array.from({ length: operations }, (_, id): Operation<SetInput, SetOutput> => {
    const value = draw(10);
    const f = (['add', 'remove', 'contains'] as const)[draw(3)] ?? 'contains';
    const isKnown = chance(draw, 80);
    const output = f === 'contains' ? { contains: held.has(value) } : {};
    if (isKnown || chance(draw, 50)) {
      if (f === 'add') held.add(value);
      if (f === 'remove') held.delete(value);
    }
    const common = { id, process: id, input: { f, key: 'x', value }, call: id } as const;
    return isKnown
      ? { ...common, output, return: id + 0.5 + draw(5), outcome: 'ok' }
      : { ...common, output: undefined, return: Infinity, outcome: 'info' };
  });
}

describe('a set', () => {
  test('is searched per element, so that each search has few pending operations', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const history = realSet(seededDraw(seed), 500);
      // Without splitting the set by element, some of these histories take more than a million search steps.
      const result = checkOperations(set(), history, { budget: { steps: 20_000 } });
      expect([seed, result.verdict]).toEqual([seed, 'linearizable']);
      expect(verifyOrder(set(), history, result.partitions[0]?.order ?? [])).toBeUndefined();
    }
  });

  test('reports the earliest violation among its elements', () => {
    const history = realSet(seededDraw(1), 60);
    const contains = (id: number, call: number, value: number): Operation<SetInput, SetOutput> => ({
      id,
      process: id,
      input: { f: 'contains', key: 'x', value },
      output: { contains: true },
      call,
      return: call + 1,
      outcome: 'ok',
    });
    const { verdict, partitions } = checkOperations(set(), [
      ...history,
      contains(1_001, 1_020, 102),
      contains(1_000, 1_010, 101),
    ]);
    expect(verdict).toBe('illegal');
    expect(partitions[0]).toMatchObject({ completing: 1_000, violation: { core: [1_000] } });
  });
});
