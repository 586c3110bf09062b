/** Committed entries never change: two statements about one place of the log always agree. */
import type { Status } from '../../../formats/history/history.ts';
import type { Poll } from '../../facts/polls.ts';

/** A statement of a status about one place of the log. */
export interface StatusClaim {
  readonly index: number;
  readonly content: string;
}

/**
 * For each pair of nodes, the first two answers that contradict each other about one place, in the order in
 * which they arrived. A node can contradict itself, too.
 * @param statementIn returns undefined if a status names no committed entry
 */
export function contradictions(
  polls: readonly Poll[],
  statementIn: (status: Status) => StatusClaim | undefined,
): (readonly [Poll, Poll])[] {
  const firstStatements = new Map<number, { readonly poll: Poll; readonly content: string }>();
  const found = new Map<string, readonly [Poll, Poll]>();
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

/** The number of log indices about which several nodes made a statement. The empty log does not count. */
export function comparedPlaces(
  polls: readonly Poll[],
  statementIn: (status: Status) => StatusClaim | undefined,
): number {
  return [...Map.groupBy(polls, ({ status }) => statementIn(status)?.index ?? 0)].filter(
    ([index, same]) => index > 0 && same.some(({ node }) => node !== same[0]?.node),
  ).length;
}
