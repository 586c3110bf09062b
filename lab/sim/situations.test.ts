/** Each question about a rare situation finds the node that is wrong in no other. */
import { expect, test } from '@jest/globals';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from './rules.ts';
import { asksOneAtATime, situations } from './testdata/situations.ts';

test.each(Object.entries(situations))('%s', async (name, mutation) => {
  const asked = { seed: 1, questions: selectCases(name) };
  const outcomeOf = async (mutant?: typeof mutation): Promise<unknown> => {
    const [answer] = await runCasesInVirtualTime({
      ...asked,
      ...(mutant && { mutant: { name, ...mutant } }),
    });
    return answer?.outcome;
  };
  expect(await outcomeOf(mutation)).toBe('broken');
  expect(await outcomeOf()).toBe('kept');
});

test.each([1, 2, 3, 4, 5])(
  'the wait for a lost request is not taken for an election time-out: seed %d',
  async (seed) => {
    const questions = selectCases('time-outs-drawn-anew');
    const answers = await runCasesInVirtualTime({ seed, questions, mutant: asksOneAtATime });
    expect(answers).toMatchObject([{ outcome: 'kept' }]);
  },
);
