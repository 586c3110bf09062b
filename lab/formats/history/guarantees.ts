/**
 * What the lab may assume of a node beyond Raft itself. A node declares that by implementing the contract, and a store
 * in its adapter (`lab/adapters/declared-guarantees.ts`). The cluster carries the declaration, and the history records it.
 * Without a guarantee, the lab waits longer, demands less, or
 * skips a check. The optional operations that a node offers are its features (`../plan/features.ts`).
 */
import type { LocalReads } from './history.ts';
import type { RunSetup } from './setup.ts';

export interface Guarantees {
  /** The node serves the lab's HTTP API, and the lab's RPCs if it lists `rpc`, so nothing is translated. */
  readonly usesLabProtocols: boolean;
  /**
   * The node's status has a role, a term and the leader, and its terms and indexes are those of its log and
   * messages.
   */
  readonly reportsExactStatus: boolean;
  /**
   * The node starts, responds, retries, elects and stops within the time limits of the contract and the plan.
   */
  readonly keepsTimeLimits: boolean;
  /**
   * The node compacts its log only if it lists `snapshot`, and then after the plan's `snapshotEntries`. Its
   * disk usage and its traffic stay within the contract's bounds.
   */
  readonly keepsSizeLimits: boolean;
  /**
   * The node has compare-and-set, and stores every key and value unchanged. An empty value differs from a
   * missing key.
   */
  readonly hasFullRegisters: boolean;
  /** A follower forwards a request, or refuses it and names the leader that it knows. It fails in no other way. */
  readonly forwardsOrRedirects: boolean;
  /** Every majority has all data, and its new leader serves reads without waiting for a client's write. */
  readonly readsFromAnyMajority: boolean;
  /** The nodes whose reads may be behind. Those of the others are linearizable. */
  readonly localReads: LocalReads | 'none';
  /**
   * The node commits only on more than half of the voters. With flexible quorums, exactly half are enough.
   */
  readonly commitsOnMajority: boolean;
  /** The node becomes ready without reaching a peer. */
  readonly startsAlone: boolean;
  /**
   * The node runs before it is added and after it is removed. Otherwise it may exit then, or the lab stops
   * it.
   */
  readonly runsAsNonMember: boolean;
  /**
   * The node carries out every valid membership change and transfer as the contract says, and responds when
   * that is done. A request that it rejects has no effect.
   */
  readonly completesAdminRequests: boolean;
  /** A majority makes progress while some of its links are cut, which takes pre-vote and check-quorum. */
  readonly survivesPartialPartitions: boolean;
}

/** The guarantees of a node that implements `docs/reference/contract.md`. */
export const contractGuarantees: Guarantees = {
  usesLabProtocols: true,
  reportsExactStatus: true,
  keepsTimeLimits: true,
  keepsSizeLimits: true,
  hasFullRegisters: true,
  forwardsOrRedirects: true,
  readsFromAnyMajority: true,
  localReads: 'none',
  commitsOnMajority: true,
  startsAlone: true,
  runsAsNonMember: true,
  completesAdminRequests: true,
  survivesPartialPartitions: false,
};

/** The guarantees of any correct Raft store, which declares nothing. */
export const raftGuarantees: Guarantees = {
  usesLabProtocols: false,
  reportsExactStatus: false,
  keepsTimeLimits: false,
  keepsSizeLimits: false,
  hasFullRegisters: false,
  forwardsOrRedirects: false,
  readsFromAnyMajority: false,
  localReads: 'none',
  commitsOnMajority: false,
  startsAlone: false,
  runsAsNonMember: false,
  completesAdminRequests: false,
  survivesPartialPartitions: false,
};

/** Returns what a cluster has declared. A cluster without a declaration runs nodes that implement the contract. */
export function guaranteesOf({
  guarantees = contractGuarantees,
}: {
  readonly guarantees?: Guarantees;
}): Guarantees {
  return guarantees;
}

/** Returns the fields of the `setup` event that record the guarantees. Those of the contract need none. */
export function recordGuarantees({
  localReads,
  ...flags
}: Guarantees): Pick<RunSetup, 'declares' | 'survivesPartialPartitions' | 'localReads'> {
  const { survivesPartialPartitions, ...others } = flags;
  const held = Object.entries(others).flatMap(([name, holds]) => (holds ? [name] : []));
  return {
    ...(held.length < Object.keys(others).length && { declares: held }),
    ...(survivesPartialPartitions && { survivesPartialPartitions }),
    ...(localReads !== 'none' && { localReads }),
  };
}

/** The inverse of `recordGuarantees`. */
export function recordedGuarantees({
  declares,
  survivesPartialPartitions,
  localReads,
}: RunSetup): Guarantees {
  const known = declares?.filter((name) => name in raftGuarantees).map((name) => [name, true] as const);
  const flags =
    known === undefined ? contractGuarantees : { ...raftGuarantees, ...Object.fromEntries(known) };
  return {
    ...flags,
    survivesPartialPartitions: survivesPartialPartitions === true,
    localReads: localReads ?? 'none',
  };
}
