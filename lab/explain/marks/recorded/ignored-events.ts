/** Finds the first event to which a node did not react as in Figure 2. */
import { electionExpectations } from './election-expectations.ts';
import { reactionNs, type Around } from './expectation.ts';
import { logExpectations } from './log-expectations.ts';
import type { Suspect, RecordedTransition } from './transitions.ts';

const expectations = [...electionExpectations, ...logExpectations];
/** The search takes quadratic time. */
const transitionsMax = 1_500;

/** @param all the transitions of one node */
export function firstIgnoredEvent(all: readonly RecordedTransition[]): Suspect | undefined {
  const transitions = all.slice(-transitionsMax);
  for (const [at, transition] of transitions.entries()) {
    const around: Around = {
      past: () => transitions.slice(0, at),
      earlier: () => transitions.slice(0, at + 1).filter(({ after }) => after.term === transition.after.term),
      never(test) {
        const isOver = ({ input, after }: RecordedTransition): boolean =>
          input.kind === 'stop' ||
          input.kind === 'pause' ||
          after.term !== transition.after.term ||
          after.role !== transition.after.role;
        const next =
          transitions.slice(at).find((later) => test(later) || isOver(later)) ??
          transitions.at(-1) ??
          transition;
        return (!test(next) || isOver(next)) && next.atNs - transition.atNs >= reactionNs;
      },
    };
    for (const expectation of expectations) {
      const ignored = expectation(transition, around);
      if (ignored !== false) return { transition, ...ignored };
    }
  }
  return undefined;
}
