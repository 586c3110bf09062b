import { expect, test } from '@jest/globals';
import type { Fields } from '../../../../formats/recording/recording.ts';
import { nothing } from '../../../../support/escape.ts';
import { logTable } from './log-table.ts';
import { Session } from './session.ts';
import { allTexts } from './texts.ts';

/** Each word is a term and a command, such as `1a`. */
function node(entries: string, lastIncludedIndex?: number): Fields {
  const log = entries.split(' ').map((word) => ({ Term: Number(word[0]), Command: word[1] ?? null }));
  return { log, ...(lastIncludedIndex !== undefined && { lastIncludedIndex }) };
}

test.each([
  ['a placeholder for the snapshot', node('0 1a 1b 2c', 0), node('1 2c', 2), []],
  ['a placeholder without a term', node('0 1a 1b 2c', 0), node('0 2c', 2), []],
  ['no placeholder after a snapshot', node('0 1a 1b 2c', 0), node('2c', 2), []],
  ['no field for the snapshot', node('1 2c'), node('0 1a 1b 2c'), []],
  ['no entry in common', node('0 1a 1b', 0), node('2c 2d', 2), []],
  ['a conflict behind a snapshot', node('0 1a 1b 2c 2d', 0), node('1 2c 3e', 2), ['4']],
  ['a conflict from the start', node('0 1a'), node('0 2b'), ['1']],
  ['an entry at the wrong index', node('0 1a 1b', 0), node('0 1b', 0), ['1']],
  ['an entry at the wrong index, and no snapshots', node('0 1a 1b'), node('0 1b'), ['1']],
])('marks only real differences between logs with %s', (_, first, second, expected) => {
  const session = new Session({ captions: [] });
  const table = logTable(
    { session, id: 'view', language: 'en', texts: allTexts.en, on: () => nothing },
    [first, second].map((fields, at) => ({ id: `n${at + 1}`, state: 'up', fields })),
    ['log'],
  );
  expect(table.text.match(/(?<=≠ )-?\d+/g) ?? []).toEqual(expected);
});

test('shows every entry that the evidence names, even one that no log has', () => {
  const session = new Session({ captions: [], marked: [70, 40, 20, 5] });
  const table = logTable(
    { session, id: 'view', language: 'en', texts: allTexts.en, on: () => nothing },
    [{ id: 'n1', state: 'up', fields: node(`0${' 1a'.repeat(60)}`) }],
    ['log'],
  );
  expect(table.text.match(/(?<="col">)\d+/g)).toEqual(expect.arrayContaining(['5', '20', '40', '60', '70']));
});

test('the view opens on the symptom, even if the violation is observed later', () => {
  const marks = [undefined, 'symptom', 'violation'] as const;
  const captions = marks.map((mark) => ({ mark, sentence: { en: '', zh: '' } }));
  expect(new Session({ captions }).start.row).toBe(1);
});
