/** Applies the expected failures that name no harm. Such an entry accepts one violation at a time, by its rule. */
import type { KeyOperation } from '@raft-lab/workloads';
import type { PartitionResult } from 'porcupine-ts';
import type { Facts } from '../facts/facts.ts';
import { textOf, evidenceOf, offenderIn, type OperationsById } from './harm-evidence.ts';
import { harmOfAnomaly } from './harm.ts';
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
  const { accepts } = facts;
  const legal: PartitionResult = { key: first.key, engine: first.engine, verdict: 'linearizable' };
  const without = (ids: ReadonlySet<number | undefined>): KeyOperation[] =>
    ofKey.map((operation) => (ids.has(operation.id) ? withUnknownOutcome(operation) : operation));
  const accepted = new Set<number | undefined>();
  const passed = new Set<number | undefined>();
  const remaining = (): ReturnType<typeof pastListed> => {
    const left = without(accepted);
    return { left, result: accepted.size === 0 ? first : (check(left) ?? legal) };
  };
  for (let [count, result] = [0, first]; count < acceptedMax; count += 1) {
    const { violation } = result;
    const isListed =
      violation && accepts?.(property, evidenceOf(textOf(violation), operations, facts), 'listed');
    // The checker reports a wrong value before any wrong order, so listed violations may lie behind it.
    const hidesOthers = isListed === false && violation !== undefined && violation.anomaly in harmOfAnomaly;
    if (violation === undefined || !(isListed === true || hidesOthers)) return remaining();
    const id = offenderIn(violation.core, operations)?.invoke.index;
    if (isListed) accepted.add(id);
    passed.add(id);
    result = check(without(passed)) ?? legal;
  }
  if (accepted.size < passed.size) return remaining();
  const reason = `it has more than ${acceptedMax} expected violations; give their entry a harm, or shorten the run`;
  return { left: ofKey, result: { key: first.key, engine: first.engine, verdict: 'undecided', reason } };
}
