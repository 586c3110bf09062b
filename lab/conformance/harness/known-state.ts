/**
 * What a node's own messages show about its state. Nothing here follows from what a correct node would do, so
 * the state of a faulty node is never made up.
 */
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import type { Fields } from '../../formats/recording/recording.ts';
import type { NodeRole, NodeLifecycle } from '../../explain/diagram/moment.ts';
import { isPreVote, logEndIn } from './calls.ts';

/** A field that is undefined is unknown. */
export interface KnownState {
  readonly id: NodeId;
  readonly state: NodeLifecycle;
  readonly role?: NodeRole | undefined;
  readonly term?: number | undefined;
  readonly vote?: NodeId | null | undefined;
  readonly commitIndex?: number | undefined;
  readonly snapshotIndex?: number | undefined;
  readonly lastLogIndex?: number | undefined;
  /** The last entries of a fake leader. Messages do not show what the node under test has in its log. */
  readonly log?: readonly Fields[] | undefined;
}

export const unknownState = (id: NodeId, state: NodeLifecycle): KnownState => ({ id, state });

export function afterRequest(before: KnownState, call: Call): KnownState {
  const node = isPreVote(call) ? { ...before, state: 'up' as const } : inTerm(before, call.term);
  switch (call.type) {
    case 'RequestVote':
      return {
        ...node,
        role: isPreVote(call) ? 'pre-candidate' : 'candidate',
        lastLogIndex: logEndIn(call).index,
      };
    case 'AppendEntries': {
      // Some leaders limit the commit index in a request to what its receiver has.
      const commitIndex = Math.max(node.commitIndex ?? 0, call.leaderCommit);
      return { ...node, role: 'leader', commitIndex, lastLogIndex: undefined };
    }
    case 'InstallSnapshot':
      return { ...node, role: 'leader', snapshotIndex: call.lastIncludedIndex, lastLogIndex: undefined };
    case 'TimeoutNow':
    case 'ReadIndex':
      return node;
  }
}

/** A request from a leader may change the role and the log, whether or not the node responds. */
export function afterReceiving(node: KnownState, { type }: Call): KnownState {
  const { id, state, term, vote } = node;
  return type === 'AppendEntries' || type === 'InstallSnapshot' ? { id, state, term, vote } : node;
}

export function afterResponse(
  before: KnownState,
  { from, call, response }: { readonly from: NodeId; readonly call: Call; readonly response: RpcResponse },
): KnownState {
  // The response to a pre-vote may have the candidate's term.
  if (isPreVote(call)) return { ...before, state: 'up' };
  const node = response.isTermInferred === true ? before : inTerm(before, response.term);
  return response.voteGranted === true ? { ...node, vote: from } : node;
}

export function afterStatus(before: KnownState, status: Status): KnownState {
  const { role, term, lastLogIndex, commitIndex, snapshotIndex } = status;
  return { ...inTerm(before, term), role, lastLogIndex, commitIndex, snapshotIndex };
}

/** The role and the vote belong to a term. */
function inTerm(node: KnownState, term: number): KnownState {
  return { ...node, state: 'up', term, ...(term !== node.term && { role: undefined, vote: undefined }) };
}
