/** Answers for each peer as a right follower would (figure 2), unless a question says otherwise. */
import type { Answer, Call, InstallSnapshot } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { isPreVote, logEndIn } from './calls.ts';
import type { FakeLog } from './fake-log.ts';

export class FakeFollower {
  term = 0;
  vote: NodeId | null = null;
  log: FakeLog;
  /** This peer's answer to `ReadIndex`, if it leads. */
  readIndex: number | null = null;
  /** The last snapshot that it was sent whole, as one piece. */
  installed: InstallSnapshot | undefined;
  /** The pieces of the snapshot that have arrived so far. */
  #data = '';

  constructor(log: FakeLog) {
    this.log = log;
  }

  enter(term: number, vote: NodeId | null = null): void {
    this.term = term;
    this.vote = vote;
  }

  answer(from: NodeId, call: Call): Answer {
    const isTrial = isPreVote(call);
    if (call.term > this.term && !isTrial) this.enter(call.term);
    const { term } = this;
    switch (call.type) {
      case 'RequestVote': {
        const isCurrent = isTrial ? call.term >= term : call.term === term;
        const isFree = isTrial || this.vote === null || this.vote === from;
        const voteGranted = isCurrent && isFree && isUpToDate(logEndIn(call), this.log.last);
        if (voteGranted && !isTrial) this.vote = from;
        return { term, voteGranted };
      }
      case 'AppendEntries': {
        const success = call.term === term && this.log.precedes(call);
        if (success) this.log.put(call.prevLogIndex, call.entries);
        return { term, success };
      }
      case 'InstallSnapshot':
        if (call.term < term) return { term };
        if (call.offset === 0) this.#data = '';
        if (call.offset !== this.#data.length) return { term, nextOffset: this.#data.length };
        this.#data += call.data;
        if (call.done) {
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
