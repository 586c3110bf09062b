/**
 * Adapts the number of parallel replays to the machine. Starting many nodes at once can stall the lab, and a stall
 * makes every running replay whose evidence depends on message order inconclusive.
 */
import { wasSpoiledByStall } from '../runner/run-case.ts';
import type { SearchOptions } from './search.ts';

/** How often one replay is attempted before an inconclusive result due to overload is final. */
const attemptsMax = 5;
/** How much the limit grows with each replay that no stall has spoiled. */
const growth = 1 / 4;

/**
 * Returns a `replay` that repeats attempts which overload made inconclusive. It starts with half of `concurrency`,
 * halves the limit after a stall and raises it slowly otherwise, like TCP congestion control.
 */
export function throttled(replay: SearchOptions['replay'], concurrency: number): SearchOptions['replay'] {
  let limit = Math.ceil(concurrency / 2);
  let running = 0;
  let halvings = 0;
  const waiting: (() => void)[] = [];
  const admit = (): void => {
    for (; waiting.length > 0 && running + 1 <= limit; running += 1) waiting.shift()?.();
  };
  const attempt: SearchOptions['replay'] = async (...call) => {
    await new Promise<void>((resolve) => {
      waiting.push(resolve);
      admit();
    });
    const halvingsBefore = halvings;
    try {
      const result = await replay(...call);
      const [, cancelled] = call;
      if (!wasSpoiledByStall(result)) limit = Math.min(concurrency, limit + (cancelled.aborted ? 0 : growth));
      // One stall spoils all running replays, but halves the limit only once.
      else if (halvings === halvingsBefore) [limit, halvings] = [Math.max(1, limit / 2), halvings + 1];
      return result;
    } finally {
      running -= 1;
      admit();
    }
  };
  return async (...call) => {
    for (let attempts = 1; ; attempts += 1) {
      const result = await attempt(...call);
      if (result.outcome !== 'inconclusive' || !result.wasOverloaded || attempts === attemptsMax)
        return result;
    }
  };
}
