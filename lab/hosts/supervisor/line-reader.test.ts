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

test('a listener that comes in the middle of a line gets that whole line, and no earlier one', () => {
  const lines: string[] = [];
  let isWanted = false;
  const read = lineReader(
    (line) => lines.push(line),
    () => isWanted,
  );
  for (const text of ['o', 'ne\nt', 'w']) read(Buffer.from(text));
  isWanted = true;
  read(Buffer.from('o\n'));
  expect(lines).toEqual(['two']);
});
