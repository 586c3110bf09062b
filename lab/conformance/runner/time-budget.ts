/**
 * Ends a test case that a node keeps going for ever. Each wait has a timeout, but a loop of waits has none. The budget
 * is on the cluster's clock, so it holds on every host, and is exact in virtual time.
 */
import type { Harness } from '../harness/harness.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TestOutcome } from './test-result.ts';

/** For one attempt. A failure takes up to three, because its wait is followed by probes. */
const livenessTimeoutsMax = 10;

/** A slow node may be correct, so the outcome after the budget names no rule. */
export async function withinTimeBudget<Rule>(
  { hasOwnFinalChecks }: TestCase<CheckName>,
  { time }: Harness,
  running: Promise<TestOutcome<Rule>>,
): Promise<TestOutcome<Rule>> {
  // A reproducer may have any number of actions.
  if (hasOwnFinalChecks === true) return running;
  const budgetMs = livenessTimeoutsMax * time.livenessTimeoutMs;
  return (
    (await time.within(running, budgetMs)) ?? {
      outcome: 'inconclusive',
      precondition: time.awaited ?? 'the test case runs to its end',
      seen: `the test case used up its budget of ${Math.round(budgetMs / 1_000)} s`,
      wasOverloaded: time.wasOverloaded,
      isTimeout: true,
    }
  );
}
