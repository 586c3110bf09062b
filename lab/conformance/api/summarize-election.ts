/** Says how far the nodes got in agreeing on a leader. Each sentence states only what was observed. */
import { checkCapture } from '../../check/invariants/messages/check-capture.ts';
import { isBindingVoteRequest } from '../../check/invariants/messages/rpc-facts.ts';
import { isQuorum } from '../../check/invariants/quorums.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { jsonObjectOf, type Exchange } from './exchange.ts';

/** With this many leaders in a few seconds without a fault, the latest poll says little. */
const changingLeadersMin = 3;

/**
 * @param polls the statuses of all nodes, for each poll
 * @param messages undefined if the lab did not see them
 */
export function summarizeElection(
  polls: readonly (readonly Exchange[])[],
  messages: readonly MessageLine[] | undefined,
): string {
  const rounds = polls.map((poll) =>
    poll.map((exchange) => {
      const { role, term, leader } = jsonObjectOf(exchange) ?? {};
      return { node: exchange.node, role, term: String(term), leader };
    }),
  );
  const claims = rounds.flat().filter(({ role }) => role === 'leader');
  const [leader, rival] = rounds.at(-1)?.filter(({ role }) => role === 'leader') ?? [];
  const last = claims.at(-1);
  if (last === undefined) {
    if (messages !== undefined) return summarizeVotes(messages);
    return rounds.flat().some(({ role }) => role === 'candidate')
      ? 'there were candidates, but no node reported that it is the leader'
      : 'no node reported that it is a candidate or the leader';
  }
  if (messages !== undefined && requestsIn(messages, 'AppendEntries').size === 0)
    return `${last.node} became leader, but sent no valid heartbeat`;
  if (leader !== undefined && rival !== undefined)
    return `${leader.node} (term ${leader.term}) and ${rival.node} (term ${rival.term}) both report that they are the leader`;
  const terms = new Set(claims.map(({ term }) => term)).size;
  if (terms >= changingLeadersMin) return `no leader lasted: there were leaders in ${terms} different terms`;
  if (leader === undefined) return `${last.node} became leader of term ${last.term}, but did not remain it`;
  const other = rounds.at(-1)?.find((each) => each.term !== leader.term || each.leader !== leader.node);
  if (other === undefined) return `the nodes agreed on ${leader.node}, but not twice in a row`;
  const named = typeof other.leader === 'string' ? `${other.leader} as the leader` : 'no leader';
  return `${leader.node} leads term ${leader.term}, but ${other.node} reports ${other.term === leader.term ? named : `term ${other.term}`}`;
}

/** Returns the rule that a cluster without faults has violated, if the monitor's count of the votes shows one. */
export function ruleOfFailedElection(
  messages: readonly MessageLine[],
  voters: readonly NodeId[],
): RaftRuleName | undefined {
  const config = { voters, outgoing: [] };
  const { index, violations } = checkCapture(messages, config, []);
  if (violations.some(({ rule }) => rule === 'elected-by-quorum')) return 'elected-by-quorum';
  if (index.hasGap || voters.length === 1) return undefined;
  if (index.exchanges.length === 0) return 'voters-campaign';
  const hasWinner = index.exchanges.some(
    ({ from, request }) =>
      isBindingVoteRequest(request) &&
      isQuorum(config, (voter) => index.node(from).hasVoteOf(voter, request.term)),
  );
  const hasLeader = index.exchanges.some(({ request }) => request.type === 'AppendEntries');
  return hasWinner && !hasLeader ? 'leader-serves' : undefined;
}

function summarizeVotes(messages: readonly MessageLine[]): string {
  if (requestsIn(messages, 'AppendEntries').size > 0)
    return 'heartbeats were sent, but no node reported that it is the leader';
  const requests = requestsIn(messages, 'RequestVote');
  if (requests.size === 0) return 'no node sent a valid request for a vote';
  const responses = messages.flatMap((line) => ('re' in line && requests.has(line.re) ? line.answer : []));
  if (responses.length === 0) return 'votes were requested, but no valid response came';
  return responses.some(({ voteGranted }) => voteGranted === true)
    ? 'votes were granted, but no node reported that it is the leader'
    : 'votes were requested, but none was granted';
}

/** Returns the IDs of the requests. */
function requestsIn(messages: readonly MessageLine[], type: string): Set<number> {
  return new Set(messages.flatMap((line) => ('call' in line && line.call.type === type ? line.id : [])));
}
