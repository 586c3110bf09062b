/** What the harness learns about a node by probing it (`learn.ts`). */
import type { Feature } from '../../formats/plan/features.ts';
import type { Commands } from './commands.ts';

/** Everything that the harness knows about an implementation before a test case starts. */
export interface NodeProfile {
  /** The features that the node lists in its status. */
  readonly features: readonly Feature[];
  readonly commands: Commands;
  /**
   * How long to wait for a client response that needs one round trip from the node to its peers. If
   * `ProfileRequest.supply` is set, the harness derives this time by measuring writes. Otherwise it uses a
   * fixed minimum.
   */
  readonly paceMs: number;
}

/** Legal habits of a node that the fake peers adapt to, once the probes of `habits.ts` have shown them. */
export interface NodeHabits {
  /** The shortest and the longest election timeout seen, if the node ignores the configured range. */
  readonly electionMs?: readonly [min: number, max: number] | undefined;
  /**
   * True if the node, as leader, never sends a commit index beyond the entries that it knows the follower to
   * have. As a follower, the node may then rely on that.
   */
  readonly trustsLeaderCommit?: boolean | undefined;
}

/**
 * Upper bounds on the writes and client requests in a scenario. They determine how many log entries must be
 * recorded when the node is probed.
 */
export interface Supply {
  /** The maximum number of writes that fake leaders append for each of the keys x and y. */
  readonly pairs: number;
  /** The maximum number of client requests that the node receives. */
  readonly requests: number;
}

export interface ProfileRequest {
  /**
   * The number of voters. A recorded snapshot contains the configuration, so the snapshot can be used only in
   * a cluster of the same size.
   */
  readonly voters: number;
  readonly wantsSnapshot: boolean;
  /**
   * How many writes a scenario needs. If set, the harness records that many, each with a unique value,
   * instead of `standardWrites`.
   */
  readonly supply?: Supply;
}
