import { toKeyOperations } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import {
  isClientEvent,
  pairOperations,
  valueToWrite,
  type Operation,
} from '../../formats/history/operations.ts';
import { nodeOf } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import { isInRound, settledReads } from '../harms/read-bounds.ts';
import { requiredProperty, type Property } from '../property.ts';
import { checkLinearizable } from './linearizable.ts';

export const linearizableWrites = 'linearizable-writes';

/** Whether the evidence of this property is a set of operations that contradict each other. */
export function isLinearizability(property: string | undefined): boolean {
  return property === 'linearizable' || property === linearizableWrites;
}

/**
 * Checks linearizability for a node that serves reads from its own state machine, which may lag at any time. Only
 * writes, compare-and-sets and the final reads remain. A final read may take effect before it was sent, as far back
 * as the latest write that its node is known to have applied.
 */
export const linearizableWithoutReads: Property = requiredProperty(linearizableWrites, 'safety', (facts) => {
  const finalReads = facts.phases.get('final-reads')?.index ?? Number.POSITIVE_INFINITY;
  const early = facts.operations
    .filter(({ f, invoke }) => f === 'read' && invoke.index < finalReads)
    .flatMap(({ invoke, completion }) => [invoke.index, completion?.index]);
  const dropped = new Set(early);
  const history = facts.history.filter(({ index }) => !dropped.has(index));
  const earliest = earliestEffects(facts);
  const checked = toKeyOperations(history.filter(isClientEvent)).map((operation) => ({
    ...operation,
    call: earliest.get(operation.call) ?? operation.call,
  }));
  const withoutEarly = { ...facts, history, operations: pairOperations(history) };
  return checkLinearizable(linearizableWrites, withoutEarly, checked, settledReads(facts));
});

/**
 * Maps the invocation of each successful read to the earliest history index whose state it may return. A node applies
 * its log in order. So once it has returned a value, and until it restarts, it has every write that was acknowledged
 * before that value was submitted.
 */
function earliestEffects(facts: Facts): ReadonlyMap<number, number> {
  const { history, operations } = facts;
  const submittedAt = submissions(operations);
  const markerAt = markers(facts);
  const reads = new Map<number | undefined, Operation>();
  for (const read of operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok'))
    reads.set(read.invoke.index, read).set(read.completion?.index, read);
  const earliest = new Map<number, number>();
  const [applied, restarted] = [new Map<NodeId, number>(), new Map<NodeId, number>()];
  for (const event of history) {
    if (event.f === 'life' || event.f === 'exit') {
      applied.delete(event.node);
      restarted.set(event.node, event.index);
    }
    const read = reads.get(event.index);
    if (read === undefined || event.f !== 'read') continue;
    const [node, { index }] = [nodeOf(read), read.invoke];
    const known = applied.get(node) ?? 0;
    if (event.type === 'invoke') earliest.set(index, Math.max(known, markerAt(read)));
    else if (index < (restarted.get(node) ?? 0)) earliest.set(index, 0);
    else applied.set(node, Math.max(known, Math.min(event.index, submittedAt(read.key, event.value))));
  }
  return earliest;
}

/** Returns a function that gives the history index at which a value was first submitted, or 0. */
function submissions(operations: readonly Operation[]): (key: string, value: string | null) => number {
  const byKey = new Map<string, Map<string | null, number>>();
  for (const operation of operations.toReversed()) {
    const [{ key, invoke }, value] = [operation, valueToWrite(operation)];
    if (value !== undefined)
      byKey.set(key, (byKey.get(key) ?? new Map<string | null, number>()).set(value, invoke.index));
  }
  return (key, value) => byKey.get(key)?.get(value) ?? 0;
}

/**
 * The lab starts the final reads with a marker write, and waits until a node returns it before it reads all keys
 * there. The history has only the result of that wait. Returns a function that gives the history index of that
 * start for such a read, and otherwise 0. The reads of an isolation round do not wait for the marker.
 */
function markers({ history, phases }: Facts): (read: Operation) => number {
  const start = phases.get('final-reads')?.index ?? Infinity;
  const cuts = history.filter((event) => event.f === 'cut-off');
  const caughtUp = history
    .filter((event) => event.f === 'read-back')
    .filter(({ value }) => value.isBehind !== true);
  return (read) => {
    const { index } = read.invoke;
    const hasMarker = caughtUp.some((end) => end.node === nodeOf(read) && index < end.index);
    return index > start && hasMarker && !isInRound(cuts, index) ? start : 0;
  };
}
