/** Marks the points that a key-value service has lost to a bug which may be in its Raft, or in an earlier part. */
import { wholePart, type Rubric } from '../rubric/rubric.ts';
import { earlierBugsIn } from '../score/counterexample-results.ts';
import { gradeOf, type Grade } from '../score/grade.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { checksOf, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import type { Doubt } from './doubt.ts';

const job = 'counterexamples';

/** A review is needed only for the parts whose points depend on the layer. */
export function layerDoubts(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
  grade: Grade,
): Doubt[] {
  const undecided = checksOf(progress, job).filter(isUndecided);
  const [first] = undecided;
  if (first === undefined) return [];
  const other = gradeOf(rubric, submission, blamingRaft(progress));
  const affected = other.parts.filter(({ earned }, at) => earned !== grade.parts[at]?.earned);
  const tests = undecided.length === 1 ? first.check : `${first.check} and ${undecided.length - 1} more`;
  const scores = affected.map(({ name, earned }) => `${name} earns ${earned}`).join(' and ');
  return [
    {
      kind: 'layer-undecided',
      reason: `The harm in ${tests} may come from the service or from its Raft: ${first.counterexample?.whyUnknown}. The provisional points charge it to the service. If it is the Raft's, ${scores}.`,
      items: affected.map(({ name }) => `${name}/${wholePart}`),
    },
  ];
}

export function maskedParts(rubric: Rubric, progress: SubmissionProgress, grade: Grade): Doubt[] {
  return rubric.parts.flatMap((part, at) => {
    const { masked, tests, areTooMany } = earlierBugsIn(rubric, part, progress);
    if (!areTooMany || grade.parts[at]?.items[0]?.calculation?.source !== 'scenarios') return [];
    return {
      kind: 'masked-by-earlier-part',
      reason: `${masked} of the ${tests} scenarios of ${part.name} fail with harm that the service also does without snapshots. Too few are left to show that its snapshots work, so the provisional points count these as failed.`,
      items: [`${part.name}/${wholePart}`],
    };
  });
}

/** A class that was graded before the reason was stored keeps its final grades. */
const isUndecided = ({ counterexample }: JobCheck): boolean => counterexample?.whyUnknown !== undefined;

function blamingRaft(progress: SubmissionProgress): SubmissionProgress {
  const done = progress.get(job);
  if (done?.outcome.verdict !== 'examined') return progress;
  const checks = done.outcome.checks.map((check): JobCheck =>
    check.counterexample !== undefined && isUndecided(check)
      ? { ...check, counterexample: { ...check.counterexample, layer: 'raft' } }
      : check,
  );
  return new Map(progress).set(job, { ...done, outcome: { ...done.outcome, checks } });
}
