import { expect, test } from '@jest/globals';
import { printedAt } from './own-lines.ts';

const log = [
  '    0.100 s  --- life 1 of n1 begins ---',
  '    0.900 s  2026/01/02 10:11:12 [1] asks for votes in term 2',
  '    1.500 s  {"raft":"leader","term":2}',
  '    1.500 s  2026/01/02 10:11:13.123456 [1] leads term 2',
  '    1.505 s  [1] sends entry 1',
  '    1.700 s  [1] hears nobody',
  '    5.000 s  [1] still leads',
  '',
].join('\n');
const at = (seconds: number) => printedAt(new Map([['n1', log]]), 'n1', seconds * 1e9);

test('a node’s own lines are found by their time', () => {
  expect(at(1.5)).toEqual(['[1] asks for votes in term 2', '[1] leads term 2', '[1] sends entry 1']);
  expect(at(1.75)).toEqual(['[1] leads term 2', '[1] sends entry 1', '[1] hears nobody']);
  expect(at(0.05)).toEqual([]);
  expect(at(9)).toEqual([]);
  expect(at(5)).toEqual(['[1] still leads']);
  expect(printedAt(new Map(), 'n1', 1)).toEqual([]);
});
