/** The matchers for a history. */
import { expect } from '@jest/globals';
import { usage } from '../support/lab-error.ts';
import { doubt, requiredProperty, type PropertyResult } from '../check/property.ts';
import { recoversFrom } from '../check/properties/recovers.ts';
import { twoLeaders } from '../check/properties/status/one-leader.ts';
import { RuleAnswers } from './ask-rules.ts';
import { describeFailure } from './describe-failure.ts';
import { SmallTestResult } from './play-small-test.ts';
import { RunHistory } from './run-history.ts';

/** Each fails if it cannot be decided, also under `.not`: a run that shows nothing proves neither. */
export interface RunMatchers<R> {
  /** No answer contradicts another: the cluster behaves like one register a key. */
  toBeLinearizable(): R;
  /** No two nodes claimed to lead in the same term, and somebody did. */
  toHaveOneLeaderPerTerm(): R;
  /** A leader and an accepted write, at most `ms` milliseconds after the last fault was lifted. */
  toRecoverWithin(ms: number): R;
  /** For the answers of `askRules`: the node keeps every rule of Raft that it was asked. */
  toAnswerEveryRule(): R;
  /** For the result of `playSmallTest`: the node does not show the mistake. */
  toPassSmallTest(): R;
}

interface MatcherContext {
  readonly isNot?: boolean;
}

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/** Without these no property means anything: the lab did its work, the faults bit, and no node died. */
const preconditions = ['lab', 'alive', 'coverage'] as const;

/**
 * A promise may be broken although other things went wrong. It holds only if the run could have shown the
 * opposite.
 */
function matcher(
  name: string,
  isNot: boolean,
  received: unknown,
  promiseIn: (run: RunHistory) => PropertyResult,
): MatcherResult {
  const run = historyIn(name, received);
  const promised = promiseIn(run);
  const result = (pass: boolean, words: string, properties: readonly PropertyResult[]): MatcherResult => ({
    pass,
    message: () =>
      `expect(history)${isNot ? '.not' : ''}.${name}\n\n${words}${describeFailure(run, properties)}`,
  });
  if (promised.verdict === 'fail') return result(false, '', [promised]);
  const needed = [...preconditions.flatMap((one) => run.property(one) ?? []), promised];
  const doubtful = needed.filter(({ verdict }) => verdict !== 'pass');
  // Jest inverts `pass` under `.not`, and an undecided test is to fail in both cases.
  if (doubtful.length > 0) return result(isNot, 'inconclusive: ', doubtful);
  return result(true, 'but it holds.\n\n', [promised]);
}

function historyIn(matcherName: string, received: unknown): RunHistory {
  if (received instanceof RunHistory) return received;
  const hint = received instanceof Promise ? 'a promise: await it first' : typeof received;
  throw usage(`${matcherName} takes what runWorkload or runPlan resolves with, and was given ${hint}.`);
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
  toAnswerEveryRule(this: MatcherContext, received: unknown) {
    if (!(received instanceof RuleAnswers))
      throw usage('toAnswerEveryRule takes what askRules resolves with: await it first.');
    return kept('expect(answers)', 'toAnswerEveryRule()', this.isNot === true, received);
  },
  toPassSmallTest(this: MatcherContext, received: unknown) {
    if (!(received instanceof SmallTestResult))
      throw usage('toPassSmallTest takes what playSmallTest resolves with: await it first.');
    return kept('expect(result)', 'toPassSmallTest()', this.isNot === true, received);
  },
});

/** Of one node that was asked, or played to. */
function kept(
  expected: string,
  name: string,
  isNot: boolean,
  received: RuleAnswers | SmallTestResult,
): MatcherResult {
  const call = `${expected}${isNot ? '.not' : ''}.${name}`;
  const { verdict } = received;
  const pass = verdict === 'undecided' ? isNot : verdict === 'kept';
  return { pass, message: () => `${call}\n\n${received.toString()}` };
}

function linearizableIn(run: RunHistory): PropertyResult {
  const property = run.property('linearizable');
  if (property === undefined) throw new Error('every run is judged by whether it is linearizable');
  return property;
}

/** Election Safety alone (Raft §5.2), of everything that `status-promises` asks. */
const oneLeaderPerTerm = requiredProperty('one-leader-per-term', 'safety', twoLeaders);

/**
 * Counted from the end of the last fault. A test that heals by hand goes on afterwards, so that is earlier
 * than the end of its workload.
 */
const recoversWithin = (withinMs: number) =>
  requiredProperty('recovers', 'liveness', (facts) => {
    const healed = facts.history.findLast(
      (event) => event.process === 'nemesis' && event.value.stage === 'over',
    );
    if (healed !== undefined) return recoversFrom(facts, healed.time, healed.index, withinMs);
    return [
      doubt(
        'liveness',
        'No fault was in force, so there was nothing to recover from. A fault would decide it.',
      ),
    ];
  });
