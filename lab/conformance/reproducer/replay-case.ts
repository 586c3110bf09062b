/** Looks up the handwritten test case that a reproducer names. */
import { usage } from '../../support/lab-error.ts';
import { knownCases } from '../cases/all-cases.ts';
import type { TestCase } from '../harness/test-case.ts';

export function caseNamed(name: string): TestCase {
  const found = knownCases.find((testCase) => testCase.name === name);
  if (found === undefined)
    throw usage(`this version of the lab has no test case "${name}". Upgrade the lab.`);
  return found;
}
