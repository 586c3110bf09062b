/** Chooses between the test cases of a rubric item and its plan. */
import { needsFallback } from '../../stages/fallback.ts';
import type { Item, Part, PlanItem } from '../rubric/rubric.ts';
import { finalOutcome, type Job, type SubmissionProgress } from '../work/job.ts';
import { checksOfItem, tallyOf } from './case-tally.ts';

/**
 * Returns the test that grades a rubric item. This is normally the item itself. But conformance tests need
 * the `rpc` feature. For a node without that feature, the result is the item's fallback plan, or undefined if
 * the item has none. The plan also decides if no test case failed, but some gave no result for a student's
 * raft.go. With caps or deductions, it runs only if at least half gave none, or if no test case applies.
 */
export function testFor<I extends Item>(item: I, progress: SubmissionProgress): I | PlanItem | undefined {
  if (item.kind !== 'rules') return item;
  if (!featuresOf(progress).includes('rpc')) return item.otherwise;
  const checks = checksOfItem(item, progress);
  const tally = tallyOf(checks);
  const isUnreadable = checks.some(({ cause }) => cause === 'unmapped' || cause === 'unexplained');
  const counts = { decided: tally.passed.length + tally.failed.length, undecided: tally.undecided.length };
  const needsRun = item.isWeighted
    ? checks.length > 0 && needsFallback({ ...counts, isUnreadable })
    : isUnreadable && tally.failed.length === 0;
  return needsRun ? (item.otherwise ?? item) : item;
}

/** The plans of a rubric are functional tests. The course's own replace them, if they build with the submission. */
export function runsPlans({ courseTests }: Part, progress: SubmissionProgress): boolean {
  const verdict = finalOutcome(progress, 'skeleton-tests')?.verdict;
  return courseTests === undefined || verdict === undefined || verdict === 'skipped';
}

/** Returns one job for each seed. */
export function planJobs(part: string, { name, plan, seeds }: PlanItem): Extract<Job, { kind: 'plan' }>[] {
  return seeds.map((seed) => ({ kind: 'plan', part, item: name, plan: { ...plan, seed } }));
}

export function featuresOf(progress: SubmissionProgress): readonly string[] {
  const first = (progress.get('contract') ?? progress.get('counterexamples'))?.outcome;
  return first?.verdict === 'examined' ? first.features : [];
}

export function missingFeatures(
  { needs = [] }: Partial<Pick<PlanItem, 'needs'>>,
  progress: SubmissionProgress,
): string[] {
  return needs.filter((feature) => !featuresOf(progress).includes(feature));
}
