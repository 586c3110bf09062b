/** Applies the expected failures that name no harm. Such an entry accepts one violation at a time, by its rule. */
import type { KeyOperation } from '@raft-lab/workloads';
import type { PartitionResult } from 'porcupine-ts';
import type { Facts } from '../facts/facts.ts';
import { textOf, evidenceOf, offenderIn, type OperationsById } from './harm-evidence.ts';
import { withUnknownOutcome } from './values.ts';

/** The number of accepted violations on one key after which the check of that key gives up. */
const acceptedMax = 500;

interface KeyCheck {
  readonly property: string;
  readonly facts: Facts;
  readonly operations: OperationsById;
  readonly check: (operations: readonly KeyOperation[]) => PartitionResult | undefined;
}

/**
 * The checker stops at the first violation on a key. If the user has accepted that violation, this function treats the
 * outcome of the offending operation as unknown, and checks the key again.
 */
export function pastListed(
  ofKey: readonly KeyOperation[],
  first: PartitionResult,
  { property, facts, operations, check }: KeyCheck,
): { readonly left: readonly KeyOperation[]; readonly result: PartitionResult } {
  let [left, result] = [ofKey, first];
  for (let count = 0; count < acceptedMax; count += 1) {
    if (facts.accepts === undefined || result.violation === undefined) return { left, result };
    const { violation } = result;
    const evidence = evidenceOf(textOf(violation), operations, facts);
    if (!facts.accepts(property, evidence, 'listed')) return { left, result };
    const id = offenderIn(violation.core, operations)?.invoke.index;
    left = left.map((operation) => (operation.id === id ? withUnknownOutcome(operation) : operation));
    result = check(left) ?? { key: first.key, engine: first.engine, verdict: 'linearizable' };
  }
  const reason = `it has more than ${acceptedMax} expected violations; give their entry a harm, or shorten the run`;
  return { left, result: { key: first.key, engine: first.engine, verdict: 'undecided', reason } };
}
