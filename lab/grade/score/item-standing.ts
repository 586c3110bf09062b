import { describeSkip } from '../../support/check-outcome.ts';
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
import { sumCounts } from './sum-counts.ts';

/** The evidence of one run or examination about an item. */
export interface ItemEvidence extends JobEvidence {
  readonly seed?: number;
  /** The wrong behaviour of the node in the first question that it failed. */
  readonly seen?: string | undefined;
}

/**
 * How an item stands: `earned`; `lost`, with its evidence; `unsupported`, since the node does not list a
 * feature; `not-graded` through the lab's fault; `skipped`, since the lab cannot test it here; or `pending`, with
 * the job that comes next.
 */
export type ItemStanding =
  | { readonly state: 'earned'; readonly shown: readonly ItemEvidence[] }
  | { readonly state: 'lost'; readonly why: string; readonly shown: readonly ItemEvidence[] }
  | { readonly state: 'unsupported'; readonly why: string }
  | { readonly state: 'not-graded'; readonly why: string }
  | { readonly state: 'skipped'; readonly why: string; readonly skipped: JobSkip }
  | { readonly state: 'pending'; readonly next: Job | undefined };

export function itemStanding(part: string, item: Item, progress: SubmissionProgress): ItemStanding {
  const contract = finalOutcome(progress, 'contract');
  if (contract?.verdict !== 'examined') return { state: 'pending', next: { kind: 'contract' } };
  const { checks, features } = contract;
  if (item.kind === 'contract') {
    const mine = checks.filter(({ section }) => item.sections.includes(section));
    return checksStanding(mine, failedChecksInWords);
  }
  const test = testFor(item, features);
  const lacking = test?.needs.filter((feature) => !features.includes(feature)) ?? ['rpc'];
  if (test === undefined || lacking.length > 0) return unsupported(lacking);
  return test.kind === 'rules' ? rulesStanding(test, progress) : planStanding(part, test, progress);
}

/** Nodes that do not list `rpc` run the item's plan, if it has one. */
export function testFor<I extends Item>(item: I, features: readonly string[]): I | PlanItem | undefined {
  return item.kind === 'rules' && !features.includes('rpc') ? item.otherwise : item;
}

function rulesStanding(item: RulesItem, progress: SubmissionProgress): ItemStanding {
  if (item.questions.length === 0)
    return skippedStanding({
      reason: 'the item names only advice, which fails no node',
      remedy: 'Name a rule with test cases in the rubric.',
    });
  const outcome = finalOutcome(progress, 'rules');
  if (outcome === undefined) return { state: 'pending', next: { kind: 'rules' } };
  if (outcome.verdict !== 'examined')
    return { state: 'not-graded', why: outcome.findings[0]?.summary ?? 'The rules were not asked.' };
  const mine = outcome.checks.filter(({ check }) => item.questions.includes(check));
  const standing = checksStanding(mine, brokenRulesInWords);
  const missing = item.questions.filter((name) => !mine.some(({ check }) => check === name));
  if (missing.length === 0 || standing.state === 'lost') return standing;
  return skippedStanding({
    reason: `there is no result for ${missing.join(', ')}`,
    remedy: 'If this version of the lab no longer has these test cases, add --regrade.',
  });
}

function failedChecksInWords(failed: readonly CheckResult[]): string {
  const names = failed.map(({ check }) => check).join(', ');
  return failed.length === 1
    ? `The doctor’s check ${names} fails.`
    : `${failed.length} of the doctor’s checks fail: ${names}.`;
}

function brokenRulesInWords(failed: readonly CheckResult[]): string {
  const rules = [...new Set(failed.map(({ section }) => section))];
  return `The node breaks ${rules.length === 1 ? 'the rule' : 'the rules'} ${rules.join(', ')}.`;
}

