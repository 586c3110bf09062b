/** Variants with other timeouts than the configured ones. */
import type { Tuning } from '../runtime/composition.ts';
import type { Variants } from './variant.ts';

function scaled(tuning: Tuning, heartbeatFactor: number, electionFactor: number): Tuning {
  const [min, max] = tuning.electionMs;
  return {
    ...tuning,
    heartbeatMs: tuning.heartbeatMs * heartbeatFactor,
    electionMs: [min * electionFactor, max * electionFactor],
  };
}

export const timing: Variants = {
  'fixed-timeouts': { tune: (tuning) => ({ ...tuning, heartbeatMs: 50, electionMs: [150, 300] }) },
  'short-timeouts': { tune: (tuning) => scaled(tuning, 1 / 2, 2 / 3) },
  'tight-timeouts': { tune: (tuning) => ({ ...tuning, heartbeatMs: 75, electionMs: [100, 200] }) },
  'long-timeouts': { tune: (tuning) => scaled(tuning, 2, 3) },
  'campaigns-soon-after-start': {
    hooks(state) {
      state.electionElapsed = Math.max(0, state.timing.electionTicksMin - 2 * state.timing.heartbeatTicks);
      return {};
    },
  },
  'checks-quorum-often': {
    hooks: (state) => ({
      step(input, next) {
        // Each tick counts twice toward the next quorum check.
        if (input.kind === 'tick' && state.role.kind === 'leader') state.role.quorumElapsed += 1;
        next(input);
      },
    }),
  },
};
