/** Finds the reasons why an instructor should review a grade. */
import { scoreKey, type Item, type Part, type Rubric } from '../rubric/rubric.ts';
import { itemsOf, type Grade, type ItemGrade } from '../score/grade.ts';
import { planTests } from '../rubric-tests/list-tests.ts';
import { isCourse, type SubmissionRecord } from '../submission/submission.ts';
import { checksOf, finalOutcome, jobKey, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import type { Doubt } from './doubt.ts';
import { editedPlumbing } from './edited-plumbing.ts';
import { layerDoubts, maskedParts } from './layer-doubts.ts';
import { isVeryLow } from './low-grade.ts';
import { simulationDoubts } from './simulation-doubts.ts';
import { steppingDoubts } from './stepping-doubts.ts';

interface Scored extends ItemGrade {
  readonly key: string;
  readonly part: Part;
}

interface ScoredItem extends Scored {
  readonly item: Item;
}

/** Fewer inconclusive test cases are common in correct code. */
const inconclusiveCasesMin = 3;

export function doubtsOf(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
  grade: Grade,
): Doubt[] {
  if (!isCourse(submission))
    return [...editedPlumbing(progress, grade), ...steppingDoubts(rubric, { submission, progress }, grade)];
  const scores = itemsOf(grade).flatMap((scored, at): Scored | [] => {
    const part = rubric.parts[at];
    if (part === undefined || scored.status.state === 'not-attempted') return [];
    return { ...scored, key: scoreKey(part), part };
  });
  const items = scores.flatMap((scored) => scored.part.items.map((item) => ({ ...scored, item })));
  return [
    ...bridgeFailures(items, progress),
    ...(grade.blocker === undefined && !grade.isByHarm ? skippedConformance(items, progress) : []),
    ...(grade.blocker === undefined ? simulationDoubts(rubric, progress, grade) : []),
    ...layerDoubts(rubric, submission, progress, grade),
    ...maskedParts(rubric, progress, grade),
    ...(rubric.skeleton === undefined ? [] : skeletonDoubts(rubric, scores, progress)),
    ...(isVeryLow(grade) ? passedCourseTests(items, progress) : []),
  ].filter((doubt) => doubt.items.length > 0);
}

function bridgeFailures(items: readonly ScoredItem[], progress: SubmissionProgress): Doubt[] {
  const failures = items
    .filter(({ maximum, points }) => maximum < points)
    .flatMap(({ key, part, item }) => {
      const jobs = ['prepare', 'contract', ...planTests(part, item, progress).map(jobKey)];
      const [why] = jobs.flatMap((job) => {
        const outcome = finalOutcome(progress, job);
        return outcome?.verdict === 'examined' ? [] : (outcome?.bridgeFailure ?? []);
      });
      return why === undefined ? [] : { key, why };
    });
  return failures.slice(0, 1).map(({ why }) => ({
    kind: 'bridge-failed',
    reason: `The lab's bridge could not run this code: ${why}.`,
    items: keysOf(failures),
  }));
}

function skippedConformance(items: readonly ScoredItem[], progress: SubmissionProgress): Doubt[] {
  const kind = 'conformance-skipped';
  const contract = finalOutcome(progress, 'contract');
  if (contract?.verdict !== 'examined') return [];
  const atStake = items.filter(
    (scored) => scored.item.kind === 'rules' && dependsOnCases(scored) && !isSettledByCourse(scored),
  );
  if (!contract.features.includes('rpc')) {
    const reason = 'No conformance test ran, because the lab cannot read the messages of this Raft.';
    return [{ kind, reason, items: keysOf(atStake) }];
  }
  const includes = ({ item }: ScoredItem, { check }: JobCheck): boolean =>
    item.kind === 'rules' && item.cases.includes(check);
  const withCause = (cause: string): JobCheck[] =>
    checksOf(progress, 'rules').filter(
      (check) => check.cause === cause && atStake.some((scored) => includes(scored, check)),
    );
  const inconclusive = withCause('unexplained');
  const missed = [
    ...withCause('unmapped'),
    ...(inconclusive.length < inconclusiveCasesMin ? [] : inconclusive),
  ];
  return missed.slice(0, 1).map(({ check, skipped, text }) => ({
    kind,
    reason: `${missed.length} of the conformance tests gave no result. The first is ${check} (${skipped?.reason ?? text.split('\n')[0]}).`,
    items: keysOf(atStake.filter((scored) => missed.some((each) => includes(scored, each)))),
  }));
}

/** Further test cases cannot change an item that has lost all its points to a demonstrated failure. */
function dependsOnCases({ earned, maximum, points, status }: ItemGrade): boolean {
  return earned > 0 || maximum < points || (status.state === 'lost' && status.shown.length === 0);
}

/** With the course's tests, a further test case could only lower the cap. */
function isSettledByCourse({ calculation }: ItemGrade): boolean {
  return calculation?.source === 'course tests' && calculation.worst?.severity === 'data';
}

function skeletonDoubts({ parts }: Rubric, items: readonly Scored[], progress: SubmissionProgress): Doubt[] {
  const outcome = finalOutcome(progress, 'skeleton-tests');
  const kind = 'course-tests-unsure';
  const tried = items.filter(({ status }) => status.state !== 'unsupported');
  if (outcome?.verdict === 'skipped') {
    const reason = `The skeleton's tests do not build with this code, so the lab's tests replaced them. The cause may be in either: ${outcome.skipped.reason}`;
    return [{ kind, reason, items: keysOf(tried.filter(({ status }) => status.state !== 'out-of-reach')) }];
  }
  if (outcome?.verdict !== 'examined') return [];
  const { checks, replacedFiles = [] } = outcome;
  const about = (some: readonly JobCheck[], reason: string): Doubt => {
    const affected = parts.filter(({ courseTests }) =>
      some.some(({ check }) => courseTests?.includes(check)),
    );
    return {
      kind,
      reason,
      items: keysOf(tried.filter(({ part }) => affected.includes(part))),
    };
  };
  const blocked = items.filter(({ status }) => status.state === 'out-of-reach');
  if (blocked.length > 0 && checks.some((check) => check.outcome === 'pass'))
    return [
      {
        kind: 'course-tests-pass',
        reason: "The code does not build or start in the lab, but passes some of the course's tests.",
        items: keysOf(blocked),
      },
    ];
  const open = checks.filter(({ cause }) => cause === 'unexplained');
  const failed = checks.filter(({ diagnosis }) => diagnosis !== undefined && replacedFiles.length > 0);
  const ofRaft = checks.filter(({ passesOnLabRaft }) => passesOnLabRaft);
  const ofEither = checks.filter(({ whyNotOnLabRaft }) => whyNotOnLabRaft !== undefined);
  return [
    about(
      ofEither,
      `The service fails ${ofEither.map(({ check }) => check).join(', ')}, which costs points as in the course. The lab cannot tell whether the bug is in its Raft: ${ofEither[0]?.whyNotOnLabRaft}.`,
    ),
    about(
      ofRaft,
      `The service fails ${ofRaft.map(({ check }) => check).join(', ')} on the student's Raft, but not on the lab's. That costs points as in the course, although the bug may be in the Raft.`,
    ),
    about(
      open,
      `${open.map(({ check }) => check).join(', ')} had no result, which counts as not passed (${open[0]?.text}).`,
    ),
    about(
      failed,
      `Tests of the course failed with the skeleton's ${replacedFiles.join(' and ')}, which the student had changed.`,
    ),
  ];
}

function passedCourseTests(items: readonly ScoredItem[], progress: SubmissionProgress): Doubt[] {
  if (finalOutcome(progress, 'course-tests')?.verdict !== 'pass') return [];
  const reason =
    "The grade is very low, but the code passes the course's tests as they were submitted, which may differ from the originals.";
  return [
    { kind: 'course-tests-pass', reason, items: keysOf(items.filter((item) => item.earned < item.points)) },
  ];
}

function keysOf(items: readonly { readonly key: string }[]): string[] {
  return [...new Set(items.map(({ key }) => key))];
}