function checksStanding(mine: readonly CheckResult[], inWords: typeof failedChecksInWords): ItemStanding {
  const failed = mine.filter(({ outcome }) => outcome === 'fail');
  if (failed.length > 0) {
    const evidence = { findings: failed.map(findingOf), remarks: [], seen: failed[0]?.seen };
    return { state: 'lost', why: inWords(failed), shown: [evidence] };
  }
  const untried = mine.filter(({ outcome }) => outcome === 'not-tried');
  const byLab = untried.find(({ cause }) => cause === 'lab');
  const skipped = untried.find((check) => check.skipped !== undefined)?.skipped;
  if (byLab !== undefined && skipped === undefined)
    return { state: 'not-graded', why: `The lab could not decide ${byLab.check}: ${byLab.text}` };
  const blocked = untried.filter(({ cause }) => cause === 'earlier-failure');
  if (blocked.length > 0 && byLab === undefined)
    return {
      state: 'lost',
      why: `An earlier failure stood in the way of ${blocked.map(({ check }) => check).join(', ')}.`,
      shown: [],
    };
  if (skipped !== undefined) return skippedStanding(skipped);
  // The other checks that were not tried do not apply to this node.
  const passed = mine.filter(({ outcome }) => outcome === 'pass');
  if (passed.length === 0)
    return { state: 'unsupported', why: mine[0]?.text ?? 'The doctor has no check for this.' };
  const examined = sumCounts([{ checks: passed.length }, ...passed.map((check) => check.examined)]);
  return { state: 'earned', shown: [{ ...noEvidence, examined }] };
}

function skippedStanding(skipped: JobSkip): ItemStanding {
  return { state: 'skipped', why: `Not tested: ${describeSkip(skipped)}`, skipped };
}

function findingOf({ check, says, text, failure }: CheckResult): JobFinding {
  const report = failure === undefined ? text : failureLines(failure).join('\n');
  return { property: check, summary: says, details: report.split('\n') };
}

/** One for each seed. */
export function planJobs(part: string, { name, plan, seeds }: PlanItem): Extract<Job, { kind: 'plan' }>[] {
  return seeds.map((seed) => ({ kind: 'plan', part, item: name, plan: { ...plan, seed } }));
}

function planStanding(part: string, item: PlanItem, progress: SubmissionProgress): ItemStanding {
  const passed: ItemEvidence[] = [];
  let doubt: string | undefined;
  let skipped: JobSkip | undefined;
  for (const job of planJobs(part, item)) {
    const jobProgress = progress.get(jobKey(job));
    if (jobProgress?.settled !== true) return { state: 'pending', next: job };
    const { outcome, attempts } = jobProgress;
    if (outcome.verdict === 'examined') throw new TypeError(`${jobKey(job)} is no examination`);
    const { verdict: _, ...evidence } = outcome;
    const shown = { ...evidence, seed: job.plan.seed };
    if (outcome.verdict === 'pass') passed.push(shown);
    else if (outcome.verdict === 'skipped') skipped ??= outcome.skipped;
    else if (outcome.verdict === 'fail')
      return { state: 'lost', why: 'A run did not pass.', shown: [...passed, shown] };
    else if (outcome.cause === 'node')
      return {
        state: 'lost',
        why: `The node did too little to show it (${runs(attempts)}).`,
        shown: [...passed, shown],
      };
    // A later seed may still lose the points for good.
    else
      doubt ??= `Undecided through the lab's or the machine's fault (${runs(attempts)}): ${outcome.findings[0]?.summary ?? 'no reason is known'}`;
  }
  if (skipped !== undefined) return skippedStanding(skipped);
  return doubt === undefined ? { state: 'earned', shown: passed } : { state: 'not-graded', why: doubt };
}

function unsupported(lacking: readonly string[]): ItemStanding {
  return {
    state: 'unsupported',
    why: `Not tried: the node does not list ${lacking.map((feature) => `"${feature}"`).join(' and ')} among the features in its status.`,
  };
}

function runs(count: number): string {
  return count === 1 ? 'one run' : `${count} runs`;
}
