/**
 * Computes a submission's points from the outcomes of its jobs. Pure: the same journal gives the same grade.
 */
import { pointsOf, type Part, type Rubric } from '../rubric/rubric.ts';
import {
  isAttempted,
  isCourse,
  isSimulatedStarter,
  isLabNode,
  nameOf,
  type SubmissionRecord,
} from '../submission/submission.ts';
import type { SubmissionProgress } from '../work/job.ts';
import { findBlocker } from '../jobs/blocker.ts';
import { clockOf, starterClockOf } from './clock.ts';
import { missingFeatures, testFor } from '../rubric-tests/item-tests.ts';
import { type GradedStatus, isUngraded, type ItemGrade, rounded, unmapped } from './item-score.ts';
import { partScores } from './part-scores.ts';
import { implementedParts, isGradedByHarm, type Graded } from '../rubric-tests/graded-parts.ts';
import { describeWaivers } from './waivers.ts';
import { planTests } from '../rubric-tests/list-tests.ts';
import { hasOwnMessages, hasSteppedTests, wasStepped, whyNotStepped } from '../rubric-tests/stepped-tests.ts';

export { isUngraded, rounded, type GradedStatus, type ItemGrade };

export type Grade = ReturnType<typeof gradeOf>;
export type PartGrade = ReturnType<typeof partGrade>;

export function gradeOf(rubric: Rubric, submission: SubmissionRecord, progress: SubmissionProgress) {
  const blocker = findBlocker(submission, progress);
  const scores = partScores(rubric, { submission, progress, blocker });
  const parts = [...Map.groupBy(rubric.parts, ({ name }) => name)].map(([name, same]) =>
    partGrade(
      { name, says: same[0]?.says ?? '' },
      scores.filter((_, at) => rubric.parts[at]?.name === name),
    ),
  );
  const isByHarm = isGradedByHarm(rubric, { submission, progress });
  const notes = blocker === undefined && !isByHarm ? describeFallback(rubric, submission, progress) : [];
  const sum = (of: (part: PartGrade) => number): number =>
    rounded(parts.reduce((all, part) => all + of(part), 0));
  return {
    id: submission.id,
    name: nameOf(submission),
    students: submission.students,
    digest: submission.digest,
    /** Notes on what was graded: which of several Raft implementations, `notes`, and waivers. */
    selection: [
      ...(submission.selection ?? []),
      ...notes,
      ...describeWaivers(rubric, progress),
      ...(isLabNode(submission) ? [labNode] : []),
    ],
    /** A note if cluster runs replaced the test cases of some items. */
    notes,
    /** Whether only the course's tests and counterexamples count. */
    isByHarm,
    /** Set if the scenarios ran on real nodes. */
    ...(wasStepped(progress) && { isStepped: true }),
    /** Whether a student's raft.go ran in virtual or real time. Undefined for other nodes, and before any run. */
    clock: isCourse(submission) ? clockOf(progress) : undefined,
    /** The same for a starter. */
    starterClock: isSimulatedStarter(submission) ? starterClockOf(progress) : undefined,
    earned: sum(({ earned }) => earned),
    /** The maximum score, excluding the rubric items that could not be graded. */
    maximum: sum(({ maximum }) => maximum),
    /** The points of the whole rubric. */
    points: sum(({ points }) => points),
    parts,
    /** The problem, such as a failed build, that prevented the remaining rubric items from running. */
    blocker,
    finished: parts.every(({ items }) => items.every(({ status }) => status.state !== 'pending')),
    /** Total time spent on this submission. */
    ms: [...progress.values()].reduce((all, { ms }) => all + ms, 0),
    /** The largest factor by which this submission's time limits were extended for a slow machine. */
    widening: Math.max(1, ...[...progress.values()].map(({ widening }) => widening)),
  };
}

const labNode = "Its raft-lab.json names the lab's own node, so no submitted code was tested.";

function describeFallback(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): string[] {
  if (hasOwnMessages({ submission, progress })) return describeWeakerParts(rubric, { submission, progress });
  if (!isCourse(submission) || progress.get('contract')?.outcome.verdict !== 'examined') return [];
  const names = rubric.parts
    .filter((part) => isAttempted(submission, part))
    .flatMap(({ name, items }) =>
      items
        .filter((item) => item.kind === 'rules')
        .filter(
          (item) => testFor(item, progress)?.kind === 'plan' && missingFeatures(item, progress).length === 0,
        )
        .map((item) => `${name}/${item.name}`),
    );
  if (names.length === 0) return [];
  return [
    `Graded from cluster runs instead of test cases: ${names.join(', ')}. Either ${unmapped.reason}, or a test case was inconclusive; "raft-lab verify --stage conformance" shows which.`,
  ];
}

function describeWeakerParts(rubric: Rubric, graded: Graded): string[] {
  const { progress } = graded;
  const isWeaker = (part: Part): boolean =>
    !(hasSteppedTests(part) && wasStepped(progress)) &&
    part.items.some((item) => item.kind === 'rules' && planTests(part, item, progress).length > 0);
  const names = [
    ...new Set(
      implementedParts(rubric, graded)
        .filter(isWeaker)
        .map(({ name }) => name),
    ),
  ];
  if (names.length === 0) return [];
  const why = whyNotStepped(progress)?.reason;
  return [
    `Tested only by runs with real clocks, which miss many bugs: ${names.join(', ')}. The lab cannot read this node's messages${why === undefined ? '' : `, and ${why}`}.`,
  ];
}

export function partGrade(part: { readonly name: string; readonly says: string }, items: ItemGrade[]) {
  return {
    name: part.name,
    says: part.says,
    earned: rounded(items.reduce((all, { earned }) => all + earned, 0)),
    /** The maximum score, excluding the rubric items that could not be graded. */
    maximum: rounded(items.reduce((all, { maximum }) => all + maximum, 0)),
    points: rounded(pointsOf(items)),
    items,
  };
}

export function isSkipped({ status }: ItemGrade): boolean {
  return status.state === 'skipped';
}

/** Returns the lines of one column, or those of a whole grade, which are in the order of the rubric's parts. */
export function itemsOf(graded: Grade | PartGrade): readonly ItemGrade[] {
  return 'parts' in graded ? graded.parts.flatMap((part) => part.items) : graded.items;
}
