import type { NodeId } from '../../formats/history/history.ts';
import type { RaftRuleName } from './catalogue.ts';

/** A rule of Raft, or `core` for an assertion of the node itself. */
export type Law = RaftRuleName | 'core';

export interface BrokenLaw {
  readonly law: Law;
  readonly node: NodeId;
  readonly message: string;
  readonly atNs: number;
}
