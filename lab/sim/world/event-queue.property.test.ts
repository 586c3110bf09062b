import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { EventQueue } from './event-queue.ts';

test('returns due events in time order, and simultaneous events in insertion order', async () => {
  // In a generated sequence, a number means "add an event at this time", and undefined means "remove the
  // earliest event".
  const steps = fc.array(fc.option(fc.integer({ min: 0, max: 20 }), { nil: undefined, freq: 3 }));
  await fc.assert(
    fc.property(steps, (operations) => {
      const queue = new EventQueue();
      const expected: { readonly atNs: number; readonly sequence: number }[] = [];
      const takeBoth = (): void => {
        expected.sort((a, b) => a.atNs - b.atNs || a.sequence - b.sequence);
        const [first] = expected;
        if (first !== undefined) expect(queue.take(first.atNs - 1)).toBeUndefined();
        expect(queue.take(first?.atNs ?? Infinity)).toEqual(expected.shift());
      };
      for (const atNs of operations) {
        if (atNs === undefined) takeBoth();
        else expected.push(queue.add(atNs, () => undefined));
      }
      while (expected.length > 0) takeBoth();
      expect(queue.take(Infinity)).toBeUndefined();
    }),
  );
});
