/**
 * Assertions for any test runner. Each throws an `AssertionError` with the evidence if its check failed, and
 * also if the check was inconclusive, because such a result proves nothing.
 */
import { AssertionError } from 'node:assert';
import {
  checkLinearizable,
  checkOneLeaderPerTerm,
  checkRecoversWithin,
  type AssertionOutcome,
} from './history-checks.ts';
import type { ReproducerResult, ConformanceResults } from './case-results.ts';
import type { RunHistory } from './run-history.ts';
import type { ScenarioResult } from './run-scenario.ts';
import type { VerifyResult } from './verify.ts';

/** Asserts that the history is linearizable: each key behaves like a single register. */
export function assertLinearizable(history: RunHistory): void {
  requirePassed(checkLinearizable(history));
}

/** Asserts that some node claimed to be leader, and that no two nodes did so in the same term. */
export function assertOneLeaderPerTerm(history: RunHistory): void {
  requirePassed(checkOneLeaderPerTerm(history));
}

/**
 * Asserts that the cluster had a leader and accepted a write within `ms` milliseconds after the last fault
 * was lifted.
 */
export function assertRecoversWithin(history: RunHistory, ms: number): void {
  requirePassed(checkRecoversWithin(history, ms));
}

/** Asserts that the node passed the scenario, the conformance tests or the reproducer. */
export function assertPassed(
  result: VerifyResult | ScenarioResult | ConformanceResults | ReproducerResult,
): void {
  requirePassed(result);
}

function requirePassed(result: AssertionOutcome): void {
  if (result.outcome !== 'passed') throw new AssertionError({ message: result.toString(), operator: 'fail' });
}
