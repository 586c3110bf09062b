/**
 * Some conformance test cases set up a rare situation. For each such test case, this file runs a mutant that
 * misbehaves only in that situation, and expects the test case to fail.
 */
import { expect, test } from '@jest/globals';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { oneVoteRequestAtATime, situations } from '../testdata/situations.ts';

/** These mutants are slow or unlucky, but safe. */
const getAdvice = [
  'time-outs-drawn-anew',
  'later-reads-wait-for-themselves',
  'writes-need-no-heartbeat',
  'laggard-caught-up-at-once',
];

test.each(Object.entries(situations))('%s', async (name, mutation) => {
  const options = { seed: 1, cases: selectCases(name) };
  const outcomeOf = async (mutant?: typeof mutation): Promise<unknown> => {
    const [result] = await runCasesInVirtualTime({
      ...options,
      ...(mutant && { mutant: { name, ...mutant } }),
    });
    return result && labelOf(result);
  };
  expect(await outcomeOf(mutation)).toBe(getAdvice.includes(name) ? 'advice' : 'failed');
  expect(await outcomeOf()).toBe('passed');
});

test.each([1, 2, 3, 4, 5])(
  'the timeout of a lost request is not confused with an election timeout: seed %d',
  async (seed) => {
    const cases = selectCases('time-outs-drawn-anew');
    const results = await runCasesInVirtualTime({ seed, cases, mutant: oneVoteRequestAtATime });
    expect(results.map(labelOf)).toEqual(['passed']);
  },
);
