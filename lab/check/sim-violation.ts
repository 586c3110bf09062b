/** The simulator stops a node that violates an invariant. That violation decides the verdict of the run. */
import type { HistoryEvent } from '../formats/history/history.ts';
import { skippedCheck } from './check-result.ts';
import type { SimViolation } from './invariants/violation.ts';
import { resultOfFinding, violation, type PropertyOrSkip } from './property.ts';
import { formatCause, type Cause } from './violation-formats.ts';
import { seconds } from './format.ts';

/**
 * Returns `results` with the invariant violation added in front. The simulator stopped the violating node,
 * which can also fail `alive` and the liveness properties. Those results are therefore changed to skipped.
 */
export function withSimViolation(
  { invariant: name, node, message, atNs }: SimViolation,
  results: readonly PropertyOrSkip[],
  history: readonly HistoryEvent[],
): readonly PropertyOrSkip[] {
  const exit = history.find((event) => event.f === 'exit' && event.node === node);
  const summary = `At ${seconds(atNs)}: ${message}`;
  const evidence = { summary, events: exit === undefined ? [] : [exit.index] };
  const isConsequence = (result: PropertyOrSkip): boolean =>
    result.outcome !== 'skipped' &&
    (result.name === 'alive' || (result.outcome === 'failed' && result.concern === 'liveness'));
  const skip = {
    reason: 'the simulator stopped a node that violated an invariant',
    remedy: 'Fix that violation first.',
  };
  return [
    resultOfFinding(name, violation(evidence)),
    ...results.map((result) =>
      isConsequence(result) ? skippedCheck(result.name, 'no-evidence', skip) : result,
    ),
  ];
}

/**
 * Returns the violated Raft rule as the cause of the failure. Returns undefined if an assertion in the node
 * failed, because no rule corresponds to that.
 */
export function causeOfSimViolation({
  invariant: name,
  node,
  message,
  atNs,
}: SimViolation): Cause | undefined {
  return name === 'core' ? undefined : formatCause(name, { node, atNs, says: message });
}
