/** Says what the job `aimed` has made of a failed test case. */
import { dataRuleOf } from '../jobs/aim.ts';
import { checksOf, type CheckResult, type SubmissionProgress } from '../work/job.ts';
import { findingOf, type ItemFinding } from './item-status.ts';

/** Returns a failed test case as feedback. */
export function withAimedSearch(check: JobCheck, progress: SubmissionProgress): ItemFinding {
  const rule = dataRuleOf(check);
  const aimed = checksOf(progress, 'aimed').find(({ section }) => section === rule);
  if (aimed === undefined) return findingOf(check);
  if (aimed.outcome === 'fail') return { ...findingOf(check), cost: aimed.text };
  return {
    ...findingOf(check),
    isUncharged: true,
    cost: `No points, although ${rule} is violated: only harm among your own nodes sets a cap. ${aimed.text}`,
  };
}
