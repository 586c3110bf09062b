/**
 * Ends a test case that a node keeps going for ever. Each wait has a timeout, but a loop of waits has none. The budget
 * is on the cluster's clock, so it holds on every host, and is exact in virtual time.
 */
import type { Harness } from '../harness/harness.ts';
import type { CheckName } from '../harness/outcome.ts';
import { preconditionNotMet, type TestOutcome } from './test-result.ts';

/** For one attempt, or one action of a reproducer. A failure can take over ten, while the lab probes a long log. */
const livenessTimeoutsMax = 40;

/** A slow node may be correct, so the outcome after the budget names no rule. */
export async function withinTimeBudget<Rule extends CheckName>(
  harness: Harness,
  running: Promise<TestOutcome<Rule>>,
): Promise<TestOutcome<Rule>> {
  const { time } = harness;
  const budgetMs = livenessTimeoutsMax * time.livenessTimeoutMs;
  for (let begun = 0; begun < harness.stepNumber;) {
    begun = harness.stepNumber;
    const outcome = await time.within(running, budgetMs);
    if (outcome !== undefined) return outcome;
  }
  const awaited = time.awaited ?? 'the test case runs to its end';
  const seen = `the test case used up its budget of ${Math.round(budgetMs / 1_000)} s`;
  return { ...preconditionNotMet(awaited, seen, time.wasOverloaded), isTimeout: true };
}
