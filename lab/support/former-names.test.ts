import { expect, test } from '@jest/globals';
import { contractSections } from '../conformance/api/doctor.ts';
import { formerMutants, formerSections, removedMutants } from './former-names.ts';
import { mutantNamed, mutants } from './mutants.ts';

test('every former name maps to a current name, and is not reused', () => {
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

test('a removed mutant is reported as removed, and an unknown one gets similar names', () => {
  for (const name of removedMutants)
    expect(() => mutantNamed(name)).toThrow(new RegExp(`"${name}".*removed\\.`));
  expect(() => mutantNamed('counts-votes-late')).toThrow(/"counts-votes-late".*counts-\w+-votes/);
});
