/** Decides how a node with its own messages is graded: by the scenarios with separate clocks, as processes or containers. */
import { gradedRealNames } from '../../../sim/counterexamples/real-tests.ts';
import type { Part } from '../rubric/rubric.ts';
import { isCourse } from '../submission/submission.ts';
import { finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { JobSkip } from '../work/job-outcome.ts';
import { isSimulated, type Graded } from './graded-parts.ts';
import { featuresOf } from './item-tests.ts';

/** Whether the lab can neither simulate the node nor read its messages. That is known after the API checks. */
export function hasOwnMessages({ submission, progress }: Graded): boolean {
  return (
    !isCourse(submission) &&
    !isSimulated(progress) &&
    finalOutcome(progress, 'contract')?.verdict === 'examined' &&
    !featuresOf(progress).includes('rpc')
  );
}

export const hasSteppedTests = ({ scenarios, hasReadScenarios }: Part): boolean =>
  scenarios !== undefined || hasReadScenarios === true;

export function steppedNames({ scenarios = [], hasReadScenarios }: Part): string[] {
  return gradedRealNames(scenarios, hasReadScenarios === true);
}

/** Whether the scenarios have run on real nodes. */
export function wasStepped(progress: SubmissionProgress): boolean {
  return !isSimulated(progress) && finalOutcome(progress, 'counterexamples')?.verdict === 'examined';
}

/** Returns why the lab could not decide the node's elections, if it has tried. */
export function whyNotStepped(progress: SubmissionProgress): JobSkip | undefined {
  const outcome = finalOutcome(progress, 'counterexamples');
  return outcome?.verdict === 'skipped' ? outcome.skipped : undefined;
}

/**
 * The scenarios find more than the plans that stand in for test cases or for the search, and do not depend on luck. A
 * part needs some other test for its share, though.
 */
export function replacesFallbacks(part: Part, progress: SubmissionProgress): boolean {
  return wasStepped(progress) && hasSteppedTests(part) && part.items.some(({ kind }) => kind !== 'rules');
}
