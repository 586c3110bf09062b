/** The Jest matchers for histories, conformance tests and reproducers. */
import { expect } from '@jest/globals';
import { usage } from '../support/lab-error.ts';
import {
  checkLinearizable,
  checkOneLeaderPerTerm,
  checkRecoversWithin,
  type TestOutcome,
} from '../testkit/history-checks.ts';
import { ReproducerResult } from '../testkit/replay-reproducer.ts';
import { ConformanceResults } from '../testkit/run-conformance-tests.ts';
import { ScenarioResult } from '../testkit/run-scenario.ts';

/** Every matcher fails on an inconclusive result, also under `.not`, because such a result proves nothing. */
export interface RunMatchers<R> {
  /** Asserts that the history is linearizable: each key behaves like a single register. */
  toBeLinearizable(): R;
  /** Asserts that some node claimed to be leader, and that no two nodes did so in the same term. */
  toHaveOneLeaderPerTerm(): R;
  /**
   * Asserts that the cluster had a leader and accepted a write within `ms` milliseconds after the last fault
   * was lifted.
   */
  toRecoverWithin(ms: number): R;
  /** Asserts that the node passed the scenario of `runScenario`. A skipped scenario does not pass. */
  toPassScenario(): R;
  /** Asserts that no test case of `runConformanceTests` failed, and that the result is not inconclusive. */
  toPassConformanceTests(): R;
  /** Asserts that `replayReproducer` did not reproduce the bug on the node. */
  toPassReproducer(): R;
  /** @deprecated Use `toPassConformanceTests`. */
  toAnswerEveryRule(): R;
  /** @deprecated Use `toPassReproducer`. */
  toPassSmallTest(): R;
}

interface MatcherContext {
  readonly isNot?: boolean;
}

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

expect.extend({
  toBeLinearizable(this: MatcherContext, received: unknown) {
    return match(this, 'history', 'toBeLinearizable()', checkLinearizable(received));
  },
  toHaveOneLeaderPerTerm(this: MatcherContext, received: unknown) {
    return match(this, 'history', 'toHaveOneLeaderPerTerm()', checkOneLeaderPerTerm(received));
  },
  toRecoverWithin(this: MatcherContext, received: unknown, ms: number) {
    return match(this, 'history', `toRecoverWithin(${ms})`, checkRecoversWithin(received, ms));
  },
  toPassScenario(this: MatcherContext, received: unknown) {
    if (!(received instanceof ScenarioResult))
      throw usage('toPassScenario expects the awaited result of runScenario.');
    return match(this, 'result', 'toPassScenario()', received);
  },
  toPassConformanceTests,
  toPassReproducer,
  toAnswerEveryRule: toPassConformanceTests,
  toPassSmallTest: toPassReproducer,
});

function toPassConformanceTests(this: MatcherContext, received: unknown): MatcherResult {
  if (!(received instanceof ConformanceResults))
    throw usage('toPassConformanceTests expects the awaited result of runConformanceTests.');
  return match(this, 'result', 'toPassConformanceTests()', received);
}

function toPassReproducer(this: MatcherContext, received: unknown): MatcherResult {
  if (!(received instanceof ReproducerResult))
    throw usage('toPassReproducer expects the awaited result of replayReproducer.');
  return match(this, 'result', 'toPassReproducer()', received);
}

function match(
  { isNot = false }: MatcherContext,
  subject: string,
  name: string,
  result: TestOutcome,
): MatcherResult {
  // Jest inverts `pass` under `.not`, so `isNot` fails an inconclusive or skipped test in both cases.
  const pass = result.outcome === 'passed' || (result.outcome !== 'failed' && isNot);
  return { pass, message: () => `expect(${subject})${isNot ? '.not' : ''}.${name}\n\n${result.toString()}` };
}
