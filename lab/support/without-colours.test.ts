import { expect, test } from '@jest/globals';
import { withoutColours } from './without-colours.ts';

test.each([
  '\u001B[1;32mINFO\u001B[0m [a] up',
  '\u001B[2K\u001B[38:5:2mINFO\u001B(B\u001B[m [a] up',
  'INFO \u001B]8;;file:///a\u001B\\[a]\u001B]8;;\u0007 up',
])('%j keeps only its text', (line) => {
  expect(withoutColours(line)).toBe('INFO [a] up');
});
