/** Finds the first event to which a node did not react as in Figure 2. */
import { electionExpectations } from './election-expectations.ts';
import { reactionNs, type Around } from './expectation.ts';
import { logExpectations } from './log-expectations.ts';
import type { Suspect, RecordedTransition } from './transitions.ts';

const expectations = [...electionExpectations, ...logExpectations];
/** The search takes quadratic time. */
const turnsMax = 1_500;

/** @param all the turns of one node */
export function firstIgnoredEvent(all: readonly RecordedTransition[]): Suspect | undefined {
  const turns = all.slice(-turnsMax);
  for (const [at, turn] of turns.entries()) {
    const around: Around = {
      past: () => turns.slice(0, at),
      earlier: () => turns.slice(0, at + 1).filter(({ after }) => after.term === turn.after.term),
      never(test) {
        const isOver = ({ input, after }: RecordedTransition): boolean =>
          input.kind === 'stop' ||
          input.kind === 'pause' ||
          after.term !== turn.after.term ||
          after.role !== turn.after.role;
        const next = turns.slice(at).find((later) => test(later) || isOver(later)) ?? turns.at(-1) ?? turn;
        return (!test(next) || isOver(next)) && next.atNs - turn.atNs >= reactionNs;
      },
    };
    for (const expectation of expectations) {
      const ignored = expectation(turn, around);
      if (ignored !== false) return { turn, ...ignored };
    }
  }
  return undefined;
}
