/** Finds statuses that disagree about a committed log index. Committed entries must never change. */
import type { Status } from '../../../formats/history/history.ts';
import type { Poll } from '../../facts/polls.ts';

/** A status or a digest of a node. */
export interface NodeReport extends Pick<Poll, 'index' | 'node' | 'answeredNs'> {
  readonly status: Pick<Status, 'appliedIndex' | 'appliedHash'>;
}

/** What a status reports about one log index, such as the hash or the configuration there. */
export interface StatusClaim {
  readonly index: number;
  readonly content: string;
}

/**
 * Finds pairs of statuses that disagree about a log index. Returns only the first such pair for any two
 * nodes, with the earlier status first. Both statuses may also come from the same node.
 * @param statementIn returns what a status reports about a committed entry, or undefined if it reports
 * nothing
 */
export function contradictions<P extends NodeReport>(
  polls: readonly P[],
  statementIn: (status: P['status']) => StatusClaim | undefined,
): (readonly [P, P])[] {
  const firstStatements = new Map<number, { readonly poll: P; readonly content: string }>();
  const found = new Map<string, readonly [P, P]>();
  for (const poll of polls) {
    const statement = statementIn(poll.status);
    if (statement === undefined) continue;
    const { index, content } = statement;
    const first = firstStatements.get(index);
    if (first === undefined) firstStatements.set(index, { poll, content });
    else if (first.content !== content) {
      const nodes = [first.poll.node, poll.node].toSorted().join(' ');
      if (!found.has(nodes)) found.set(nodes, [first.poll, poll]);
    }
  }
  return [...found.values()];
}

/**
 * Counts the log indexes that at least two nodes reported something about. Index 0 (the empty log) is
 * excluded.
 */
export function comparedIndexes<P extends NodeReport>(
  polls: readonly P[],
  indexIn: (status: P['status']) => number | undefined,
): number {
  return [...Map.groupBy(polls, ({ status }) => indexIn(status) ?? 0)].filter(
    ([index, same]) => index > 0 && same.some(({ node }) => node !== same[0]?.node),
  ).length;
}
