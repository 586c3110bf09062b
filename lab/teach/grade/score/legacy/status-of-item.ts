/** Decides whether an item is earned or lost as a whole. */
import { sumCounts } from '../../../../support/sum-counts.ts';
import type { Item, PlanItem, RulesItem } from '../../rubric/rubric.ts';
import { finalOutcome, jobKey, type SubmissionProgress } from '../../work/job.ts';
import { noEvidence, type JobCheck, type JobSkip } from '../../work/job-outcome.ts';
import { checksOfItem, isMostlyDecided, tallyOf } from '../../jobs/case-tally.ts';
import { planJobs, testFor } from '../../jobs/item-jobs.ts';
import { findingOf, skippedStatus, unsupported, type ItemEvidence, type ItemStatus } from '../item-status.ts';

export function itemStatus(part: string, item: Item, progress: SubmissionProgress): ItemStatus {
  const contract = finalOutcome(progress, 'contract');
  if (contract?.verdict !== 'examined') return { state: 'pending' };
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

function rulesStatus(item: RulesItem, progress: SubmissionProgress): ItemStatus {
  if (item.questions.length === 0)
    return skippedStatus({
      reason: 'the item selects only advisory test cases, which never fail a node',
      remedy: 'In the rubric, select a Raft rule whose test cases can fail a node.',
    });
  const outcome = finalOutcome(progress, 'rules');
  if (outcome === undefined) return { state: 'pending' };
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
function remainderStatus(checks: readonly JobCheck[]): ItemStatus {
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

function examinedBy(passed: readonly JobCheck[]): ItemEvidence['examined'] {
  return sumCounts([{ checks: passed.length }, ...passed.map((check) => check.examined)]);
}

function describeFailedChecks(failed: readonly JobCheck[]): string {
  const names = failed.map(({ check }) => check).join(', ');
  return failed.length === 1
    ? `The API check ${names} failed.`
    : `${failed.length} API checks failed: ${names}.`;
}

function describeViolatedRules(failed: readonly JobCheck[]): string {
  const rules = [...new Set(failed.map(({ section }) => section))];
  return `The node violates ${rules.length === 1 ? 'the rule' : 'the rules'} ${rules.join(', ')}.`;
}

function checksStatus(
  itemChecks: readonly JobCheck[],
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

function planStatus(part: string, item: PlanItem, progress: SubmissionProgress): ItemStatus {
  const passed: ItemEvidence[] = [];
  let inconclusiveReason: string | undefined;
  let skipped: JobSkip | undefined;
  for (const job of planJobs(part, item)) {
    const jobProgress = progress.get(jobKey(job));
    if (jobProgress?.settled !== true) return { state: 'pending' };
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

function runs(count: number): string {
  return count === 1 ? 'one run' : `${count} runs`;
}
