/** Reads a part's results from the job `counterexamples`. */
import { testNamed, topicIn } from '../../../sim/counterexamples/tests.ts';
import { topicsWithNeighbours } from '../rubric/counterexample-names.ts';
import type { Part } from '../rubric/rubric.ts';
import { checksOf, finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import { findingOf } from './item-status.ts';
import { isDecided, withoutResult, type GradedTest } from './test-results.ts';
import { describeLayer, isOfRaft } from '../../../sim/counterexamples/layer.ts';
import { isServiceTopic } from '../../../scenario/topics.ts';

export function counterexampleResults(
  part: Part,
  progress: SubmissionProgress,
  names = part.scenarios ?? [],
): GradedTest[] {
  if (names.length > 0 && finalOutcome(progress, 'counterexamples')?.verdict === 'undecided')
    return [withoutResult('counterexamples', progress, 'counterexamples')];
  const { isMasked, areTooMany } = earlierBugsIn(part, progress);
  const topics = topicsWithNeighbours(part);
  const isNeighbour = (name: string): boolean =>
    topics.some((topic) => topic === topicIn(name)) && testNamed(name)?.kind === 'neighbour';
  return checksOf(progress, 'counterexamples')
    .filter(({ check }) => names.includes(check) || isNeighbour(check))
    .map((check) => (isMasked(check) ? maskedResult(check, areTooMany) : resultOf(check)));
}

/**
 * A service's test with snapshots is masked if it fails with harm that the earlier part pays for. It says nothing about
 * snapshots, so it does not count, unless that leaves no more than half of the part's handwritten scenarios.
 */
export function earlierBugsIn(part: Part, progress: SubmissionProgress) {
  const checks = checksOf(progress, 'counterexamples');
  const isEarlierGraded = checks.some(({ check }) => topicIn(check) === 'kv');
  const isMasked = ({ counterexample }: JobCheck): boolean =>
    isEarlierGraded && counterexample?.isOfEarlierPart === true && !isOfRaft(counterexample.layer);
  const names = part.scenarios ?? [];
  const own = checks.filter(({ check }) => names.includes(check) && isHandwritten({ name: check }));
  const masked = own.filter(isMasked).length;
  const shown = own.filter((check) => !isMasked(check) && isDecided(resultOf(check))).length;
  return { isMasked, masked, tests: own.length, areTooMany: masked > 0 && 2 * shown <= own.length };
}

function maskedResult(check: JobCheck, isCounted: boolean): GradedTest {
  const { name, failures = [] } = resultOf(check);
  const why = 'the service does the same harm without snapshots';
  const result = { name, outcome: isCounted ? 'failed' : 'skipped', why } as const;
  if (check.counterexample?.needs === 'kv') return { ...result, failures };
  const [finding] = check.counterexample?.isRepeat === true ? [] : (failures[0]?.evidence.findings ?? []);
  const cost = `No cap, because ${why}, and pays for it in that part. This may still be a second bug.`;
  return {
    ...result,
    ...(finding && { feedback: { ...finding, cost, isUncharged: true, isChargedEarlier: true } }),
  };
}

/** Returns the counterexamples that the aimed search has found in the part's topics. */
export function aimedResults({ scenarios = [] }: Part, progress: SubmissionProgress): GradedTest[] {
  if (finalOutcome(progress, 'aimed')?.verdict === 'undecided')
    return [withoutResult('aimed', progress, 'aimed')];
  return checksOf(progress, 'aimed')
    .filter(
      ({ check, counterexample }) =>
        counterexample !== undefined && scenarios.map(topicIn).includes(topicIn(check)),
    )
    .map(resultOf);
}

/** A generated test can only set a cap. */
export function isHandwritten({ name }: Pick<GradedTest, 'name'>): boolean {
  return testNamed(name)?.kind === 'handwritten';
}

function resultOf(check: JobCheck): GradedTest {
  const { check: name, outcome, text: why, counterexample } = check;
  if (outcome === 'pass') return { name, outcome: 'passed' };
  if (counterexample === undefined) return skippedTest(name, why);
  const { harm, layer, isRepeat } = counterexample;
  const finding = { ...findingOf(check), details: [], harm, atFault: describeLayer(counterexample) };
  if (isOfRaft(layer)) {
    const cost = 'No points, because your Raft is graded in its own lab.';
    return {
      ...skippedTest(
        name,
        `the run ended with harm that ${layer === 'raft' ? 'is' : 'is probably'} the Raft's`,
      ),
      ...(!isRepeat && { feedback: { ...finding, cost, isUncharged: true } }),
    };
  }
  const evidence = { findings: [finding], remarks: [] };
  const { severity = 'progress' } = finding;
  const failure = { test: name, rule: undefined, severity, evidence, counterexample };
  return { name, outcome: 'failed', failures: [failure] };
}

function skippedTest(name: string, why: string): GradedTest {
  const remedy = isServiceTopic(topicIn(name) ?? 'election')
    ? "Run the course's tests, and enter the score with --overrides."
    : "With --skeleton, the course's tests grade this part.";
  return { name, outcome: 'skipped', why, skipped: { reason: `in ${name}, ${why}`, remedy } };
}
