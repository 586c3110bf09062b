import { expect, test } from '@jest/globals';
import { lineReader } from './line-reader.ts';

test('reads each whole line once, across chunks and colours', () => {
  const lines: string[] = [];
  const take = lineReader((line) => lines.push(line));
  const chunks = [
    'instal',
    'led snapshot\r\n\u001b[32minstalled\u001b[0m snapshot\n',
    'installed snapshot',
    ' failed\n',
  ];
  for (const chunk of chunks) take(Buffer.from(chunk));
  expect(lines).toEqual(['installed snapshot', 'installed snapshot', 'installed snapshot failed']);
});
