/** Log entries, hard state and snapshots. */
import type { Configuration } from './configuration.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';

/**
 * The content of an entry: a no-op (each leader's first entry), a state machine command, or a configuration.
 */
export type Payload =
  | { readonly kind: 'no-op' }
  | { readonly kind: 'command'; readonly command: Uint8Array }
  | { readonly kind: 'configuration'; readonly configuration: Configuration };

export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly payload: Payload;
}

/** An index and a term identify an entry and all entries before it (Log Matching Property, Raft §5.3). */
export interface Position {
  readonly index: LogIndex;
  readonly term: Term;
}

/** The Raft state that is persisted along with the log: term and vote (Raft, figure 2), and commit index. */
export interface HardState {
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly commit: LogIndex;
}

/** The state machine and the configuration as of the entry at `base` (Raft §7). */
export interface Snapshot {
  readonly base: Position;
  readonly configuration: Configuration;
  /** The serialized state machine, including client sessions. */
  readonly data: Uint8Array;
}

/** Estimated size of an entry without its command. Used only to limit batch sizes. */
const entryOverheadBytes = 32;

/** Returns the approximate size of an entry in a message. */
export function entryBytes(entry: Entry): number {
  return entryOverheadBytes + (entry.payload.kind === 'command' ? entry.payload.command.length : 0);
}
