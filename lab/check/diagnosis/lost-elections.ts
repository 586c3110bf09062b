/** Explains an outage in which only candidates with outdated logs campaigned. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { MessageIndex } from '../invariants/messages/message-index.ts';

/** With random timeouts, one of two nodes is rarely the first to time out this often in a row. */
const electionsMin = 5;

/** Returns lines for the report if a voter kept refusing one candidate, and did not campaign in the meantime. */
export function lostElections({ messages = [] }: Pick<Facts, 'messages'>, { fromNs, toNs }: Span): string[] {
  const { exchanges } = MessageIndex.of(messages.filter(({ time }) => time >= fromNs && time <= toNs));
  /** The refusals of each voter since it last campaigned, granted a vote or followed a leader. */
  const series = new Map<NodeId, { readonly candidate: NodeId; readonly terms: Set<number> }>();
  let longest = { count: electionsMin - 1, lines: [] as string[] };
  for (const { from, to, request, responses } of exchanges) {
    if (series.get(from)?.terms.has(request.term - 1) === true) series.delete(from);
    const response = responses[0]?.response;
    if (response?.term !== request.term) continue;
    if (request.type !== 'RequestVote' || response.voteGranted === true) {
      series.delete(to);
      continue;
    }
    const earlier = series.get(to);
    const terms = (earlier?.candidate === from ? earlier.terms : new Set<number>()).add(request.term);
    series.set(to, { candidate: from, terms });
    if (terms.size <= longest.count) continue;
    const [first] = terms;
    const lines = [
      `${to} refused ${from} its vote in ${terms.size} elections in a row (terms ${first}–${request.term}), and started none itself.`,
      `The log of ${from} ends at ${request.lastLogIndex} (term ${request.lastLogTerm}).`,
      `Check the election timer of ${to}: a refused RequestVote should not reset it, even with a higher term.`,
    ];
    longest = { count: terms.size, lines };
  }
  return longest.lines;
}
