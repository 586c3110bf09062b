/** Applies the instructor's waivers, which are part of the rubric. Those in a student's progress are never read. */
import type { Rubric, RulesItem } from '../rubric/rubric.ts';
import type { SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import { checksOfItem } from '../rubric-tests/item-tests.ts';

function isWaived({ waived = [] }: RulesItem, { check, isWaivable }: JobCheck): boolean {
  return isWaivable === true && waived.includes(check);
}

/** A waiver excuses only advice. The replay of any other result gets the waivers, or it would stop at one of them. */
export function afterWaivers(item: RulesItem, check: JobCheck): JobCheck {
  if (isWaived(item, check)) return { ...check, outcome: 'pass' };
  const { text, replayFlags } = check;
  return {
    ...check,
    ...(check.isWaivable && {
      text: `${text.replace(/\.$/, '')}. Raft allows that, so an instructor can add --waive ${check.check}`,
    }),
    ...(item.waived &&
      replayFlags !== undefined && { replayFlags: `${replayFlags} --waive ${item.waived.join()}` }),
  };
}

/** Returns a note if the submission has needed a waiver. */
export function describeWaivers({ parts }: Rubric, progress: SubmissionProgress): string[] {
  const names = parts
    .flatMap(({ items }) => items)
    .filter((item) => item.kind === 'rules')
    .flatMap((item) => checksOfItem(item, progress).filter((check) => isWaived(item, check)))
    .map(({ check }) => check);
  return names.length === 0
    ? []
    : [`Not followed, but waived by the instructor: ${[...new Set(names)].join(', ')}.`];
}
