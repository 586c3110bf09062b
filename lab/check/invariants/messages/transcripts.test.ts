/** Runs the transcripts in `testdata/`, whose README has the format. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { expectGolden } from '../../../support/testing/golden.ts';
import { withFindings } from './testing/run-transcripts.ts';

const folder = new URL('testdata/', import.meta.url);

test.each(readdirSync(folder).filter((file) => file.endsWith('.txt')))('%s', (file) => {
  const path = new URL(file, folder);
  expectGolden(withFindings(readFileSync(path, 'utf8'), file), path);
});

test('the actual findings replace the expected ones, and a case does not see the lines of another', () => {
  const text = 'case: a\nn1 > n2 append term=1 after=0@0 commit=0\n----\n  old\n  older\ncase: b\n----\n';
  expect(withFindings(text, 'x.txt')).toMatch(
    /----\n {2}elected-by-quorum: .*\ncase: b\n----\n {2}no findings\n$/,
  );
});

test.each([
  ['n1 > n2 vote-request last=0@0', 'expected term='],
  ['n1 > n2 vote-request term=one last=0@0', 'expected a number'],
  ['n1 > n2 vote-request term=1 last=0', 'expected INDEX@TERM'],
  ['n1 > n2 vote-request term=1 last=0@0 lots', 'unexpected "lots"'],
  ['n1 > n2 append term=1 after=0@0 [2@1] commit=0', 'expected entry 1'],
  ['n2 > n1 granted term=1', 'expected an earlier request "n1 > n2"'],
  ['n1 sleeps', 'expected one of down'],
  ['n1 down\ntest: the next', 'expected "----"'],
  ['case: one\ncase: the next', 'expected "----"'],
])('the error for %j gives the line', (lines, problem) => {
  expect(() => withFindings(`test: errors\n\n${lines}\n----\n`, 'x.txt')).toThrow(`x.txt:3: ${problem}`);
});
