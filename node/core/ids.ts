/** Identifiers of nodes, terms and log entries. */

/** A node's name, as set in `RAFT_ID`. */
export type NodeId = string;
/** A Raft term. It is 0 before the first election and never decreases. */
export type Term = number;
/** A log index. The first entry has index 1. */
export type LogIndex = number;
