/**
 * A node may reset its election timer at each new term, as etcd does. If only one node has a log that can win, it must
 * then be the first to time out, which is a matter of chance.
 */
import { isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { configurationsBetween, type Facts } from '../../check/facts/facts.ts';
import type { Span } from '../../check/facts/periods.ts';

/** Random timeouts do not explain a series of elections that is less likely than this. */
const chanceMin = 1e-4;

/** Returns whether elections went on throughout the span, and could all have had the wrong candidates by chance. */
export function hadUnluckyElections(facts: Facts, nodes: readonly NodeId[], { fromNs, toNs }: Span): boolean {
  const possible = configurationsBetween(facts, fromNs, toNs);
  const voters = possibleVoters(possible).filter((node) => nodes.includes(node));
  const polls = facts.polls.filter(
    ({ node, askedNs, answeredNs }) => voters.includes(node) && askedNs >= fromNs && answeredNs <= toNs,
  );
  const termAt = (timeNs: number): number =>
    polls.reduce(
      (term, { status, answeredNs }) => (answeredNs <= timeNs ? Math.max(term, status.term) : term),
      0,
    );
  const firstPolls = voters.flatMap((voter) => polls.find(({ node }) => node === voter) ?? []);
  const [firstTerm, lastTerm] = [Math.max(...firstPolls.map(({ status }) => status.term)), termAt(toNs)];
  // The first term may have a deposed leader, and the last one the winner.
  const lost = polls.filter(({ status: { term } }) => term > firstTerm && term < lastTerm);
  const candidates = new Set(lost.flatMap(({ node, status }) => (status.role === 'candidate' ? node : [])));
  return (
    lastTerm > termAt((fromNs + toNs) / 2) &&
    lost.every(({ status }) => status.role !== 'leader') &&
    candidates.size > 0 &&
    candidates.size < firstPolls.length &&
    // Of a majority of candidates, the one with the latest log can win.
    !isQuorum(possible, (node) => candidates.has(node)) &&
    (candidates.size / firstPolls.length) ** (lastTerm - firstTerm - 1) >= chanceMin
  );
}
