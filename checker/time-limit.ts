import type { StopSignal } from './search/budget.ts';

/**
 * Returns a signal that stops a check after `ms` milliseconds. Unlike a step budget, it is not deterministic.
 */
export function timeLimit(ms: number): StopSignal {
  const endMs = performance.now() + ms;
  return {
    get aborted() {
      return performance.now() >= endMs;
    },
  };
}
