import { expect, test } from '@jest/globals';
import { intendedName, similarNames } from './similar-names.ts';

test.each([
  ['sede', 'seed'],
  ['--keep-going', 'keepGoing'],
  ['exp', 'expectedFailures'],
  ['speed', 'seed'],
  ['size', undefined],
  ['', undefined],
  ['s'.repeat(1_000_000), undefined],
])('the intended name of row %#', (name, intended) => {
  expect(intendedName(name, ['nodes', 'seed', 'keepGoing', 'expectedFailures'])).toBe(intended);
});

test.each([
  ['stale-raeds', 'stale-reads'],
  ['snapshot', 'takes-no-snapshot-of-its-configuration'],
])('the first suggestion for %s is %s', (name, first) => {
  const names = ['votes-twice', 'slow-shots', 'stale-reads', 'takes-no-snapshot-of-its-configuration'];
  expect(
    similarNames(
      name,
      names.map((each) => ({ name: each })),
    )[0],
  ).toBe(first);
});
