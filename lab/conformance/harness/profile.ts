/** What the harness learns about a node by probing it (`learn.ts`). */
import type { Feature } from '../../formats/history/features.ts';
import type { Commands } from './commands.ts';

/** Everything that the harness knows about an implementation before a test case starts. */
export interface NodeProfile {
  /** The features that the node lists in its status. */
  readonly features: readonly Feature[];
  readonly commands: Commands;
  /** Enough time for a response that needs one round trip to the peers. Measured only with a `supply`. */
  readonly paceMs: number;
}

/** An upper bound on what one sequence of steps consumes. */
export interface Supply {
  /** The number of writes by fake leaders to each of the registers x and y. */
  readonly pairs: number;
  /** The number of client requests to the node. */
  readonly requests: number;
}

export interface ProfileRequest {
  /** The size of the cluster. A snapshot contains the configuration, so it fits only one size. */
  readonly voters: number;
  readonly wantsSnapshot: boolean;
  /** If set, writes with unique values are learned instead of `standardWrites`. */
  readonly supply?: Supply;
}
