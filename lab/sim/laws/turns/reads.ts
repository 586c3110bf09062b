/** A leader confirms each read by a later round of heartbeats, in a term with a commit (thesis §6.4). */
import type { NodeId } from '@raft-lab/node/core/ids.ts';
import { isQuorum, toldOf, toldQuorum } from '../../../verdict/rules/quorums.ts';
import type { ShadowLog } from '../shadow-log.ts';
import { localRead, remoteRead, type Leadership } from './leadership.ts';
import type { Turn } from './turn.ts';

export function judgeReads(turn: Turn, leadership: Leadership, log: ShadowLog): void {
  for (const request of turn.effects.reads) answers(turn, leadership, log, localRead(request));
  for (const { to, message } of turn.made) {
    if (message.kind === 'read-index-answer') answers(turn, leadership, log, remoteRead(to, message));
  }
}

function answers({ node, after, report }: Turn, leadership: Leadership, log: ShadowLog, read: string): void {
  const { reads, ackedRound, term } = leadership;
  const openRead = reads.get(read);
  // Reads that began before it led were answered by another leader.
  if (openRead === undefined) return;
  reads.delete(read);
  const { status } = after;
  const confirmed = (voter: NodeId): boolean => voter === node || (ackedRound.get(voter) ?? 0) > openRead;
  if (!isQuorum(status, confirmed)) {
    report({
      rule: 'reads-need-round',
      says: `answers a read that was asked for after round ${openRead} of its heartbeats, and of ${toldOf(status)} only ${toldQuorum(status, confirmed)} has answered a later one`,
    });
  }
  if (log.termAt(status.commitIndex) === term) return;
  report({
    rule: 'reads-need-own-term',
    says: `answers a read before an entry of its term ${term} is committed: ${status.commitIndex} is of term ${log.termAt(status.commitIndex) ?? 'none'}`,
  });
}
