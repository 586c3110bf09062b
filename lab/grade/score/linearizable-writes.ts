import { pairOperations } from '../../formats/history/operations.ts';
import { linearizable } from '../../check/properties/linearizable.ts';
import type { Property } from '../../check/property.ts';

export const linearizableWrites = 'linearizable-writes';
export const linearizableWritesDescription = 'Writes, compare-and-sets and the final reads are linearizable.';

/**
 * Checks linearizability, ignoring the reads made during the fault phase. Only writes, compare-and-sets and
 * the final reads remain, so a stale read during a fault cannot fail this check. A rubric can thus tell two
 * bugs apart: a stale read costs the points for reads, and a lost write costs the points for replication.
 */
export const linearizableWithoutReads: Property = (facts) => {
  const healed = facts.phases.get('recover')?.index ?? Number.POSITIVE_INFINITY;
  const left = new Set<number>();
  const history = facts.history.filter((event) => {
    if (event.f !== 'read') return true;
    // Drop both events (invocation and completion) of each read that started before the faults were healed.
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
