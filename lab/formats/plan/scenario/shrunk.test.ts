import { expect, test } from '@jest/globals';
import { parseScenario } from '../../../scenario/parse-scenario.ts';
import { isShrunkText, shrunkHeader } from './shrunk.ts';

test.each([
  [`${shrunkHeader}: linearizable\nnodes 3`, true],
  ['# my regression test\nnodes 3\nshrunk', true],
  ['# shrunk by hand', false],
  ['# Saved from a failed run: linearizable', false],
])('a scenario that begins with %j is shrunk: %s', (start, expected) => {
  const { text } = parseScenario(`${start}\nwrite shrunk`);
  expect(isShrunkText(text)).toBe(expected);
});
