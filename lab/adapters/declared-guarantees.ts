import { contractGuarantees, raftGuarantees, type Guarantees } from '../formats/history/guarantees.ts';
import type { Adapter } from './adapter.ts';

/** A node without an adapter claims the whole contract. An adapter claims Raft, and what its fields add or take away. */
export function declaredGuarantees(
  adapter:
    | { readonly [Field in 'survivesPartialPartitions' | 'localReads']?: Adapter[Field] | undefined }
    | undefined,
): Guarantees {
  if (adapter === undefined) return contractGuarantees;
  const { survivesPartialPartitions = false, localReads = 'none' } = adapter;
  return { ...raftGuarantees, survivesPartialPartitions, localReads };
}
