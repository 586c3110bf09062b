/** Recognizes messages that violate a rule about data, but that by themselves endanger none. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { AppendEntries } from '../../../formats/history/rpc.ts';
import type { IndexedMessage, MessageIndex } from './message-index.ts';
import type { Violation } from '../violation.ts';
import { forgottenOwnVote, outdatedCandidate, outdatedSender, type Impact } from '../../rules/impacts.ts';

/**
 * Adds an impact to a violation if the message shows less harm than is usual for its rule.
 * @param hasLaterMessages whether the index also has the messages that followed
 */
export function withObservedImpact<V extends Violation>(
  index: MessageIndex,
  message: IndexedMessage,
  found: V,
  hasLaterMessages = false,
): V {
  if (needsLaterMessages(message, found) && (!hasLaterMessages || index.hasGap)) return found;
  const impact = harmlessImpact(index, message, found);
  return impact === undefined ? found : { ...found, impact };
}

/** A vote request does not prove that its sender counts its own vote, which matters only if it goes on to win. */
export function needsLaterMessages({ response }: IndexedMessage, { rule }: Violation): boolean {
  return rule === 'one-vote-a-term' && response === undefined;
}

function harmlessImpact(
  index: MessageIndex,
  { exchange: { request }, response }: IndexedMessage,
  { rule, node }: Violation,
): Impact | undefined {
  if (rule === 'entries-keep-term' && request.type === 'AppendEntries')
    return sendsLaterLog(index, node, request) ? outdatedSender : undefined;
  // The vote of a candidate that has lost was never part of a majority. A second leader is a violation of its own.
  const winner = index.commits.firstLeaderOf(request.term);
  if (rule !== 'one-vote-a-term' || winner === node) return undefined;
  if (response === undefined) return winner === undefined ? undefined : outdatedCandidate;
  const voter = index.node(node);
  const knowsWinner = voter.leaderIn(request.term) !== undefined;
  return knowsWinner && voter.firstVoteIn(request.term)?.candidate === node ? forgottenOwnVote : undefined;
}

/** Whether the request has an intact part of a later leader's log, so that only its own term is wrong. */
function sendsLaterLog({ entries, commits }: MessageIndex, sender: NodeId, request: AppendEntries): boolean {
  let lastTerm = request.prevLogTerm;
  for (const [offset, { term }] of request.entries.entries()) {
    const first = entries.at({ index: request.prevLogIndex + 1 + offset, term });
    const isInvented = first?.sender === sender && commits.firstLeaderOf(term) !== sender;
    if (term < lastTerm || first?.previous.term !== lastTerm || isInvented) return false;
    lastTerm = term;
  }
  return lastTerm > request.term && commits.firstLeaderOf(lastTerm) !== undefined;
}
