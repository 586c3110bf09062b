/** Words the evidence for a stall. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Evidence } from '../evidence.ts';
import { listed, seconds } from '../format.ts';
import type { RaftRuleName } from '../rules/rules.ts';
import { lastPartialPoll, type CheckView } from './check-view.ts';
import { appliedIn } from './progress-state.ts';

/** What the captured messages add to a failure. `node` is the one that violated `rule`. */
export interface Diagnosis {
  readonly rule?: RaftRuleName;
  readonly node?: NodeId;
  readonly details?: readonly string[];
}

export interface Explanation extends Diagnosis {
  readonly expected: string;
  readonly actual: string;
}

/** Names the nodes that owed progress. A spare may be connected too, but is no part of the majority. */
export function namedMajority({ check: { nodes, majority }, facts }: CheckView): string {
  const { members = nodes, candidates = [] } = majority ?? {};
  const counts = (node: NodeId): boolean =>
    members.includes(node) || (facts.guarantees.runsAsNonMember && candidates.includes(node));
  return listed(nodes.filter(counts));
}

export function evidenceOf(view: CheckView, explanation: Explanation): Evidence {
  const { check, span, silent } = view;
  const { expected, actual, rule, node = '', details = [] } = explanation;
  const { start, end, statuses } = check;
  const states = [...new Set([...check.voters, ...check.lagging])].flatMap((voter) => {
    if (silent.includes(voter)) return `${voter} no longer responded to GET /status`;
    const [status, applied] = [check.status(voter), appliedIn(statuses.get(voter))];
    const partial = check.hasTerms ? lastPartialPoll(voter, span, view.facts) : undefined;
    if (partial !== undefined && partial.answeredNs > (statuses.get(voter)?.time ?? 0))
      return `${voter}: ${partial.status.role ?? 'responding'}, without a term`;
    const index = applied === undefined ? '' : `, applied up to ${applied}`;
    return status === undefined ? [] : `${voter}: ${status.role} in term ${status.term}${index}`;
  });
  const cuts = check.majority?.cuts.map((ends) => ends.join('–')) ?? [];
  const who =
    cuts.length === 0
      ? 'a connected majority without faults or load'
      : `which could elect a leader despite a partial partition and had no load`;
  return {
    summary: `Expected ${namedMajority(view)}, ${who} from ${seconds(span.fromNs)} to ${seconds(span.toNs)}, to ${expected}, but ${actual}.`,
    events: [start, statuses.get(node), end].flatMap((event) => event?.index ?? []),
    // The diagnoses assume that all these nodes reach each other.
    details:
      cuts.length === 0 ? [...details, ...states] : [`Partial partition: ${listed(cuts)} cut.`, ...states],
    // A node that hangs seems to violate every rule.
    ...(rule !== undefined && silent.length === 0 && cuts.length === 0 && { rule }),
  };
}
