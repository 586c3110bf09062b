/** Sorts the results of a rubric item's test cases by what they show about the node. */
import type { RulesItem } from '../rubric/rubric.ts';
import { checksOf, type SubmissionProgress } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';

/** Test cases that do not apply to the node are in none of the lists. */
export interface CaseTally {
  readonly passed: readonly JobCheck[];
  readonly failed: readonly JobCheck[];
  /** Inconclusive or skipped. */
  readonly undecided: readonly JobCheck[];
}

/**
 * A test case may find a violation of another rule than its own. That fails it only in a rubric with caps or
 * deductions.
 */
export function checksOfItem({ questions, isWeighted }: RulesItem, progress: SubmissionProgress): JobCheck[] {
  const names = new Set(questions);
  return checksOf(progress, 'rules')
    .filter(({ check }) => names.has(check))
    .map((check) => {
      const rule = isWeighted && check.diagnosis?.rule;
      return rule === undefined ? check : { ...check, outcome: 'fail', section: rule };
    });
}

export function tallyOf(checks: readonly JobCheck[]): CaseTally {
  const {
    pass = [],
    fail = [],
    'not-tried': untried = [],
  } = Object.groupBy(checks, ({ outcome }) => outcome);
  return { passed: pass, failed: fail, undecided: untried.filter(({ cause }) => cause !== 'feature') };
}

export function isMostlyDecided({ passed, failed, undecided }: CaseTally): boolean {
  return passed.length + failed.length > undecided.length;
}
