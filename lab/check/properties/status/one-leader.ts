/** At most one leader in a term (Raft §5.2, Election Safety). */
import { conclude } from '../../../support/check-outcome.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import { successivePolls, type Poll } from '../../facts/polls.ts';
import { violation, type Check } from '../../property.ts';
import { listed, seconds } from '../../words.ts';

/**
 * A claim to lead: two consecutive answers of one life that agree on role and term. One answer alone does not
 * count, so that a node that is just changing its role is not held to a word it spoke in between.
 */
interface Claim {
  readonly node: NodeId;
  readonly term: number;
  readonly first: Poll;
  readonly second: Poll;
}

/** The first claim of each node to each term. */
function claims({ pollsByNode }: Facts): Claim[] {
  const found = new Map<string, Claim>();
  for (const [first, second] of [...pollsByNode.values()].flatMap(successivePolls)) {
    const { node } = first;
    const { term } = first.status;
    const isClaim = [first, second].every(({ status }) => status.role === 'leader' && status.term === term);
    if (isClaim && !found.has(`${node} ${term}`)) found.set(`${node} ${term}`, { node, term, first, second });
  }
  return [...found.values()];
}

/** One finding for each term that two nodes claimed. */
export function twoLeaders(facts: Facts): Check {
  const all = claims(facts);
  const findings = [...Map.groupBy(all, ({ term }) => term)].flatMap(([term, rivals]) => {
    if (rivals.length < 2) return [];
    const statements = rivals.map(
      ({ node, first, second }) =>
        `${node} said so at ${seconds(first.answeredNs)} and ${seconds(second.answeredNs)}`,
    );
    return violation({
      summary: `Expected at most one leader in a term, but ${listed(rivals.map(({ node }) => node))} all claimed to lead term ${term}: ${listed(statements)}.`,
      rule: 'one-leader-a-term',
      events: rivals.flatMap(({ first, second }) => [first.index, second.index]).toSorted((a, b) => a - b),
    });
  });
  const noLeader = {
    reason: 'no node claimed to lead in two successive responses to GET /status',
    remedy: 'A run with a stable leader would decide it.',
  };
  return { findings, ...conclude({ leaderships: all.length }, noLeader) };
}
