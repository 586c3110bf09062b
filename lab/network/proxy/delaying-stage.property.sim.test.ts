import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { slice } from './delaying-stage.ts';

const fraction = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });

test('the chunks concatenate to the input, and none is empty', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ minLength: 1, maxLength: 2000 }),
      fc.nat(100),
      fc.nat(200),
      fc.iterator(fraction, { minLength: Infinity }),
      (content, averageBytes, variationBytes, fractions) => {
        const bytes = Buffer.from(content);
        const chunks = slice(bytes, averageBytes, variationBytes, () => fractions.next().value ?? 0);
        expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
        for (const chunk of chunks) expect(chunk.length).toBeGreaterThan(0);
      },
    ),
  );
});

test('no chunk exceeds the average by more than the variation', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 5000 }),
      fc.integer({ min: 1, max: 100 }),
      fc.nat(99),
      fc.iterator(fraction, { minLength: Infinity }),
      (length, averageBytes, variationBytes, fractions) => {
        const chunks = slice(
          Buffer.alloc(length),
          averageBytes,
          variationBytes,
          () => fractions.next().value ?? 0,
        );
        for (const chunk of chunks) {
          expect(chunk.length).toBeLessThanOrEqual(averageBytes + variationBytes);
        }
      },
    ),
  );
});
