/** Marks a node with its own messages on which the scenarios could not do their job, so that it gains nothing by that. */
import type { Graded } from '../rubric-tests/graded-parts.ts';
import {
  hasOwnMessages,
  hasSteppedTests,
  steppedNames,
  whyNotStepped,
} from '../rubric-tests/stepped-tests.ts';
import { scoreKey, type Part, type Rubric } from '../rubric/rubric.ts';
import { itemsOf, type Grade } from '../score/grade.ts';
import { checksOf, type SubmissionProgress } from '../work/job.ts';
import type { Doubt } from './doubt.ts';

export function steppingDoubts({ parts, caps }: Rubric, graded: Graded, grade: Grade): Doubt[] {
  if (!hasOwnMessages(graded)) return [];
  const scores = itemsOf(grade);
  // A counterexample cannot lower a score that is already at the lowest cap.
  const atStake = parts.filter(
    (part, at) => hasSteppedTests(part) && 100 * (scores[at]?.earned ?? 0) > caps.data * part.points,
  );
  return [...Map.groupBy(atStake, (part) => reasonOf(part, graded.progress))].flatMap(([reason, affected]) =>
    reason === undefined ? [] : { kind: 'not-stepped', reason, items: affected.map(scoreKey) },
  );
}

function reasonOf(part: Part, progress: SubmissionProgress): string | undefined {
  const why = whyNotStepped(progress);
  if (why !== undefined)
    return `The lab could not decide the elections, because ${why.reason}. ${why.remedy} The provisional score comes from runs with real clocks, which miss many bugs.`;
  const names = steppedNames(part);
  const own = checksOf(progress, 'counterexamples').filter(({ check }) => names.includes(check));
  const open = own.filter(({ outcome }) => outcome === 'not-tried');
  return open.length > 0 && 2 * open.length >= own.length
    ? `${open.length} of ${own.length} scenarios had no result. In ${open[0]?.check}, ${open[0]?.text}.`
    : undefined;
}
