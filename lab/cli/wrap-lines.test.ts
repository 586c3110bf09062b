import { expect, test } from '@jest/globals';
import { labCommand } from '../support/lab-command.ts';
import { wrapLines } from './wrap-lines.ts';

const narrow = { isTTY: true, columns: 30 };

test('wraps a labelled line at the terminal width, and aligns the rest with its text', () => {
  const text = '  seen      n1 follows in term 0, and knows no leader\nshort';
  expect(wrapLines(text, narrow).split('\n')).toEqual([
    '  seen      n1 follows in term',
    '            0, and knows no',
    '            leader',
    'short',
  ]);
});

test('does not wrap commands, or output to a file', () => {
  const command = `  ${labCommand} verify --cmd './my-node --with many --words'`;
  expect(wrapLines(command, narrow)).toBe(command);
  const long = 'word '.repeat(20);
  expect(wrapLines(long, { isTTY: false, columns: 30 })).toBe(long);
});
