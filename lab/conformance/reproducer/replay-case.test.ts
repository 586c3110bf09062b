import { expect, test } from '@jest/globals';
import type { TestResult } from '../runner/test-result.ts';
import type { TestCase } from '../harness/test-case.ts';
import { findFailingCase } from './replay-case.ts';

/** A node that fails each of these questions so many times, and then no more. */
function failing(times: Record<string, number>) {
  return async function* (questions: readonly TestCase[]): AsyncGenerator<TestResult> {
    for (const question of questions) {
      const left = times[question.name] ?? 0;
      times[question.name] = left - 1;
      const answer = await Promise.resolve({ testCase: question, ms: 1, transcript: [] });
      yield left > 0
        ? {
            ...answer,
            outcome: 'failed',
            rule: question.rule,
            expected: '',
            seen: '',
            isTimingIndependent: false,
            stepsRun: 1,
          }
        : { ...answer, outcome: 'inconclusive', precondition: '', seen: '', wasOverloaded: false };
    }
  };
}

const [ofRule, alsoOfRule, other] = ['two-of-five-elect-nobody', 'refusals-elect-nobody', 'one-vote'];

test.each([
  { what: 'a question about the rule of the run', times: { [other]: 5, [alsoOfRule]: 5 }, name: alsoOfRule },
  { what: 'one that fails each time', times: { [ofRule]: 4, [alsoOfRule]: 5 }, name: alsoOfRule },
  { what: 'one about another rule, if the run shows only a consequence', times: { [other]: 5 }, name: other },
  { what: 'one that fails now and then, if there is no other', times: { [ofRule]: 1 }, name: ofRule },
  { what: 'none, if the node keeps all', times: {}, name: undefined },
])('the small test is $what', async ({ times, name }) => {
  const found = await findFailingCase('elected-by-quorum', failing(times), new AbortController().signal);
  expect(found?.testCase.name).toBe(name);
});
