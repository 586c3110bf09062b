import { expect, test } from '@jest/globals';
import { contractSections } from '../conformance/api/doctor.ts';
import { formerMutants, formerSections, goneMutants } from './former-names.ts';
import { mutantNamed, mutants } from './mutants.ts';

test('a former name leads to a present one, and is not used again', () => {
  const names = mutants.map(({ name }) => name);
  for (const [then, now] of formerMutants) {
    expect(mutantNamed(then).name).toBe(now);
    expect(names).not.toContain(then);
  }
  for (const [then, now] of formerSections) {
    expect(contractSections).toContain(now);
    expect(contractSections).not.toContain(then);
  }
});

test('a mutant without an heir says that it is gone', () => {
  for (const name of goneMutants) expect(() => mutantNamed(name)).toThrow(`"${name}" is gone`);
  expect(() => mutantNamed('counts-votes-late')).toThrow('There is no mutant');
});
