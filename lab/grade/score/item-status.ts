import { describeSkip } from '../../support/check-outcome.ts';
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { failureLines } from '../../conformance/api/doctor.ts';
import {
  finalOutcome,
  jobKey,
  noEvidence,
  type CheckResult,
  type JobEvidence,
  type JobFinding,
  type JobSkip,
  type Job,
  type SubmissionProgress,
} from '../work/job.ts';
import type { Item, PlanItem, RulesItem } from '../rubric/rubric.ts';
import { sumCounts } from '../../support/sum-counts.ts';
import type { ReproducerInfo } from '../../results/report/run-info.ts';
import { checksOfItem, isMostlyDecided, tallyOf } from './case-tally.ts';

/** A failed test case, contract check or property. */
export interface ItemFinding extends JobFinding {
  readonly seen?: string | undefined;
  readonly replay?: string | undefined;
  /** What its bug cost. Set only if the rubric has `deductions`. */
  readonly charge?: {
    /** The points that this item lost. Only the item's first finding of each bug has any. */
    readonly points: number;
    /** The items that lost points for the bug, as `part/item`. */
    readonly items: readonly string[];
    /** The test case, check or property that shows the bug best. */
    readonly bug: string;
  };
}

/** The evidence for a rubric item's result, from one run or one set of checks. */
export interface ItemEvidence extends Omit<JobEvidence, 'smallTest' | 'findings'> {
  readonly findings: readonly ItemFinding[];
  readonly reproducer?: ReproducerInfo;
  readonly seed?: number;
  /** What the node did wrong in the first test case that it failed. */
  readonly seen?: string | undefined;
}

/**
 * The status of a rubric item:
 * - `earned` or `lost`, with the evidence. In a rubric with deductions, a lost item may keep points;
 * - `unsupported`: the node does not list a required feature;
 * - `not-graded`: inconclusive because of the lab or its machine;
 * - `skipped`: the lab cannot test it on this machine;
 * - `pending`, with the next job to run.
 */
export type ItemStatus =
  | { readonly state: 'earned'; readonly shown: readonly ItemEvidence[] }
  | {
      readonly state: 'lost';
      readonly why: string;
      readonly shown: readonly ItemEvidence[];
      /** In a rubric with deductions: the item's status if its failed test cases are ignored, unless it is a pass. */
      readonly remainder?: ItemStatus;
    }
  | { readonly state: 'unsupported'; readonly why: string; readonly reason?: string }
  | { readonly state: 'not-graded'; readonly why: string }
  | { readonly state: 'skipped'; readonly why: string; readonly skipped: JobSkip }
  | { readonly state: 'pending'; readonly next: Job | undefined };

export function itemStatus(part: string, item: Item, progress: SubmissionProgress): ItemStatus {
  const contract = finalOutcome(progress, 'contract');
  if (contract?.verdict !== 'examined') return { state: 'pending', next: { kind: 'contract' } };
  const { checks, features } = contract;
  if (item.kind === 'contract') {
    const itemChecks = checks.filter(({ section }) => item.sections.includes(section));
    return checksStatus(itemChecks, describeFailedChecks);
  }
  const test = testFor(item, progress);
  const missingFeatures = test?.needs.filter((feature) => !features.includes(feature)) ?? ['rpc'];
  if (test === undefined || missingFeatures.length > 0) return unsupported(missingFeatures);
  const status = test.kind === 'rules' ? rulesStatus(test, progress) : planStatus(part, test, progress);
  return item.kind === 'rules' && item.isWeighted ? withFailedCases(status, item, progress) : status;
}

function withFailedCases(remainder: ItemStatus, item: RulesItem, progress: SubmissionProgress): ItemStatus {
  const status = checksStatus(tallyOf(checksOfItem(item, progress)).failed, describeViolatedRules);
  if (status.state !== 'lost' || remainder.state === 'pending') return remainder;
  const shown = [...('shown' in remainder ? remainder.shown : []), ...status.shown];
  return { ...status, shown, ...(remainder.state !== 'earned' && { remainder }) };
}

/**
 * Returns the test that grades a rubric item. This is normally the item itself. But conformance tests need
 * the `rpc` feature. For a node without that feature, the result is the item's fallback plan, or undefined if
 * the item has none. The plan also decides if no test case failed, but some gave no result for a student's
 * raft.go. In a rubric with deductions, it runs only if at least half gave none, or if no test case applies.
 */
