/** Chooses between the test cases of a rubric item and its plan. */
import type { Item, Part, PlanItem, RulesItem } from '../rubric/rubric.ts';
import { checksOf, finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';

/**
 * Returns what grades a rubric item. This is normally the item itself. But conformance tests need the `rpc` feature.
 * For a node without that feature, the result is the item's fallback plan, or undefined if the item has none.
 */
export function testFor<I extends Item>(item: I, progress: SubmissionProgress): I | PlanItem | undefined {
  if (item.kind !== 'rules') return item;
  if (!featuresOf(progress).includes('rpc')) return item.otherwise;
  return needsFallback(checksOfItem(item, progress)) ? (item.otherwise ?? item) : item;
}

/** The plan also decides if no test case applies, or if at least half gave no result for a student's raft.go. */
function needsFallback(checks: readonly JobCheck[]): boolean {
  const applicable = checks.filter(({ outcome, cause }) => outcome !== 'not-tried' || cause !== 'feature');
  const undecided = applicable.filter(({ outcome }) => outcome === 'not-tried');
  if (applicable.length === 0) return checks.length > 0;
  const isUnreadable = checks.some(({ cause }) => cause === 'unmapped' || cause === 'unexplained');
  return isUnreadable && 2 * undecided.length >= applicable.length;
}

/** A test case that finds a violation of another rule than its own has failed too. */
export function checksOfItem({ cases }: RulesItem, progress: SubmissionProgress): JobCheck[] {
  const names = new Set(cases);
  return checksOf(progress, 'rules')
    .filter(({ check }) => names.has(check))
    .map((check) => {
      const rule = check.diagnosis?.rule;
      return rule === undefined ? check : { ...check, outcome: 'fail', section: rule };
    });
}

/** The plans of a rubric are functional tests. The course's own replace them, if they build with the submission. */
export function runsPlans({ courseTests }: Part, progress: SubmissionProgress): boolean {
  const verdict = finalOutcome(progress, 'skeleton-tests')?.verdict;
  return courseTests === undefined || verdict === undefined || verdict === 'skipped';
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
