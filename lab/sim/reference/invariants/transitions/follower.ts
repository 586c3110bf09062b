/** Checks how a follower handles entries and snapshots (Raft §5.1, §5.3, §7). */
import { isMember } from '@raft-lab/node/core/configuration.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { Append } from '@raft-lab/node/core/messages.ts';
import { checkFollowerCommit } from '../../../../check/invariants/rules/commits.ts';
import {
  checkAppendConsistency,
  checkStaleTermIgnored,
} from '../../../../check/invariants/rules/replication.ts';
import {
  checkSnapshotIncludesNode,
  checkSnapshotIsNewer,
} from '../../../../check/invariants/rules/state-machine.ts';
import { carriesCommittedEntry, termOf, type MessageArrival, type Transition } from './transition.ts';

export class FollowerChecker {
  /** The follower's log is known to match the current leader's log up to this index. */
  #matchIndex: LogIndex;

  constructor(initialCommitIndex: LogIndex) {
    this.#matchIndex = initialCommitIndex;
  }

  check(transition: Transition): void {
    const { before, after, arrival } = transition;
    checkInstall(transition);
    if (arrival !== null) {
      const term = termOf(arrival.message);
      if (term !== undefined && term < before.term) checkStaleMessage(transition, arrival);
      else this.#checkMessage(transition, arrival);
    }
    if (after.term !== before.term)
      this.#matchIndex = Math.max(after.status.commitIndex, matchIndexProvenBy(arrival, after.term));
  }

  #checkMessage(transition: Transition, arrival: MessageArrival): void {
    const { from, message } = arrival;
    if (message.kind === 'append' && !hasPreviousEntry(transition, arrival, message)) {
      checkRejection(transition, arrival, message);
      return;
    }
    const { node, before, after, report } = transition;
    const committed = before.status.commitIndex;
    // A new term has a new leader, so the match index from the previous term is no longer valid. Start again
    // from the commit index, because every leader has the committed entries.
    const previous = after.term === before.term ? this.#matchIndex : committed;
    this.#matchIndex = Math.max(previous, committed, matchIndexProvenBy(arrival, after.term));
    if (message.kind !== 'append' && message.kind !== 'heartbeat' && message.kind !== 'read-index-answer')
      return;
    // `#matchIndex` applies only to the leader of the node's current term. If the message is from another
    // term, only the node's committed entries are known to match the sender's log.
    const matchIndex = termOf(message) === after.term ? this.#matchIndex : committed;
    report(
      checkFollowerCommit(node, {
        kind: 'matched-prefix',
        sender: from,
        commitIndex: after.status.commitIndex,
        matchIndex,
      }),
    );
  }
}

/**
 * Returns the index up to which the follower's log matches the leader's, judging by the received message
 * alone. Returns 0 if the message gives no such information, or is not from `term`.
 */
function matchIndexProvenBy(arrival: MessageArrival | null, term: number): LogIndex {
  if (arrival === null || termOf(arrival.message) !== term) return 0;
  const { message, localTerm } = arrival;
  if (message.kind === 'append') return message.previous.index + message.entries.length;
  return message.kind === 'snapshot-chunk' && localTerm === message.base.term ? message.base.index : 0;
}

/**
 * Returns whether the follower's log has the entry that precedes the new ones (the AppendEntries consistency
 * check). An entry below the commit index is assumed to match, since every leader has the committed entries.
 */
function hasPreviousEntry(
  { before }: Transition,
  { localTerm }: MessageArrival,
  { previous }: Append,
): boolean {
  return previous.index < before.status.commitIndex || localTerm === previous.term;
}

function checkRejection(
  { node, outgoing, effects, report }: Transition,
  { from }: MessageArrival,
  { previous }: Append,
): void {
  const hasSentRejection = outgoing.some(
    ({ to, message }) => to === from && message.kind === 'append-reject',
  );
  const isRejected = hasSentRejection && (effects.append?.entries.length ?? 0) === 0;
  report(checkAppendConsistency(node, { kind: 'mismatch', leader: from, previous, isRejected }));
}

function checkStaleMessage(
  { node, before, after, effects, report }: Transition,
  { from, message }: MessageArrival,
): void {
  report(
    checkStaleTermIgnored(node, {
      kind: 'message',
      term: before.term,
      sender: from,
      messageKind: message.kind,
      wasElected: before.status.role !== 'leader' && after.status.role === 'leader',
      hasCommitted: !carriesCommittedEntry(message) && after.status.commitIndex !== before.status.commitIndex,
      hasAppended: (effects.append?.entries.length ?? 0) > 0,
    }),
  );
}

function checkInstall({ node, before, arrival, effects, report }: Transition): void {
  if (effects.install === null) return;
  const { base: last, configuration } = effects.install;
  const { commitIndex } = before.status;
  report(checkSnapshotIsNewer(node, { kind: 'log', last, commitIndex, localTerm: arrival?.localTerm }));
  report(checkSnapshotIncludesNode(node, last.index, isMember(configuration, node)));
}