export function testFor<I extends Item>(item: I, progress: SubmissionProgress): I | PlanItem | undefined {
  if (item.kind !== 'rules') return item;
  const contract = progress.get('contract')?.outcome;
  if (contract?.verdict !== 'examined' || !contract.features.includes('rpc')) return item.otherwise;
  const checks = checksOfItem(item, progress);
  const tally = tallyOf(checks);
  const isUnreadable = checks.some(({ cause }) => cause === 'unmapped' || cause === 'unexplained');
  const appliesNone = checks.length > 0 && checks.every(({ cause }) => cause === 'feature');
  const needsRun = item.isWeighted
    ? appliesNone || (isUnreadable && !isMostlyDecided(tally))
    : isUnreadable && tally.failed.length === 0;
  return needsRun ? (item.otherwise ?? item) : item;
}

function rulesStatus(item: RulesItem, progress: SubmissionProgress): ItemStatus {
  if (item.questions.length === 0)
    return skippedStatus({
      reason: 'the item selects only advisory test cases, which never fail a node',
      remedy: 'In the rubric, select a Raft rule whose test cases can fail a node.',
    });
  const outcome = finalOutcome(progress, 'rules');
  if (outcome === undefined) return { state: 'pending', next: { kind: 'rules' } };
  if (outcome.verdict !== 'examined')
    return { state: 'not-graded', why: outcome.findings[0]?.summary ?? 'The test cases were not run.' };
  const itemChecks = checksOfItem(item, progress);
  const status = item.isWeighted
    ? remainderStatus(itemChecks)
    : checksStatus(itemChecks, describeViolatedRules);
  const missing = item.questions.filter((name) => !itemChecks.some(({ check }) => check === name));
  if (missing.length === 0 || status.state === 'lost') return status;
  return skippedStatus({
    reason: `there is no result for ${missing.join(', ')}`,
    remedy: 'If this version of the lab no longer has these test cases, add --regrade.',
  });
}

/**
 * Returns the status of an item with deductions, apart from its failed test cases. Such an item has dozens of test
 * cases, so a minority without a result is only listed. Overload is the exception: another attempt can decide those
 * test cases, and a submission could cause it to avoid them.
 */
function remainderStatus(checks: readonly CheckResult[]): ItemStatus {
  const tally = tallyOf(checks);
  const { passed, failed, undecided } = tally;
  const overloaded = undecided.filter(({ cause }) => cause === 'lab');
  if (overloaded.length > 0) return checksStatus(overloaded, describeViolatedRules);
  if (isMostlyDecided(tally)) {
    const unchecked = [...Map.groupBy(undecided, ({ text }) => text)].map(
      ([text, group]) => `No result for ${group.map(({ check }) => check).join(', ')}: ${text}`,
    );
    return { state: 'earned', shown: [{ ...noEvidence, examined: examinedBy(passed), unchecked }] };
  }
  // The node is to blame only if it prevented more test cases than the machine did.
  const skipped = undecided.filter((check) => check.skipped !== undefined);
  const deciding =
    2 * skipped.length > undecided.length ? skipped : checks.filter((check) => !failed.includes(check));
  return checksStatus(deciding, describeViolatedRules);
}

function examinedBy(passed: readonly CheckResult[]): ItemEvidence['examined'] {
  return sumCounts([{ checks: passed.length }, ...passed.map((check) => check.examined)]);
}

function describeFailedChecks(failed: readonly CheckResult[]): string {
  const names = failed.map(({ check }) => check).join(', ');
  return failed.length === 1
    ? `The API check ${names} failed.`
    : `${failed.length} API checks failed: ${names}.`;
}

function describeViolatedRules(failed: readonly CheckResult[]): string {
  const rules = [...new Set(failed.map(({ section }) => section))];
  return `The node violates ${rules.length === 1 ? 'the rule' : 'the rules'} ${rules.join(', ')}.`;
}

