/** The matchers for `expect.extend`, which Jest and Vitest both have. */
import { anyMs, matching } from './argument-schemas.ts';
import type { Signature } from './check-arguments.ts';
import { history } from './functions.ts';
import { guard } from './guard.ts';
import {
  checkLinearizable,
  checkOneLeaderPerTerm,
  checkRecoversWithin,
  type AssertionOutcome,
} from './history-checks.ts';
import { ReproducerResult, ConformanceResults } from './case-results.ts';
import { ScenarioResult } from './run-scenario.ts';
import { VerifyResult } from './verify.ts';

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
  /** Asserts that no stage of `verify` failed or was inconclusive. */
  toPassVerification(): R;
  /** Asserts that the node passed the scenario of `runScenario`. A skipped scenario does not pass. */
  toPassScenario(): R;
  /** Asserts that no test case of `runConformanceTests` failed, and that the result is not inconclusive. */
  toPassConformanceTests(): R;
  /** Asserts that `replayReproducer` did not reproduce the bug on the node. */
  toPassReproducer(): R;
}

interface MatcherContext {
  readonly isNot?: boolean;
}

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

type Matcher = (this: MatcherContext, received: unknown, ...values: unknown[]) => MatcherResult;

/** @param parameters the schemas of the value that `expect` received, and of the matcher's own arguments */
function matcher(
  name: keyof RunMatchers<unknown>,
  parameters: Signature['parameters'],
  check: (...values: never[]) => AssertionOutcome,
  example = '',
): Matcher {
  const [subject = ''] = Object.keys(parameters);
  function match(this: MatcherContext, ...values: unknown[]): MatcherResult {
    const { isNot = false } = this;
    const result = check(...(values as never[]));
    // The runner inverts `pass` under `.not`, so `isNot` fails an inconclusive or skipped test in both cases.
    const pass = result.outcome === 'passed' || (result.outcome !== 'failed' && isNot);
    const call = `expect(${subject})${isNot ? '.not' : ''}.${name}(${values.slice(1).join(', ')})`;
    return { pass, message: () => `${call}\n\n${result.toString()}` };
  }
  return guard(`expect(${subject}).${name}`, match, { parameters, example, isSync: true });
}

function resultMatcher(
  name: keyof RunMatchers<unknown>,
  source: string,
  kind: abstract new (...values: never[]) => AssertionOutcome,
): Matcher {
  const result = matching(`the result of ${source}`, (value) => value instanceof kind);
  return matcher(name, { result }, (value: AssertionOutcome) => value);
}

const toPassConformanceTests = resultMatcher(
  'toPassConformanceTests',
  'runConformanceTests',
  ConformanceResults,
);
const toPassReproducer = resultMatcher('toPassReproducer', 'replayReproducer', ReproducerResult);

/** For `expect.extend(matchers)`. `raft-lab/jest` makes that call itself. */
export const matchers: Readonly<Record<keyof RunMatchers<unknown>, Matcher>> = {
  toBeLinearizable: matcher('toBeLinearizable', { history }, checkLinearizable),
  toHaveOneLeaderPerTerm: matcher('toHaveOneLeaderPerTerm', { history }, checkOneLeaderPerTerm),
  toRecoverWithin: matcher('toRecoverWithin', { history, ms: anyMs }, checkRecoversWithin, '3_000'),
  toPassVerification: resultMatcher('toPassVerification', 'verify', VerifyResult),
  toPassScenario: resultMatcher('toPassScenario', 'runScenario', ScenarioResult),
  toPassConformanceTests,
  toPassReproducer,
};
