/** Recognizes messages that violate a rule about data, but that by themselves endanger none. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { AppendEntries } from '../../../formats/history/rpc.ts';
import type { IndexedMessage, MessageIndex } from './message-index.ts';
import { actsOn } from './rpc-facts.ts';
import type { Violation } from '../violation.ts';
import {
  forgottenOwnVote,
  outdatedCandidate,
  outdatedSender,
  strayEntries,
  type Impact,
} from '../../rules/impacts.ts';

/** The rules that a request can violate if its entries were overwritten after it was built. */
const entryRules: readonly Violation['rule'][] = ['entries-keep-term', 'log-matching'];

/** Adds an impact to a violation if the messages so far show less harm than is usual for its rule. */
export function withObservedImpact<V extends Violation>(
  index: MessageIndex,
  message: IndexedMessage,
  found: V,
): V {
  const impact = needsLaterMessages(message, found) ? undefined : harmlessImpact(index, message, found);
  return impact === undefined ? found : { ...found, impact };
}

/**
 * A vote request does not prove that its sender counts its own vote, which matters only if it goes on to win. Wrong
 * entries matter only if their receiver accepts them.
 */
export function needsLaterMessages({ response }: IndexedMessage, { rule, impact }: Violation): boolean {
  return impact === strayEntries || (rule === 'one-vote-a-term' && response === undefined);
}

/** Decides the impact of such a violation, once the index has the messages that followed. */
export function withFinalImpact<V extends Violation>(
  index: MessageIndex,
  message: IndexedMessage,
  { impact: observed, ...found }: V,
): Omit<V, 'impact'> & Pick<Violation, 'impact'> {
  const { request, responses } = message.exchange;
  if (observed === strayEntries)
    return responses.some(({ response }) => actsOn(request, response))
      ? found
      : { ...found, impact: observed };
  const impact = index.hasGap ? undefined : harmlessImpact(index, message, found);
  return impact === undefined ? found : { ...found, impact };
}

function harmlessImpact(
  index: MessageIndex,
  { exchange: { request }, response }: IndexedMessage,
  { rule, node }: Pick<Violation, 'rule' | 'node'>,
): Impact | undefined {
  if (request.type === 'AppendEntries' && response === undefined && entryRules.includes(rule)) {
    if (rule === 'entries-keep-term' && sendsLaterLog(index, node, request)) return outdatedSender;
    return index.node(node).hasLeaderAfter(request.term) ? strayEntries : undefined;
  }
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
