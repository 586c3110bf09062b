/**
 * Assertions for any test runner. Each throws an `AssertionError` with the evidence if its check failed, and
 * also if the check was inconclusive, because such a result proves nothing.
 */
import { AssertionError } from 'node:assert';
import { usage } from '../support/lab-error.ts';
import {
  checkLinearizable,
  checkOneLeaderPerTerm,
  checkRecoversWithin,
  type TestOutcome,
} from './history-checks.ts';
import { ReproducerResult } from './replay-reproducer.ts';
import { ConformanceResults } from './run-conformance-tests.ts';
import type { RunHistory } from './run-history.ts';
import { ScenarioResult } from './run-scenario.ts';

/** Asserts that the history is linearizable: each key behaves like a single register. */
export function assertLinearizable(history: RunHistory): void {
  requirePassed(checkLinearizable(history), assertLinearizable);
}

/** Asserts that some node claimed to be leader, and that no two nodes did so in the same term. */
export function assertOneLeaderPerTerm(history: RunHistory): void {
  requirePassed(checkOneLeaderPerTerm(history), assertOneLeaderPerTerm);
}

/**
 * Asserts that the cluster had a leader and accepted a write within `ms` milliseconds after the last fault
 * was lifted.
 */
export function assertRecoversWithin(history: RunHistory, ms: number): void {
  requirePassed(checkRecoversWithin(history, ms), assertRecoversWithin);
}

/** Asserts that the node passed the scenario, the conformance tests or the reproducer. */
export function assertPassed(result: ScenarioResult | ConformanceResults | ReproducerResult): void {
  if (![ScenarioResult, ConformanceResults, ReproducerResult].some((kind) => result instanceof kind))
    throw usage(
      'assertPassed expects the awaited result of runScenario, runConformanceTests or replayReproducer.',
    );
  requirePassed(result, assertPassed);
}

/** The stack trace starts at the caller of `assertion`, which is a line of the user's test. */
function requirePassed(result: TestOutcome, assertion: (...values: never[]) => void): void {
  if (result.outcome !== 'passed')
    throw new AssertionError({ message: result.toString(), operator: 'fail', stackStartFn: assertion });
}
