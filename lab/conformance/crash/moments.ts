/** Relates the messages of a test case to the positions in the node's record of file operations. */
import type { IndexedMessage } from '../../check/invariants/messages/message-index.ts';
import { isBindingVoteRequest, matchIndexIn } from '../../check/invariants/messages/rpc-facts.ts';
import { isUpToDate, type Position } from '../../check/invariants/term-log.ts';
import type { DiskRecording } from '../../disks/recording.ts';
import { carriesEntries } from '../harness/calls.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import type { Harness } from '../harness/harness.ts';
import { realNode } from '../harness/settings.ts';

/** What the lab knew just after one message. */
export interface CrashMoment {
  /** The position in the record. The node had sent the message by then, and could not have received it earlier. */
  readonly position: number;
  readonly atMs: number;
  /** How many messages the judge had seen. */
  readonly messageCount: number;
  /** The log of the latest fake leader. */
  readonly log: FakeLog;
  /** The last entry that the node has acknowledged, and that no leader has replaced since. */
  readonly acknowledged: Position | undefined;
  /** Set if the message grants a vote or acknowledges entries. */
  readonly grant: Grant | undefined;
}

interface Grant {
  readonly term: number;
  /** The grant in words, such as "voted for n3 in term 40". */
  readonly says: string;
}

/** Returns a list that grows by one moment with each message. */
export function watchMoments(
  { judge, peers, time }: Harness,
  recording: DiskRecording,
): readonly CrashMoment[] {
  const moments: CrashMoment[] = [];
  // The judge forgets all entries when a leader may replace any of them, so the earlier ones are kept here.
  const acknowledged = new Set<Position>();
  const note = (message?: IndexedMessage): void => {
    const log = peers.latestLog.copy();
    const { lastEntry } = judge.messages.snapshot;
    if (lastEntry?.wasLeader === false) acknowledged.add(lastEntry);
    moments.push({
      position: recording.position(),
      atMs: time.nowMs,
      messageCount: judge.index.messages.length,
      log,
      acknowledged: [...acknowledged].findLast((entry) => isIn(log, entry)),
      grant: message && grantIn(message),
    });
  };
  judge.onMessage = note;
  note();
  return moments;
}

/** The scripts send a snapshot only to a node whose entries from the snapshot's term or earlier are committed. */
function isIn(log: FakeLog, { index, term }: Position): boolean {
  return index < log.base.index ? term <= log.base.term : log.termAt(index) === term;
}

/** A response to InstallSnapshot is no grant: its entries are committed, so no leader relies on the response. */
function grantIn({ exchange: { from, to, request }, response }: IndexedMessage): Grant | undefined {
  if (response === undefined || to !== realNode) return undefined;
  const { term } = request;
  if (isBindingVoteRequest(request) && response.voteGranted === true)
    return { term, says: `voted for ${from} in term ${term}` };
  if (request.type !== 'AppendEntries' || !carriesEntries(request)) return undefined;
  const matchIndex = matchIndexIn(request, response) ?? 0;
  return matchIndex > request.prevLogIndex ? { term, says: `acknowledged entry ${matchIndex}` } : undefined;
}

/**
 * Splits the moments wherever a new leader allows the node to discard acknowledged entries. Within one period,
 * the node must keep more and more.
 */
export function periodsOf(moments: readonly CrashMoment[]): (readonly CrashMoment[])[] {
  const nothing = { index: 0, term: 0 };
  const periods: CrashMoment[][] = [[]];
  let before = nothing;
  for (const moment of moments) {
    const { acknowledged = nothing } = moment;
    if (!isUpToDate(acknowledged, before)) periods.push([]);
    periods.at(-1)?.push(moment);
    before = acknowledged;
  }
  return periods;
}
