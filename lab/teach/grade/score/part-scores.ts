/** Scores the parts of a rubric. */
import { worstFirst } from '../../../check/rules/impacts.ts';
import { isAfter } from '../../../scenario/topics.ts';
import { lastTopicOf } from '../rubric/counterexample-names.ts';
import { wholePart, type Caps, type Part, type Rubric } from '../rubric/rubric.ts';
import { isAttempted, isCourse } from '../submission/submission.ts';
import { finalOutcome } from '../work/job.ts';
import { asOneFailure, noEvidence } from '../work/job-outcome.ts';
import type { Blocker } from '../jobs/blocker.ts';
import { scoreOf, type Calculation } from './calculation.ts';
import { missingFeatures } from '../rubric-tests/item-tests.ts';
import { isUngraded, notAttempted, type GradedStatus, type ItemGrade } from './item-score.ts';
import { skippedStatus, unsupported, type ItemEvidence } from './item-status.ts';
import { testsOfParts, type PartTests } from './part-tests.ts';
import { dueJob } from '../jobs/due-job.ts';
import type { Graded } from '../rubric-tests/graded-parts.ts';
import { failuresIn, isDecided, type ScoredFailure, type GradedTest } from './test-results.ts';
import { takesNoSnapshots } from '../../../sim/counterexamples/features.ts';

type Scored = Pick<ItemGrade, 'status' | 'calculation'>;

export function partScores(
  rubric: Rubric,
  graded: Graded & { readonly blocker: Blocker | undefined },
): ItemGrade[] {
  const { submission, blocker } = graded;
  // Any test can set the cap of any part, so no part has a score before the last job.
  const isPending = dueJob(rubric, graded) !== undefined;
  const tested = blocker === undefined && !isPending ? testsOfParts(rubric, graded) : [];
  const failures = failuresByPart(tested);
  const score = (part: Part): Scored => {
    if (!isAttempted(submission, part)) return { status: notAttempted };
    if (blocker !== undefined)
      return { status: { state: blocker.cause === 'lab' ? 'not-graded' : 'out-of-reach', why: blocker.why } };
    if (isPending) return { status: { state: 'pending' } };
    const tests = tested.find((each) => each.part === part);
    return tests === undefined
      ? { status: notImplemented(part, graded) }
      : calculate(tests, failures.get(part) ?? [], rubric.caps);
  };
  return rubric.parts.map((part) => {
    const { says, points, line } = part;
    const scored = score(part);
    const earned = scored.calculation === undefined ? 0 : scoreOf(scored.calculation);
    return {
      ...(line ?? { name: wholePart, says, isWholePart: true }),
      points,
      earned,
      maximum: isUngraded(scored) ? 0 : points,
      ...scored,
    };
  });
}

/**
 * A counterexample belongs to the first part that has all it needs, and another failure to the part of its rule. If
 * no such part gets a score, the failure stays with its test.
 */
function failuresByPart(tested: readonly PartTests[]): ReadonlyMap<Part, readonly ScoredFailure[]> {
  const scored = tested.filter(({ gap }) => gap === undefined).map(({ part }) => part);
  const owns = (part: Part, { rule = '', counterexample }: ScoredFailure): boolean => {
    if (counterexample === undefined) return part.rules?.includes(rule) === true;
    if (counterexample.harm === 'stale-read') return part.hasReadScenarios === true;
    const topic = lastTopicOf(part);
    return topic !== undefined && !isAfter(counterexample.needs, topic);
  };
  const failures = tested
    .flatMap(({ part, capping }) => capping.map((failure) => ({ ...failure, part })))
    .filter(({ counterexample }) => counterexample?.isRepeat !== true);
  return Map.groupBy(failures, (failure) => scored.find((part) => owns(part, failure)) ?? failure.part);
}

