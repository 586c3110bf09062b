/** Turns the outcomes of jobs into the results of single tests, whichever stage ran them. */
import type { Severity } from '../../../check/rules/impacts.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import { selectsCheck } from '../rubric/api-checks.ts';
import { stepOf, type Item, type Part } from '../rubric/rubric.ts';
import { checksOf, finalOutcome, jobKey, type SubmissionProgress } from '../work/job.ts';
import { asOneFailure, type JobCheck, type JobSkip } from '../work/job-outcome.ts';
import { planTests } from '../rubric-tests/list-tests.ts';
import type { PlanTest, SearchTest } from '../rubric-tests/rubric-test.ts';
import { checksOfItem, featuresOf, missingFeatures, runsPlans, testFor } from '../rubric-tests/item-tests.ts';
import {
  findingOf,
  provenRuleOf,
  type ItemEvidence,
  type Replayable,
  type ItemFinding,
} from './item-status.ts';
import { afterWaivers } from './waivers.ts';
import { staleReadRule } from '../../../conformance/api/checks/restarts.ts';

export interface ScoredFailure extends Pick<JobCheck, 'counterexample'> {
  readonly test: string;
  /** The rule whose part the failure caps. A crash or a timeout has none. */
  readonly rule: string | undefined;
  readonly severity: Severity;
  readonly evidence: ItemEvidence;
}

/**
 * Worst first. A test with only a harmless failure has passed.
 * - `spoiled`: the lab or its machine is at fault, and another attempt may decide it.
 * - `blocked`: the node did not get as far as the test needs.
 * - `skipped`: the lab cannot run it here, or on this design.
 */
const outcomes = ['failed', 'spoiled', 'blocked', 'skipped', 'passed'] as const;

/** `replay` or `replayFlags` repeats a test that did not pass, although it has no failure. */
export interface GradedTest extends Replayable {
  readonly name: string;
  readonly outcome: (typeof outcomes)[number];
  readonly failures?: readonly ScoredFailure[];
  /** Why the test did not pass, if no failure shows that. */
  readonly why?: string;
  readonly skipped?: JobSkip | undefined;
  /** What failed without costing points. */
  readonly feedback?: ItemFinding;
  /** The runs without a failure. */
  readonly runs?: readonly ItemEvidence[];
}

export const isDecided = ({ outcome }: GradedTest): boolean => outcome === 'passed' || outcome === 'failed';

export function failuresIn(results: readonly GradedTest[]): ScoredFailure[] {
  return results.flatMap(({ failures = [] }) => failures);
}

/** Returns one result that has the worst outcome of all, or none if no test applies. */
export function combined(name: string, results: readonly GradedTest[]): GradedTest[] {
  const failures = failuresIn(results);
  const runs = results.flatMap((result) => result.runs ?? []);
  const feedback = results.find((result) => result.feedback !== undefined)?.feedback;
  return results
    .toSorted((a, b) => outcomes.indexOf(a.outcome) - outcomes.indexOf(b.outcome))
    .slice(0, 1)
    .map((worst) => ({ ...worst, name, failures, runs, ...(feedback && { feedback }) }));
}

/** Each test case is a test. The API checks of an item are one test, and so are the runs of its plan. */
export function resultsOfItem(part: Part, item: Item, progress: SubmissionProgress): GradedTest[] {
  const { name } = item;
  const test = testFor(item, progress);
  const stepFlags = item.checkpoint && `--step ${stepOf(item)}`;
  const missing = test === undefined ? ['rpc'] : missingFeatures(test, progress);
  if (missing.length > 0) {
    const why = `the node does not list ${missing.join(' and ')} among its features`;
    return (item.kind === 'rules' ? item.cases : [name]).map((each) => ({
      name: each,
      outcome: 'failed',
      why,
      replayFlags: stepFlags,
    }));
  }
  if (item.kind === 'contract') {
    const isOfReads = ({ diagnosis }: JobCheck): boolean =>
      diagnosis?.rule === staleReadRule && stepFlags === undefined && !part.judgedBy.includes('linearizable');
    const checks = checksOf(progress, 'contract').filter(({ check, section }) =>
      selectsCheck(item, check, section),
    );
    return combined(
      name,
      checks.flatMap((check) => (isOfReads(check) ? staleRead(check) : resultOfCheck(check, stepFlags))),
    );
  }
  const runs = combined(
    name,
    planTests(part, item, progress).map((run) => resultOfRun(name, run, progress)),
  );
  if (item.kind === 'plan' || !featuresOf(progress).includes('rpc')) return runs;
  const checks = checksOfItem(item, progress);
  const cases = item.cases.flatMap((each): GradedTest[] => {
    const check = checks.find((result) => result.check === each);
    if (check === undefined) return [withoutResult(each, progress, 'rules')];
    return resultOfCheck(afterWaivers(item, check), stepFlags);
  });
  return runs.length === 0 ? cases : [...cases.filter(isDecided), ...runs];
}

