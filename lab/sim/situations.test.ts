/** Each question about a rare situation finds the node that is wrong in no other. */
import { expect, test } from '@jest/globals';
import { chosenQuestions } from '../conformance/cases/all-cases.ts';
import { askInVirtualTime } from './rules.ts';
import { asksOneAtATime, situations } from './testdata/situations.ts';

test.each(Object.entries(situations))('%s', async (name, mutation) => {
  const asked = { seed: 1, questions: chosenQuestions(name) };
  const outcomeOf = async (mutant?: typeof mutation): Promise<unknown> => {
    const [answer] = await askInVirtualTime({ ...asked, ...(mutant && { mutant: { name, ...mutant } }) });
    return answer?.outcome;
  };
  expect(await outcomeOf(mutation)).toBe('broken');
  expect(await outcomeOf()).toBe('kept');
});

test.each([1, 2, 3, 4, 5])(
  'the wait for a lost request is not taken for an election time-out: seed %d',
  async (seed) => {
    const questions = chosenQuestions('time-outs-drawn-anew');
    const answers = await askInVirtualTime({ seed, questions, mutant: asksOneAtATime });
    expect(answers).toMatchObject([{ outcome: 'kept' }]);
  },
);
