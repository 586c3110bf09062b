/** Which mutants the rules find when each of them is asked all, in virtual time. */
import type { NamedMutant } from '../../mutants.ts';
import { brokenAnswers } from '../../rules/answers.ts';
import { askInVirtualTime } from '../rules.ts';

export type FoundByRules = Awaited<ReturnType<typeof askMutant>>;

const seed = 1;

export async function askMutant(mutant: NamedMutant) {
  const answers = await askInVirtualTime({ seed, mutant });
  const broken = [];
  for (const { question, rule } of brokenAnswers(answers)) {
    // A mistake that shows by luck does not show again when the question is asked alone.
    const again = await askInVirtualTime({ seed, mutant, questions: [question] });
    if (brokenAnswers(again).length > 0)
      broken.push({ question: question.name, source: question.source, rule });
  }
  return {
    mutant: mutant.name,
    /** The broken rules, in the order of the questions. */
    broken,
    /** Questions whose advice it does not follow. */
    hints: answers.flatMap(({ outcome, question }) =>
      outcome === 'broken' && question.isAdvice === true ? question.name : [],
    ),
  };
}
