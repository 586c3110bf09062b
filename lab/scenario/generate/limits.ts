/** What a cluster allows an episode to do. */
import type { FaultKind } from '../fault.ts';
import { faultTraits } from '../fault-traits.ts';

/** What a cluster can do besides its kinds of fault. A node that implements the contract has all of these. */
export interface Abilities {
  /** The node implements the contract, and has no adapter. */
  readonly contract: boolean;
  readonly capture: boolean;
  readonly spares: boolean;
  readonly learners: boolean;
  /** A removed node can be added again. */
  readonly rejoin: boolean;
  /** The members can be listed. Nothing else settles a change whose response is lost. */
  readonly list: boolean;
}

export interface EpisodeLimits {
  /** The kinds of fault that the alphabet keeps. */
  readonly kinds: readonly FaultKind[];
  readonly abilities: Abilities;
  /** Whether the nodes can change several voters at once. */
  readonly changesJointly: boolean;
  /** Whether the network may deliver a request twice. Default true. */
  readonly duplicates?: boolean;
  /** Whether most rounds follow protocol events, with little data and frequent snapshots. */
  readonly prefersEvents?: boolean;
  /** If set, the episode ends with a quiet phase, whose leader must stay for this many election timeouts. */
  readonly stableTimeouts?: number;
  /** The operations per second of the random clients. By default, the seed chooses. */
  readonly rate?: number | undefined;
  /** The entries between two snapshots. By default, the seed chooses. */
  readonly compactEvery?: number;
  /** The initial numbers of voters from which the seed chooses. By default, one to five. */
  readonly sizes?: readonly number[] | undefined;
  /** Whether some episodes write large values. Default true. */
  readonly largeValues?: boolean | undefined;
  /** The chance that the episode begins with a handwritten scenario or state. By default, about a third. */
  readonly openingChance?: number;
  /** How often the episode injects faults and then demands service. By default, two to four times. */
  readonly rounds?: number | undefined;
  /**
   * Set by the search of real nodes, whose links have no latency of their own. Its episodes draw one up to this many
   * milliseconds, and a load. They also race with round trips, vary their openings, and read at returning nodes.
   */
  readonly latencyMsMax?: number | undefined;
  /** If set, each round is the one of `aimedRounds`. It needs `latencyMsMax`. */
  readonly aim?: EpisodeAim;
  /** If set, each round is a `splitRound` of this kind. */
  readonly split?: Split;
}

export type EpisodeAim =
  | 'handovers'
  | 'partitions'
  | 'pauses'
  | 'crashes'
  | 'learner'
  | 'elections'
  | 'maintenance'
  | 'failed-requests'
  | 'partial-partitions';

/** A kind of partition that leaves the leader with at most half of the voters. */
export interface Split {
  /** Whether the number of voters is even when it begins. */
  readonly isEven: boolean;
  /** The change of one voter that the leader is asked for. */
  readonly change?: 'add' | 'remove';
}

/** What a move needs from the cluster. */
export interface Prerequisites {
  /** The kinds of fault that its lines inject. */
  readonly kinds?: readonly FaultKind[];
  readonly needs?: readonly (keyof Abilities)[];
  /** Whether it delivers a request twice. */
  readonly duplicates?: boolean;
}

/** Whether a cluster that begins with this many voters can run the move. */
export function allows(
  limits: EpisodeLimits,
  nodes: number,
  { kinds = [], needs = [], duplicates }: Prerequisites,
): boolean {
  return (
    kinds.every((kind) => limits.kinds.includes(kind) && faultTraits[kind].nodesMin <= nodes) &&
    needs.every((ability) => limits.abilities[ability]) &&
    (duplicates !== true || limits.duplicates !== false)
  );
}
