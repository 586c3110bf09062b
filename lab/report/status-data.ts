/** The nodes' answers to `GET /status`, packed for the page, which shows those at its cursor. */
import type { Facts } from '../verdict/facts/facts.ts';
import type { Poll } from '../verdict/facts/polls.ts';
import { packed, type Packed } from './packed-rows.ts';

/** One answer. A number that is not in the answer is -1. */
export interface StatusRow {
  /** When it came. */
  readonly us: number;
  readonly term: number;
  /** The leader's place among the nodes of the run, or -1. */
  readonly leader: number;
  readonly commit: number;
  readonly applied: number;
  readonly last: number;
  readonly snapshot: number;
  /** The place of the node's configuration among all configurations, or -1. */
  readonly configuration: number;
}

export interface StatusData {
  /** One for each of the nodes, in their order. */
  readonly statuses: readonly Packed<StatusRow>[];
  /** Every configuration in an answer, in words. */
  readonly configurations: readonly string[];
}

export function statusData({ plan: { nodes }, polls, pollsByNode }: Facts): StatusData {
  const configurations = [...new Set(polls.flatMap((poll) => configurationOf(poll) ?? []))];
  const rowOf = (poll: Poll): StatusRow => {
    const { term, leader, commitIndex, appliedIndex, lastLogIndex, snapshotIndex } = poll.status;
    return {
      us: Math.round(poll.answeredNs / 1_000),
      term,
      leader: nodes.indexOf(leader ?? ''),
      commit: commitIndex ?? -1,
      applied: appliedIndex ?? -1,
      last: lastLogIndex ?? -1,
      snapshot: snapshotIndex ?? -1,
      configuration: configurations.indexOf(configurationOf(poll) ?? ''),
    };
  };
  return {
    statuses: nodes.map((node) => packed((pollsByNode.get(node) ?? []).map(rowOf))),
    configurations,
  };
}

/** `n1 n2 n3`, or `n1 n2 n3 (n4)` where n4 is a learner; undefined if the node knows of no voters. */
function configurationOf({ status: { voters = [], learners = [] } }: Poll): string | undefined {
  if (voters.length === 0) return undefined;
  const learning = learners.length === 0 ? '' : ` (${learners.toSorted().join(' ')})`;
  return `${voters.toSorted().join(' ')}${learning}`;
}
