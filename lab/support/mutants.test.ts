import { expect, test } from '@jest/globals';
import { mutantNamed } from './mutants.ts';

test('an unknown mutant gets similar names', () => {
  expect(() => mutantNamed('counts-votes-late')).toThrow(/"counts-votes-late".*counts-\w+-votes/);
});
