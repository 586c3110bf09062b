/** The simulator stops a node that violates an invariant. That violation decides the verdict of the run. */
import type { HistoryEvent } from '../formats/history/history.ts';
import { violation } from './finding.ts';
import type { SimViolation } from './invariants/violation.ts';
import { resultOfFindings, type PropertyResult } from './property.ts';
import { formatCause, type Cause } from './violation-formats.ts';
import { seconds } from './format.ts';

/** Returns the violation as a failed property with the invariant's name. The node's exit is its evidence. */
export function resultOfSimViolation(
  { invariant: name, node, message, atNs }: SimViolation,
  history: readonly HistoryEvent[],
): PropertyResult {
  const exit = history.find((event) => event.f === 'exit' && event.node === node);
  const summary = `At ${seconds(atNs)}: ${message}`;
  return resultOfFindings(name, [violation({ summary, events: exit === undefined ? [] : [exit.index] })]);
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
