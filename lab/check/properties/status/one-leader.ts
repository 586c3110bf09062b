/** Checks that each term has at most one leader (Raft §5.2, Election Safety). */
import { conclude } from '../../../support/check-outcome.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import { successivePolls, type Poll } from '../../facts/polls.ts';
import { violation } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { listed, seconds } from '../../format.ts';

/**
 * A claim to leadership: two consecutive statuses of one incarnation with role `leader` and the same term. A
 * single status is not enough, because it may mix an old role with a new term during a transition.
 */
interface Claim {
  readonly node: NodeId;
  readonly term: number;
  readonly first: Poll;
  readonly second: Poll;
}

/** Returns the first claim of each node in each term. */
function claims({ pollsByNode }: Facts): Claim[] {
  const found = new Map<string, Claim>();
  for (const [first, second] of [...pollsByNode.values()].flatMap(successivePolls)) {
    if (first.status.role !== 'leader') continue;
    const { node } = first;
    const { term } = first.status;
    const isClaim = second.status.role === 'leader' && second.status.term === term;
    if (isClaim && !found.has(`${node} ${term}`)) found.set(`${node} ${term}`, { node, term, first, second });
  }
  return [...found.values()];
}

/** Reports each term in which more than one node claimed leadership. */
export function twoLeaders(facts: Facts): Check {
  const all = claims(facts);
  const findings = [...Map.groupBy(all, ({ term }) => term)].flatMap(([term, rivals]) => {
    if (rivals.length < 2) return [];
    const statements = rivals.map(
      ({ node, first, second }) =>
        `${node} reported it at ${seconds(first.answeredNs)} and ${seconds(second.answeredNs)}`,
    );
    return violation({
      summary: `Expected at most one leader per term, but ${listed(rivals.map(({ node }) => node))} each claimed to be the leader of term ${term}: ${listed(statements)}.`,
      rule: 'one-leader-a-term',
      events: rivals.flatMap(({ first, second }) => [first.index, second.index]).toSorted((a, b) => a - b),
    });
  });
  const noLeader = {
    reason: 'no node reported being the leader in two consecutive responses to GET /status',
    remedy: 'The check needs a run with a stable leader.',
  };
  return { findings, ...conclude({ leaderships: all.length }, noLeader) };
}
