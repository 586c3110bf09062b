import { expect, test } from '@jest/globals';
import { describeTime } from './describe-time.ts';

test.each([
  [0, '5 sec'],
  [41_000, '40 sec'],
  [140_000, '2 min, 30 sec'],
  [700_000, '12 min'],
])('%d ms are about %s', (ms, text) => expect(describeTime(ms)).toBe(text));
