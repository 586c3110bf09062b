/** The Jest matchers for histories, conformance tests and reproducers. */
import { expect } from '@jest/globals';
import { usage } from '../support/lab-error.ts';
import { inconclusive, requiredProperty, type PropertyResult } from '../check/property.ts';
import { recoversFrom } from '../check/properties/recovers.ts';
import { twoLeaders } from '../check/properties/status/one-leader.ts';
import { ConformanceResults } from '../testkit/run-conformance-tests.ts';
import { describeFailure } from '../testkit/describe-failure.ts';
import { ReproducerResult } from '../testkit/replay-reproducer.ts';
import { RunHistory } from '../testkit/run-history.ts';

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

/**
 * Properties that must pass for a run to prove anything: the lab worked, no node crashed, and the faults took
 * effect.
 */
const preconditions = ['lab', 'alive', 'coverage'] as const;

/**
 * Implements a Jest matcher for one property of a run. A violation of the property is always reported. A pass
 * counts only if the `preconditions` passed too. Otherwise the result is inconclusive.
 */
function matcher(
  name: string,
  isNot: boolean,
  received: unknown,
  propertyOf: (run: RunHistory) => PropertyResult,
): MatcherResult {
  const run = historyIn(name, received);
  const property = propertyOf(run);
  const result = (pass: boolean, prefix: string, properties: readonly PropertyResult[]): MatcherResult => ({
    pass,
    message: () =>
      `expect(history)${isNot ? '.not' : ''}.${name}\n\n${prefix}${describeFailure(run, properties)}`,
  });
  if (property.verdict === 'fail') return result(false, '', [property]);
  const needed = [...preconditions.flatMap((precondition) => run.property(precondition) ?? []), property];
  const doubtful = needed.filter(({ verdict }) => verdict !== 'pass');
  // Jest inverts `pass` under `.not`, so returning `isNot` fails the test in both cases.
  if (doubtful.length > 0) return result(isNot, 'inconclusive: ', doubtful);
  return result(true, 'but the property holds.\n\n', [property]);
}

function historyIn(matcherName: string, received: unknown): RunHistory {
  if (received instanceof RunHistory) return received;
  const hint = received instanceof Promise ? 'a promise: await it first' : typeof received;
  throw usage(`${matcherName} expects the result of runWorkload or runPlan, but received ${hint}.`);
}

expect.extend({
  toBeLinearizable(this: MatcherContext, received: unknown) {
    return matcher('toBeLinearizable()', this.isNot === true, received, linearizableIn);
  },
  toHaveOneLeaderPerTerm(this: MatcherContext, received: unknown) {
    return matcher('toHaveOneLeaderPerTerm()', this.isNot === true, received, ({ judgement }) =>
      oneLeaderPerTerm(judgement.facts),
    );
  },
  toRecoverWithin(this: MatcherContext, received: unknown, ms: number) {
    return matcher(`toRecoverWithin(${ms})`, this.isNot === true, received, ({ judgement }) =>
      recoversWithin(ms)(judgement.facts),
    );
  },
  toPassConformanceTests,
  toPassReproducer,
  toAnswerEveryRule: toPassConformanceTests,
  toPassSmallTest: toPassReproducer,
});

function toPassConformanceTests(this: MatcherContext, received: unknown): MatcherResult {
  if (!(received instanceof ConformanceResults))
    throw usage('toPassConformanceTests expects the awaited result of runConformanceTests.');
  return matchOutcome('toPassConformanceTests()', this.isNot === true, received);
}

function toPassReproducer(this: MatcherContext, received: unknown): MatcherResult {
  if (!(received instanceof ReproducerResult))
    throw usage('toPassReproducer expects the awaited result of replayReproducer.');
  return matchOutcome('toPassReproducer()', this.isNot === true, received);
}

function matchOutcome(
  name: string,
  isNot: boolean,
  received: ConformanceResults | ReproducerResult,
): MatcherResult {
  const { outcome } = received;
  const pass = outcome === 'inconclusive' ? isNot : outcome === 'passed';
  return { pass, message: () => `expect(result)${isNot ? '.not' : ''}.${name}\n\n${received.toString()}` };
}

function linearizableIn(run: RunHistory): PropertyResult {
  const property = run.property('linearizable');
  if (property === undefined) throw new Error('every run must have the property "linearizable"');
  return property;
}

/** Checks Election Safety (Raft §5.2), which is one of the checks in the property `status-promises`. */
const oneLeaderPerTerm = requiredProperty('one-leader-per-term', 'safety', twoLeaders);

/**
 * Checks that the cluster recovers within `withinMs` after the last fault ends. The clock starts when that
 * fault ends, even if the workload continues for much longer.
 */
const recoversWithin = (withinMs: number) =>
  requiredProperty('recovers', 'liveness', (facts) => {
    const healed = facts.history.findLast(
      (event) => event.process === 'nemesis' && event.value.stage === 'over',
    );
    if (healed !== undefined) return recoversFrom(facts, healed.time, healed.index, withinMs);
    return [
      inconclusive(
        'liveness',
        'No fault was injected, so there was nothing to recover from. Inject a fault during the workload.',
      ),
    ];
  });
