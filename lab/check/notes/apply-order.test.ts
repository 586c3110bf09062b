import { expect, test } from '@jest/globals';
import { hasFreeFormLines } from '../../formats/history/free-form-lines.ts';
import { applyOrder } from './apply-order.ts';

test('a warning of the course bridge becomes a note that names the node and the entry', () => {
  const log = '   1.250 s  warning: apply out of order: applyCh delivered entry 7 after index 7\n';
  // A node's log is passed to the checks only if it has lines other than trace lines. The warning must count
  // as such a line.
  expect(hasFreeFormLines(log)).toBe(true);
  const logs = new Map([['n1', '   1.000 s  applyCh is open\n']]);
  expect(applyOrder({ logs })).toBeUndefined();
  expect(applyOrder({ logs: logs.set('n2', log) })).toMatch(/n2.*entry 7/);
});
