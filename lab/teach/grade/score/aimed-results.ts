/** Says what the job `aimed` has made of a failed test case. */
import { dataRuleOf } from '../rubric-tests/aim.ts';
import { checksOf, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import { findingOf, provenRuleOf, type ItemFinding } from './item-status.ts';

/** Returns a failed test case as feedback. */
export function withAimedSearch(check: JobCheck, progress: SubmissionProgress): ItemFinding {
  const finding = findingOf(check);
  const rule = dataRuleOf(check);
  const aimed = checksOf(progress, 'aimed').find(({ section }) => section === rule);
  if (aimed === undefined) return finding;
  if (aimed.outcome === 'fail') return { ...finding, cost: aimed.text };
  const proven = provenRuleOf(finding);
  const fact = proven === undefined ? 'the test case fails' : `${proven} is violated`;
  return {
    ...finding,
    isUncharged: true,
    cost: `No points, although ${fact}: only harm among your own nodes sets a cap. ${aimed.text}`,
  };
}
