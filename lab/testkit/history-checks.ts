/** The checks of a history that the assertions and the Jest matchers share. */
import type { Outcome } from '../check/check-result.ts';
import { inconclusive } from '../check/finding.ts';
import { nsPerMs, seconds } from '../check/format.ts';
import { requiredProperty, type PropertyOutcome, type PropertyResult } from '../check/property.ts';
import { twoLeaders } from '../check/properties/status/one-leader.ts';
import { isScripted } from '../formats/history/operations.ts';
import { recoversFrom } from './recovery/recovers-from.ts';
import { describeRun, propertyIn, type RunHistory } from './run-history.ts';

/** The result of a check. `toString` returns the message for a test that expected another outcome. */
export interface AssertionOutcome {
  readonly outcome: Outcome;
  toString(): string;
}

export function checkLinearizable(history: RunHistory): AssertionOutcome {
  return checkProperty(history, linearizableIn);
}

export function checkOneLeaderPerTerm(history: RunHistory): AssertionOutcome {
  return checkProperty(history, ({ judgement }) => oneLeaderPerTerm(judgement.facts));
}

export function checkRecoversWithin(history: RunHistory, ms: number): AssertionOutcome {
  return checkProperty(history, ({ judgement }) => recoversWithin(ms)(judgement.facts));
}

/**
 * Properties that must pass for a run to prove anything: the lab worked, no node crashed, and the faults took
 * effect.
 */
const preconditions = ['lab', 'alive', 'coverage'] as const;

/**
 * Checks one property of a run. A violation of the property is always reported. A pass counts only if the
 * `preconditions` passed too. Otherwise the result is inconclusive.
 */
function checkProperty(
  history: RunHistory,
  propertyOf: (run: RunHistory) => PropertyResult,
): AssertionOutcome {
  const run = history.withoutExpectedFailures();
  const property = propertyOf(run);
  const result = (
    outcome: AssertionOutcome['outcome'],
    prefix: string,
    properties: readonly PropertyResult[],
  ): AssertionOutcome => ({
    outcome,
    toString: () => `${prefix}${describeRun(run, properties)}`,
  });
  if (property.outcome === 'failed') return result('failed', '', [property]);
  const needed = [...preconditions.flatMap((precondition) => propertyIn(run, precondition) ?? []), property];
  const doubtful = needed.filter(({ outcome }) => outcome !== 'passed');
  if (doubtful.length > 0) return result('inconclusive', 'inconclusive: ', doubtful);
  return result('passed', 'but the property holds.\n\n', [property]);
}

function linearizableIn(run: RunHistory): PropertyResult {
  const property = propertyIn(run, 'linearizable');
  if (property === undefined) throw new Error('every run must have the property "linearizable"');
  return property;
}

/** Checks Election Safety (Raft §5.2), which is one of the checks in the property `status-promises`. */
const oneLeaderPerTerm = requiredProperty('status-promises', 'safety', twoLeaders);

/**
 * Checks that the cluster recovers within `withinMs` after the last fault ends. The clock starts when that
 * fault ends, even if the workload continues for much longer.
 */
const recoversWithin = (withinMs: number) =>
  requiredProperty('recovers', 'liveness', (facts) => {
    const healed = facts.history.findLast(
      (event) => event.process === 'nemesis' && event.value.stage === 'over',
    );
    if (healed === undefined)
      return [
        inconclusive(
          'liveness',
          'No fault was injected, so there was nothing to recover from. Inject a fault during the workload.',
        ),
      ];
    const recovery = recoversFrom(facts, healed.time, healed.index, withinMs);
    // If the random clients started only after the heal, a late write may just have been sent late. The node is
    // to blame only if it also exceeds the limit from the start of these clients.
    const first = facts.operations.find(({ invoke }) => !isScripted(invoke))?.invoke;
    if (first === undefined || first.time <= healed.time || !isLate(recovery)) return recovery;
    if (isLate(recoversFrom(facts, first.time, first.index, withinMs))) return recovery;
    return [
      inconclusive(
        'liveness',
        `No write succeeded within ${seconds(withinMs * nsPerMs)} of the last heal, but no clients were running then. Leave the fault active until cluster.history(), or inject it during runWorkload.`,
      ),
    ];
  });

function isLate(outcome: PropertyOutcome): boolean {
  return 'length' in outcome && outcome.some(({ verdict }) => verdict === 'fail');
}
