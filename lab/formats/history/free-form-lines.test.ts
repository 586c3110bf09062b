import { expect, test } from '@jest/globals';
import { printedAt } from './free-form-lines.ts';

const [campaigns, leads, sends, waits, stillLeads] = [
  '[1] campaigns in term 2',
  '[1] leads term 2',
  '[1] sends entry 1',
  '[1] waits for responses',
  '[1] still leads',
];
const log = [
  '    0.100 s  --- life 1 of n1 begins ---',
  `    0.900 s  2026/01/02 10:11:12 ${campaigns}`,
  '    1.500 s  {"raft":"leader","term":2}',
  `    1.500 s  2026/01/02 10:11:13.123456 ${leads}`,
  `    1.505 s  ${sends}`,
  `    1.700 s  ${waits}`,
  `    5.000 s  ${stillLeads}`,
  '',
].join('\n');
const at = (seconds: number) => printedAt(new Map([['n1', log]]), 'n1', seconds * 1e9);

test('returns the last three free-form lines of the second before a given time', () => {
  expect(at(1.5)).toEqual([campaigns, leads, sends]);
  expect(at(1.75)).toEqual([leads, sends, waits]);
  expect(at(0.05)).toEqual([]);
  expect(at(9)).toEqual([]);
  expect(at(5)).toEqual([stillLeads]);
  expect(printedAt(new Map(), 'n1', 1)).toEqual([]);
});
