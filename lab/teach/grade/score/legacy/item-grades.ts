/**
 * Scores a rubric without `caps`. Classes that earlier releases graded must keep their grades, so the arithmetic in
 * this folder is frozen.
 */
import type { Item, Part, Rubric } from '../../rubric/rubric.ts';
import { isAttempted, isCourse, type SubmissionRecord } from '../../submission/submission.ts';
import type { SubmissionProgress } from '../../work/job.ts';
import type { Blocker } from '../../jobs/blocker.ts';
import { testFor } from '../../jobs/item-jobs.ts';
import {
  isUngraded,
  notAttempted,
  unmapped,
  type GradedStatus,
  type ItemGrade,
  type ItemScore,
} from '../item-score.ts';
import { skippedStatus } from '../item-status.ts';
import { withDeductions } from './deductions.ts';
import { itemStatus } from './status-of-item.ts';

/** Returns the grades of the items, by part. */
export function itemGrades(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
  blocker: Blocker | undefined,
): ItemGrade[][] {
  const plain = rubric.parts.map((part) => allOrNothing(part, submission, progress, blocker));
  return withDeductions(rubric, plain, progress).map((scores) =>
    scores.map(({ item, status, earned, maximum }) => {
      const { name, says, points } = item;
      const hasRun = status.state === 'earned' || status.state === 'lost';
      const isByFallback = hasRun && item.kind === 'rules' && testFor(item, progress)?.kind === 'plan';
      return { name, says, points, earned, maximum, isByFallback, status };
    }),
  );
}

function allOrNothing(
  part: Part,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
  blocker: Blocker | undefined,
): ItemScore[] {
  const statusOf = (item: Item): GradedStatus => {
    if (!isAttempted(submission, part)) return notAttempted;
    if (blocker?.cause === 'lab') return { state: 'not-graded', why: blocker.why };
    // If an essential contract check failed (the nodes do not start, or elect no leader), the remaining
    // rubric items cannot run. Items that consist of contract checks have already run, and keep their
    // results.
    const isExamined = item.kind === 'contract' && progress.get('contract')?.outcome.verdict === 'examined';
    if (blocker !== undefined && !isExamined) return { state: 'out-of-reach', why: blocker.why };
    const status = itemStatus(part.name, item, progress);
    // A student's raft.go lacks `rpc` only because the lab cannot map its messages. That must cost no points.
    if (status.state === 'unsupported' && isCourse(submission) && testFor(item, progress) === undefined)
      return skippedStatus(unmapped);
    return status;
  };
  return part.items.map((item) => {
    const status = statusOf(item);
    const earned = status.state === 'earned' ? item.points : 0;
    const maximum = isUngraded({ status }) ? 0 : item.points;
    return { key: `${part.name}/${item.name}`, item, status, earned, maximum };
  });
}
