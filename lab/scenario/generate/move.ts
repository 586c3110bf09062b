/** The moves of which episodes consist. Each writes a few lines. */
import type { Random } from '@raft-lab/workloads';
import type { EpisodeWriter } from './episode-writer.ts';
import type { Prerequisites } from './limits.ts';

export interface Move extends Prerequisites {
  /** How many copies of it the alphabet has. Default 1. */
  readonly weight?: number;
}

export function weighted<Kind extends Move>(moves: readonly Kind[]): Kind[] {
  return moves.flatMap((move) => Array.from({ length: move.weight ?? 1 }, () => move));
}

/**
 * One move can undo the work of another, as a restart clears a leak. So an episode has only a few, and repeats them
 * (Groce et al., "Swarm Testing", 2012).
 */
export function someMoves<Kind extends Move>(moves: readonly Kind[], size: number, random: Random): Kind[] {
  return random.sample(weighted(moves), size);
}

/** What a cluster is about to do after a move. */
export type Activity = 'election' | 'replication' | 'change' | 'repair';

export interface FaultMove extends Move {
  /** Whether it also hits the leader if its target is a follower. */
  readonly hitsLeader?: true;
  /** Whether a leader that it hits usually stays. */
  readonly isMild?: true;
  write(episode: EpisodeWriter, target: string): void;
}

/** What clients or an operator ask of the cluster. It does not wait for the response, so that a fault can follow. */
export interface RequestMove extends Move {
  write(episode: EpisodeWriter): Activity | undefined;
}

/** Waits for a moment of an activity, at which the next fault begins. */
export interface TriggerMove extends Move {
  readonly during: readonly Activity[];
  /** Returns the name of the node that the fault should hit. */
  write(episode: EpisodeWriter, activity: Activity): string;
}

/** A whole round. It begins on a cluster without faults. */
export interface RoundMove extends Move {
  write(episode: EpisodeWriter): void;
}

export interface Alphabet {
  readonly faults: readonly FaultMove[];
  readonly requests: readonly RequestMove[];
  readonly triggers: readonly TriggerMove[];
  readonly rounds: readonly RoundMove[];
}

/** An episode that is being written, and the moves that it may use. */
export type Episode = EpisodeWriter & { readonly alphabet: Alphabet };
