import { expect, test } from '@jest/globals';
import { lineMatcher } from './line-matcher.ts';

test('matches each whole line once, across chunks and colours', () => {
  let matches = 0;
  const take = lineMatcher(/installed snapshot$/g, () => (matches += 1));
  const chunks = [
    'instal',
    'led snapshot\r\n\u001b[32minstalled\u001b[0m snapshot\n',
    'installed snapshot',
    ' failed\n',
  ];
  for (const chunk of chunks) take(Buffer.from(chunk));
  expect(matches).toBe(2);
});
