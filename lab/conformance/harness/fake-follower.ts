/** The state of one fake peer. It responds to RPCs as a correct follower does (Raft, figure 2). */
import type { RpcResponse, Call, InstallSnapshot } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { isPreVote, logEndIn } from './calls.ts';
import type { FakeLog } from './fake-log.ts';

export class FakeFollower {
  term = 0;
  vote: NodeId | null = null;
  log: FakeLog;
  /** The index with which this peer responds to a `ReadIndex` RPC while it is leader. */
  readIndex: number | null = null;
  /** The last snapshot that was received completely, joined into a single chunk. */
  installed: InstallSnapshot | undefined;
  /** The concatenated chunks of the snapshot that is being received. */
  #data = '';

  constructor(log: FakeLog) {
    this.log = log;
  }

  enter(term: number, vote: NodeId | null = null): void {
    this.term = term;
    this.vote = vote;
  }

  respond(from: NodeId, call: Call): RpcResponse {
    const isPreVoteRequest = isPreVote(call);
    if (call.term > this.term && !isPreVoteRequest) this.enter(call.term);
    const { term } = this;
    switch (call.type) {
      case 'RequestVote': {
        const isCurrent = isPreVoteRequest ? call.term >= term : call.term === term;
        const isFree = isPreVoteRequest || this.vote === null || this.vote === from;
        const voteGranted = isCurrent && isFree && isUpToDate(logEndIn(call), this.log.last);
        if (voteGranted && !isPreVoteRequest) this.vote = from;
        return { term, voteGranted };
      }
      case 'AppendEntries': {
        const success = call.term === term && this.log.matches(call);
        if (success) this.log.put(call.prevLogIndex, call.entries);
        // The bridge to course code derives the student's own fields, such as a conflict index, from this log. It
        // needs the log if the request says nothing about it: after a rejection, or a heartbeat without a position.
        const hasNoPosition = call.prevLogIndex === 0 && call.entries.length === 0 && this.log.last.index > 0;
        const isWanted = (!success || hasNoPosition) && call.describeLog === true;
        return { term, success, ...(isWanted && { log: this.log.outline }) };
      }
      case 'InstallSnapshot':
        if (call.term < term) return { term };
        if (call.offset === 0) this.#data = '';
        if (call.offset !== this.#data.length) return { term, nextOffset: this.#data.length };
        this.#data += call.data;
        // A delayed snapshot must not roll back the log.
        if (call.done && call.lastIncludedIndex >= this.log.base.index) {
          this.installed = { ...call, offset: 0, data: this.#data };
          this.log.install({ index: call.lastIncludedIndex, term: call.lastIncludedTerm });
        }
        return { term };
      case 'TimeoutNow':
        return { term };
      case 'ReadIndex':
        return { term, index: this.readIndex };
    }
  }
}
