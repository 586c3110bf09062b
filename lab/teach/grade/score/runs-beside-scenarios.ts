/**
 * Makes a bug of a node with its own messages cost points once. Whether a run with real clocks shows a bug's harm is
 * chance, and so is the part whose run does. So a run's share counts only whether the cluster works. Its harm sets a
 * cap, unless a counterexample or an earlier run has set one.
 */
import type { GradedTest, ScoredFailure } from './test-results.ts';

export const losesData = ({ severity }: ScoredFailure): boolean => severity === 'data';

const cost = 'No further points, because a bug that has already cost points can cause this too.';

/**
 * @param isCharged whether the scenarios have shown a bug that loses data
 * @returns a function to apply to each run, in the order of the rubric
 */
export function chargingOnce(isCharged: boolean): (run: GradedTest) => GradedTest {
  let hasPaid = isCharged;
  return (run) => {
    const { failures = [], ...rest } = run;
    const [harm] = failures.filter(losesData);
    if (harm === undefined) return run;
    const [finding] = harm.evidence.findings;
    const charge = hasPaid
      ? finding && { feedback: { ...finding, cost, isUncharged: true as const } }
      : { failures };
    hasPaid = true;
    return { ...rest, ...charge, outcome: 'passed' };
  };
}
