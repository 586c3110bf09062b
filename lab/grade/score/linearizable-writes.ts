import { pairOperations } from '../../formats/history/operations.ts';
import { linearizable } from '../../check/properties/linearizable.ts';
import type { Property } from '../../check/property.ts';

export const linearizableWrites = 'linearizable-writes';
export const promiseOfWrites = 'Writes, compare-and-sets and the reads at the end fit one order.';

/**
 * Linearizability without the reads that were made while faults were at work. Writes, compare-and-sets and
 * the final reads are left, so reading did not cause a violation among them. A stale read thus costs the
 * points of reading, and a lost write those of replication.
 */
export const linearizableWithoutReads: Property = (facts) => {
  const healed = facts.phases.get('recover')?.index ?? Number.POSITIVE_INFINITY;
  const left = new Set<number>();
  const history = facts.history.filter((event) => {
    if (event.f !== 'read') return true;
    // A read that spans the healing goes as a whole.
    if (event.index < healed) {
      if (event.type === 'invoke') left.add(event.process);
      else left.delete(event.process);
      return false;
    }
    return event.type === 'invoke' || !left.delete(event.process);
  });
  return {
    ...linearizable({ ...facts, history, operations: pairOperations(history) }),
    name: linearizableWrites,
  };
};
