/** Turns the lines of a scenario into those of a neighbour, on one clock or on separate ones. */
import type { Random } from '@raft-lab/workloads';
import type { Move } from './move.ts';

interface Varied {
  readonly random: Random;
  readonly lines: string[];
}

/** A move that rewrites one line, and may add its ending further down. */
export interface Variation<Of extends Varied> extends Move {
  /** The lines that it can rewrite. */
  readonly matches: RegExp;
  /** Returns the lines that replace this one. */
  rewrite(line: string, draft: Of): string[];
  readonly ending?: string;
  /** The ending precedes the next line of this kind. By default, it follows soon. */
  readonly endsBefore?: RegExp;
}

/** Races need the stalled goroutine or the late message to be overtaken by little else. */
const endingDistances = [0, 1, 1, 2, 3, 5, 8];

/** What replaces a line. */
export interface Rewriting {
  readonly lines: readonly string[];
  readonly ending?: string | undefined;
  /** How many of the following lines precede the ending. The last line stays the last. */
  readonly distance?: number | undefined;
}

export function rewriteAt(lines: string[], at: number, { ending, distance = 0, ...own }: Rewriting): void {
  if (ending !== undefined) lines.splice(Math.min(at + 1 + distance, lines.length - 1), 0, ending);
  lines.splice(at, 1, ...own.lines);
}

/** Rewrites one of the lines that match, if there is any. */
export function vary<Of extends Varied>(draft: Of, move: Variation<Of>): void {
  const { random, lines } = draft;
  const { matches, ending, endsBefore } = move;
  const matching = [...lines.entries()].filter(([, line]) => matches.test(line));
  for (const [at, line] of random.sample(matching, 1)) {
    const endsSoon = ending !== undefined && endsBefore === undefined;
    if (ending !== undefined && endsBefore !== undefined) {
      const next = lines.findIndex((later, position) => position > at && endsBefore.test(later));
      lines.splice(next === -1 ? lines.length : next, 0, ending);
    }
    const soon = endsSoon && { ending, distance: random.pick(endingDistances) };
    rewriteAt(lines, at, { ...soon, lines: move.rewrite(line, draft) });
  }
}