function notImplemented(part: Part, { submission, progress }: Graded): GradedStatus {
  const missing = missingFeatures(part, progress);
  if (!isCourse(submission) || missing.join() !== 'snapshot') return unsupported(missing);
  if (lastTopicOf(part) === 'kv-snapshots')
    return { state: 'unsupported', why: `Not tried: ${takesNoSnapshots.reason}.` };
  const build = finalOutcome(progress, 'prepare');
  if (part.courseTests === undefined && build?.verdict === 'pass' && build.predatesSnapshots === true)
    return skippedStatus({
      reason: 'this Raft has no method Snapshot, which the skeleton has had since 2021',
      remedy: 'Name the parts of your course with --part, or its skeleton with --skeleton.',
    });
  return { state: 'unsupported', why: 'Not tried: this Raft does not implement snapshots yet.' };
}

const nothingApplies = {
  reason: 'none of its tests applies to this node',
  remedy: 'In the rubric, give the part a plan.',
};

function calculate(tests: PartTests, failures: readonly ScoredFailure[], caps: Caps): Scored {
  const { part, all, functional, source, gap, feedback } = tests;
  const failed = functional.filter(({ outcome }) => outcome === 'failed');
  if (gap?.skipped) return { status: skippedStatus(gap.skipped) };
  if (gap !== undefined) {
    const why = [`${gap.name} was inconclusive: ${gap.why}`, ...listed('Not passed so far:', failed)];
    return { status: { state: 'not-graded', why: why.join('\n') } };
  }
  if (functional.length === 0) return { status: skippedStatus(nothingApplies) };
  const capping = failures.toSorted(
    (a, b) => worstFirst(a, b) || Number(!a.counterexample) - Number(!b.counterexample),
  );
  const [worst] = capping;
  const calculation: Calculation = {
    points: part.points,
    passed: functional.length - failed.length,
    tests: functional.length,
    source,
    cap: worst === undefined ? 100 : caps[worst.severity],
    worst: worst && {
      name: worst.counterexample?.harm ?? asOneFailure(worst.evidence.findings).rule ?? worst.test,
      severity: worst.severity,
    },
  };
  const shown = [
    ...evidenceOf(capping, failuresIn(failed)),
    ...all.flatMap(({ runs = [] }) => runs),
    { ...coverageOf(all), ...(feedback && { feedback }) },
  ];
  if (failed.length === 0 && calculation.cap === 100)
    return { calculation, status: { state: 'earned', shown } };
  const why = failed.length === 0 ? [`The cap comes from ${worst?.test}.`] : listed('Not passed:', failed);
  const first = failed[0] && {
    replay: failed[0].replay,
    replayFlags: failed[0].replayFlags,
    view: failed[0].view,
  };
  return { calculation, status: { state: 'lost', why: why.join('\n'), shown, first } };
}

/** Puts the failed checks into one list, and marks the first failure of each of the calculation's two numbers. */
function evidenceOf(...groups: (readonly ScoredFailure[])[]): ItemEvidence[] {
  const decisive = groups.map(([first]) => first?.evidence.findings[0]);
  const all = [...new Set(groups.flat().map(({ evidence }) => evidence))].map((evidence) => ({
    ...evidence,
    findings: evidence.findings.map((finding) => ({ ...finding, isDecisive: decisive.includes(finding) })),
  }));
  const { checks = [], runs = [] } = Object.groupBy(all, ({ seed }) =>
    seed === undefined ? 'checks' : 'runs',
  );
  return [{ findings: checks.flatMap(({ findings }) => findings), remarks: [] }, ...runs];
}

function coverageOf(all: readonly GradedTest[]): ItemEvidence {
  const open = all.filter((result) => !isDecided(result));
  return { ...noEvidence, unchecked: listed('No result:', open) };
}

function listed(label: string, results: readonly GradedTest[]): string[] {
  return [...Map.groupBy(results, ({ why }) => why)].map(
    ([why, group]) =>
      `${label} ${group.map(({ name }) => name).join(', ')}${why === undefined ? '.' : ` (${why})`}`,
  );
}