function checksStatus(
  itemChecks: readonly CheckResult[],
  describeFailures: typeof describeFailedChecks,
): ItemStatus {
  const failed = itemChecks.filter(({ outcome }) => outcome === 'fail');
  if (failed.length > 0) {
    const [{ seen, replay } = {}] = failed;
    const evidence = {
      findings: failed.map(findingOf),
      remarks: [],
      seen,
      ...(replay !== undefined && { replay }),
    };
    return { state: 'lost', why: describeFailures(failed), shown: [evidence] };
  }
  const untried = itemChecks.filter(({ outcome }) => outcome === 'not-tried');
  const byLab = untried.find(({ cause }) => cause === 'lab');
  const skipped = untried.find((check) => check.skipped !== undefined)?.skipped;
  if (byLab !== undefined && skipped === undefined)
    return {
      state: 'not-graded',
      why: `${byLab.check} was inconclusive: ${byLab.text}`,
    };
  const blocked = untried.filter(({ cause }) => cause === 'earlier-failure' || cause === 'unexplained');
  if (blocked.length > 0 && byLab === undefined)
    return {
      state: 'lost',
      why: `An earlier failure prevented these checks: ${blocked.map(({ check }) => check).join(', ')}.`,
      shown: [],
    };
  if (skipped !== undefined) return skippedStatus(skipped);
  // The remaining checks that did not run do not apply to this node, so ignore them.
  const passed = itemChecks.filter(({ outcome }) => outcome === 'pass');
  if (passed.length === 0)
    return {
      state: 'unsupported',
      why: itemChecks[0]?.text ?? 'There is no API check for this rubric item.',
      ...(itemChecks[0]?.reason !== undefined && { reason: itemChecks[0].reason }),
    };
  return { state: 'earned', shown: [{ ...noEvidence, examined: examinedBy(passed) }] };
}

export function skippedStatus(skipped: JobSkip): ItemStatus {
  return { state: 'skipped', why: `Not tested: ${describeSkip(skipped)}`, skipped };
}

function findingOf(result: CheckResult): ItemFinding {
  const { check, says, text, failure, output = [], diagnosis, seen, replay } = result;
  const report = failure === undefined ? text : failureLines(failure).join('\n');
  return {
    property: check,
    summary: says,
    details: [...report.split('\n'), ...output],
    expected: failure?.expected,
    seen: seen ?? failure?.seen,
    replay,
    ...(diagnosis ?? (failure && contractDiagnosis(result))),
  };
}

/** The checks and sections of the contract that test a Raft rule, and thus fail together with its test cases. */
const contractRules: Readonly<Partial<Record<string, RaftRuleName>>> = {
  'restart-keeps-data': 'log-remembered',
  'kill-keeps-data': 'log-remembered',
  reading: 'reads-need-round',
  'exactly-once': 'retries-once',
};

function contractDiagnosis({ check, section }: CheckResult): CheckResult['diagnosis'] {
  const rule = contractRules[check] ?? contractRules[section];
  return rule && { rule, ...raftRules[rule].impact };
}

/** Returns one job for each seed. */
export function planJobs(part: string, { name, plan, seeds }: PlanItem): Extract<Job, { kind: 'plan' }>[] {
  return seeds.map((seed) => ({ kind: 'plan', part, item: name, plan: { ...plan, seed } }));
}

function planStatus(part: string, item: PlanItem, progress: SubmissionProgress): ItemStatus {
  const passed: ItemEvidence[] = [];
  let inconclusiveReason: string | undefined;
  let skipped: JobSkip | undefined;
  for (const job of planJobs(part, item)) {
    const jobProgress = progress.get(jobKey(job));
    if (jobProgress?.settled !== true) return { state: 'pending', next: job };
    const { outcome, attempts } = jobProgress;
    if (outcome.verdict === 'examined')
      throw new TypeError(`${jobKey(job)} is a plan, but its outcome is a list of checks`);
    const { verdict: _, smallTest: reproducer, ...evidence } = outcome;
    const shown = { ...evidence, ...(reproducer && { reproducer }), seed: job.plan.seed };
    if (outcome.verdict === 'pass') passed.push(shown);
    else if (outcome.verdict === 'skipped') skipped ??= outcome.skipped;
    else if (outcome.verdict === 'fail')
      return { state: 'lost', why: 'A run failed.', shown: [...passed, shown] };
    else if (outcome.cause === 'node')
      return {
        state: 'lost',
        why: `The node did too little work for a verdict (${runs(attempts)}).`,
        shown: [...passed, shown],
      };
    // This run was inconclusive. Check the remaining seeds anyway, because one of them could show a failure.
    else
      inconclusiveReason ??= `Inconclusive because of the lab or the machine (${runs(attempts)}): ${outcome.findings[0]?.summary ?? 'reason unknown'}`;
  }
  if (skipped !== undefined) return skippedStatus(skipped);
  return inconclusiveReason === undefined
    ? { state: 'earned', shown: passed }
    : { state: 'not-graded', why: inconclusiveReason };
}

function unsupported(missingFeatures: readonly string[]): ItemStatus {
  const reason = `the node does not list ${missingFeatures.map((feature) => `"${feature}"`).join(' and ')} among the features in its status.`;
  return { state: 'unsupported', why: `Not tried: ${reason}`, reason };
}

function runs(count: number): string {
  return count === 1 ? 'one run' : `${count} runs`;
}
