/**
 * What a node's own messages show about its state. Nothing here follows from what a correct node would do, so
 * the state of a faulty node is never made up.
 */
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { Call, LogEntry, RpcResponse } from '../../formats/history/rpc.ts';
import type { LoggedEntry, NodeRole, NodeState } from '../../results/diagram/moment.ts';
import { isPreVote, logEndIn } from './calls.ts';

/** A field that is undefined is unknown. */
export interface KnownState {
  readonly id: NodeId;
  readonly state: NodeState;
  readonly role?: NodeRole | undefined;
  readonly term?: number | undefined;
  readonly vote?: NodeId | null | undefined;
  readonly commitIndex?: number | undefined;
  readonly snapshotIndex?: number | undefined;
  readonly lastIndex?: number | undefined;
  /** The last of the known entries, in order. There may be gaps. */
  readonly entries: readonly LoggedEntry[];
}

/** Describes the entries that follow the index `previous`. */
export type DescribeEntries = (previous: number, entries: readonly LogEntry[]) => readonly LoggedEntry[];

/** Limits the memory of a transcript, which has a state for each line. */
export const entriesKept = 40;

export const unknownState = (id: NodeId, state: NodeState): KnownState => ({ id, state, entries: [] });

export function afterRequest(before: KnownState, call: Call, describe: DescribeEntries): KnownState {
  const node = isPreVote(call) ? { ...before, state: 'up' as const } : inTerm(before, call.term);
  switch (call.type) {
    case 'RequestVote': {
      const { index, term } = logEndIn(call);
      const ending = endingAt(withPosition(node, index, term), index);
      return isPreVote(call)
        ? { ...ending, role: 'pre-candidate' }
        : { ...ending, role: 'candidate', vote: node.id };
    }
    case 'AppendEntries': {
      const matching = withPosition(node, call.prevLogIndex, call.prevLogTerm);
      const sent = withEntries(matching, describe(call.prevLogIndex, call.entries));
      // Some leaders limit the commit index in a request to what its receiver has.
      const commitIndex = Math.max(node.commitIndex ?? 0, call.leaderCommit);
      return { ...sent, role: 'leader', commitIndex, lastIndex: undefined };
    }
    case 'InstallSnapshot':
      return { ...node, role: 'leader', snapshotIndex: call.lastIncludedIndex, lastIndex: undefined };
    case 'TimeoutNow':
    case 'ReadIndex':
      return node;
  }
}

/** A request from a leader may change the log, whether or not the node responds. */
export function afterReceiving(node: KnownState, call: Call): KnownState {
  if (call.type === 'AppendEntries') return { ...node, lastIndex: undefined };
  if (call.type !== 'InstallSnapshot' || !call.done) return node;
  return { ...node, lastIndex: undefined, snapshotIndex: undefined, entries: [] };
}

export function afterResponse(
  before: KnownState,
  { from, call, response }: { readonly from: NodeId; readonly call: Call; readonly response: RpcResponse },
  describe: DescribeEntries,
): KnownState {
  // The response to a pre-vote may have the candidate's term.
  if (isPreVote(call)) return { ...before, state: 'up' };
  const node = response.isTermInferred === true ? before : inTerm(before, response.term);
  if (response.voteGranted === true) return { ...node, vote: from };
  if (call.type !== 'AppendEntries' || response.success !== true) return node;
  // The entry before these is not taken over: a faulty node accepts a request that does not match its log.
  const acknowledged = describe(call.prevLogIndex, call.entries).filter(
    ({ index }) => index <= (response.matchIndex ?? Infinity),
  );
  return { ...withEntries(node, acknowledged), role: 'follower' };
}

export function afterStatus(before: KnownState, status: Status): KnownState {
  const { role, term, lastLogIndex, commitIndex = before.commitIndex } = status;
  const { snapshotIndex = before.snapshotIndex } = status;
  const node = { ...inTerm(before, term), role, commitIndex, snapshotIndex };
  return lastLogIndex === undefined ? node : endingAt(node, lastLogIndex);
}

/** The role and the vote belong to a term. */
function inTerm(node: KnownState, term: number): KnownState {
  return { ...node, state: 'up', term, ...(term !== node.term && { role: undefined, vote: undefined }) };
}

function endingAt(node: KnownState, lastIndex: number): KnownState {
  return { ...node, lastIndex, entries: node.entries.filter(({ index }) => index <= lastIndex) };
}

/** Records the term of an entry whose command the message does not have. */
function withPosition(node: KnownState, index: number, term: number): KnownState {
  const known = node.entries.find((entry) => entry.index === index);
  if (index === 0 || known?.term === term) return node;
  // If the log is not the one that earlier messages showed, it is unknown where the two start to differ.
  const entries = known === undefined ? node.entries : [];
  return withEntries({ ...node, entries }, [{ index, term, says: 'unknown command' }]);
}

/** After a conflict, it is unknown whether the node has kept the later entries. */
function withEntries(node: KnownState, added: readonly LoggedEntry[]): KnownState {
  const [first, last] = [added[0], added.at(-1)];
  if (first === undefined || last === undefined) return node;
  const hasConflict = node.entries.some(
    ({ index, term }) => (added[index - first.index]?.term ?? term) !== term,
  );
  const earlier = node.entries.filter(({ index }) => index < first.index);
  const later = hasConflict ? [] : node.entries.filter(({ index }) => index > last.index);
  return { ...node, entries: [...earlier, ...added, ...later].slice(-entriesKept) };
}
