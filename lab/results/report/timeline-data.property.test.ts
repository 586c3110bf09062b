import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { packRows } from './timeline-data.ts';

const intervals = fc
  .array(fc.record({ from: fc.nat(100), length: fc.nat(30) }), { maxLength: 40 })
  .map((list) =>
    list.map(({ from, length }) => ({ from, to: from + length })).toSorted((a, b) => a.from - b.from),
  );

test('packRows never overlaps two intervals in a row, and uses no more rows than there are concurrent intervals', async () => {
  await fc.assert(
    fc.property(intervals, (list) => {
      const rows = packRows(list);
      for (const [a, interval] of list.entries())
        for (const [b, other] of list.entries())
          if (a < b && rows[a] === rows[b]) expect(other.from).toBeGreaterThanOrEqual(interval.to);
      const open = list.map(({ from }, at) => list.slice(0, at + 1).filter(({ to }) => to > from).length);
      expect(Math.max(-1, ...rows) + 1).toBeLessThanOrEqual(Math.max(0, ...open) + 1);
    }),
  );
});