/** Returns undefined if the part has no tests in the skeleton, or if they do not build with this submission. */
export function resultsOfCourseTests(part: Part, progress: SubmissionProgress): GradedTest[] | undefined {
  if (runsPlans(part, progress)) return undefined;
  return part.courseTests?.flatMap((name): GradedTest[] => {
    const check = checksOf(progress, 'skeleton-tests').find((result) => result.check === name);
    if (check === undefined) return [withoutResult(name, progress, 'skeleton-tests')];
    // A test that ends on neither clock has not passed. The grade is then marked for review.
    const replayFlags = check.replayFlags ?? `--stage course-tests --only '^${name}$'`;
    if (check.cause === 'unexplained')
      return [{ name, outcome: 'failed', why: check.text, replay: check.replay, replayFlags }];
    return resultOfCheck(check, replayFlags);
  });
}

export function withoutResult(name: string, progress: SubmissionProgress, job: string): GradedTest {
  const outcome = finalOutcome(progress, job);
  const why = outcome?.verdict === 'undecided' ? outcome.findings[0]?.summary : undefined;
  return {
    name,
    outcome: 'spoiled',
    why: why ?? 'it has no result',
  };
}

/** The write was there, so the check has shown what this part is about. */
function staleRead(check: JobCheck): GradedTest {
  const cost = 'No points in this part, because the write was not lost. The read was stale.';
  return { name: check.check, outcome: 'passed', feedback: { ...findingOf(check), cost } };
}

/** @param usualFlags repeat a check that has no flags of its own */
function resultOfCheck(check: JobCheck, usualFlags = `--only ${check.check}`): GradedTest[] {
  const { check: name, outcome, cause, text: why, skipped, diagnosis, replayFlags = usualFlags } = check;
  if (outcome === 'not-tried') {
    if (cause === 'feature' || cause === 'unreported') return [];
    // Some API checks are about responses that a correct node need never give. They have no remedy.
    if (cause === 'no-evidence' && skipped === undefined) return [];
    if (cause === 'earlier-failure')
      return [{ name, outcome: 'blocked', why, replayFlags, view: check.view }];
    return [{ name, outcome: cause === 'lab' ? 'spoiled' : 'skipped', why, skipped }];
  }
  if (outcome === 'pass' && diagnosis === undefined) return [{ name, outcome: 'passed' }];
  const finding = findingOf(check);
  const { severity = 'progress', symptom } = finding;
  const rule = symptom === undefined ? finding.rule : undefined;
  const evidence = { findings: [{ ...finding, violated: provenRuleOf(finding), replayFlags }], remarks: [] };
  const hasPassed = outcome === 'pass' || severity === 'harmless';
  return [
    { name, outcome: hasPassed ? 'passed' : 'failed', failures: [{ test: name, rule, severity, evidence }] },
  ];
}

export function resultOfRun(
  name: string,
  job: PlanTest | SearchTest,
  progress: SubmissionProgress,
): GradedTest {
  const outcome = finalOutcome(progress, jobKey(job));
  if (outcome === undefined || outcome.verdict === 'examined')
    throw new TypeError(`${jobKey(job)} has no run`);
  const evidence: ItemEvidence = { ...outcome, ...(job.kind === 'plan' && { seed: job.plan.seed }) };
  switch (outcome.verdict) {
    case 'pass':
      return { name, outcome: 'passed', runs: [evidence] };
    case 'skipped':
      return { name, outcome: 'skipped', why: describeSkip(outcome.skipped), skipped: outcome.skipped };
    case 'undecided':
      return outcome.cause === 'lab'
        ? { name, outcome: 'spoiled', why: outcome.findings[0]?.summary ?? 'reason unknown' }
        : {
            name,
            outcome: 'failed',
            why: 'the node did too little work for a verdict',
            runs: [evidence],
            replay: evidence.replay,
          };
    case 'fail': {
      const failures = bySeed(evidence).map((run) => ({
        test: `${name}, seed ${run.seed}`,
        ...asOneFailure(run.findings),
        evidence: run,
      }));
      return {
        name,
        outcome: failures.every(({ severity }) => severity === 'harmless') ? 'passed' : 'failed',
        failures,
      };
    }
  }
}

function bySeed(evidence: ItemEvidence): ItemEvidence[] {
  if (evidence.seed !== undefined) return [evidence];
  return [...Map.groupBy(evidence.findings, ({ seed = 1 }) => seed)].map(([seed, findings]) => ({
    findings,
    remarks: [],
    seed,
    run: `${evidence.run}/seed-${seed}`,
    replay: `${evidence.replay}/seed-${seed}`,
  }));
}
