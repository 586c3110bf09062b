import { pairOperations } from '../../formats/history/operations.ts';
import type { Property } from '../property.ts';
import { linearizable } from './linearizable.ts';

export const linearizableWrites = 'linearizable-writes';

/** Whether the evidence of this property is a set of operations that contradict each other. */
export function isLinearizability(property: string | undefined): boolean {
  return property === 'linearizable' || property === linearizableWrites;
}

/**
 * Checks linearizability for a node that may serve stale reads. Only writes, compare-and-sets and the final reads
 * remain. The final reads begin when every voter has applied all committed entries, so none of them can be stale.
 */
export const linearizableWithoutReads: Property = (facts) => {
  const finalReads = facts.phases.get('final-reads')?.index ?? Number.POSITIVE_INFINITY;
  const early = facts.operations
    .filter(({ f, invoke }) => f === 'read' && invoke.index < finalReads)
    .flatMap(({ invoke, completion }) => [invoke.index, completion?.index]);
  const dropped = new Set(early);
  const history = facts.history.filter(({ index }) => !dropped.has(index));
  return {
    ...linearizable({ ...facts, history, operations: pairOperations(history) }),
    name: linearizableWrites,
  };
};
