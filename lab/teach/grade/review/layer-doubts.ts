/** Marks the points of a key-value service that depend on whether a bug is in its Raft, or in an earlier part. */
import type { Layer } from '../../../sim/counterexamples/layer.ts';
import { wholePart, type Rubric } from '../rubric/rubric.ts';
import { earlierBugsIn, isHandwritten } from '../score/counterexample-results.ts';
import { gradeOf, type Grade } from '../score/grade.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { checksOf, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import type { Doubt } from './doubt.ts';

const job = 'counterexamples';

type IsOpen = (check: JobCheck) => boolean;

/** A review is needed only for the parts whose points depend on the layer. */
export function layerDoubts(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
  grade: Grade,
): Doubt[] {
  const doubt = (
    isOpen: IsOpen,
    other: Layer,
    explain: (tests: string, first: JobCheck) => string,
  ): Doubt[] => {
    const open = checksOf(progress, job).filter(isOpen);
    const [first] = open;
    if (first === undefined) return [];
    const { parts } = gradeOf(rubric, submission, blaming(other, isOpen, progress));
    const affected = parts.filter(
      ({ earned, maximum }, at) => earned !== grade.parts[at]?.earned || maximum !== grade.parts[at].maximum,
    );
    const tests = open.length === 1 ? first.check : `${first.check} and ${open.length - 1} more`;
    const items = affected.map(({ name }) => `${name}/${wholePart}`);
    return [{ kind: 'layer-undecided', reason: explain(tests, first), items }];
  };
  return [
    ...doubt(
      isUndecided,
      'raft',
      (tests, { counterexample }) =>
        `The harm in ${tests} may come from the service or from its Raft: ${counterexample?.whyUnknown}. The lab's result charges it to the service.`,
    ),
    ...doubt(
      isExcused,
      'service',
      (tests) =>
        `The service has no result in ${tests}, where the harm seems to come from its Raft. The lab's result deducts nothing for that.`,
    ),
  ];
}

export function maskedParts(rubric: Rubric, progress: SubmissionProgress, grade: Grade): Doubt[] {
  return rubric.parts.flatMap((part, at) => {
    const { masked, tests, areTooMany } = earlierBugsIn(part, progress);
    if (!areTooMany || grade.parts[at]?.items[0]?.calculation?.source !== 'scenarios') return [];
    return {
      kind: 'masked-by-earlier-part',
      reason: `${masked} of the ${tests} scenarios of ${part.name} fail with harm that the service also does without snapshots. Too few are left to show that its snapshots work, so the lab's result counts these as failed.`,
      items: [`${part.name}/${wholePart}`],
    };
  });
}

const isUndecided = ({ counterexample }: JobCheck): boolean => counterexample?.whyUnknown !== undefined;

/** Either the blame is a guess, or the Raft's bug has kept the service from a test that counts in its share. */
const isExcused = ({ check, counterexample }: JobCheck): boolean =>
  counterexample?.layer === 'probably-raft' ||
  (counterexample?.layer === 'raft' && isHandwritten({ name: check }));

function blaming(layer: Layer, isOpen: IsOpen, progress: SubmissionProgress): SubmissionProgress {
  const done = progress.get(job);
  if (done?.outcome.verdict !== 'examined') return progress;
  const checks = done.outcome.checks.map((check): JobCheck =>
    check.counterexample !== undefined && isOpen(check)
      ? { ...check, counterexample: { ...check.counterexample, layer } }
      : check,
  );
  return new Map(progress).set(job, { ...done, outcome: { ...done.outcome, checks } });
}
