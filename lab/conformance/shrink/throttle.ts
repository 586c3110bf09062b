/**
 * Adapts the number of parallel replays to the machine. Starting many nodes at once can stall the lab, and a stall
 * makes every running replay whose evidence depends on message order inconclusive.
 */
import { wasSpoiledByStall } from '../runner/run-case.ts';
import type { SearchOptions } from './search.ts';

type Replay = SearchOptions['replay'];

/** How often a replay is attempted if a stall spoils it each time. Such an attempt saw a violation, and was short. */
const stalledAttemptsMax = 5;
/** The same for a precondition that timed out under load. Each of these attempts takes a whole timeout. */
const timedOutAttemptsMax = 2;
/** How much the limit grows with each replay that no stall has spoiled. */
const growth = 1 / 4;

/**
 * Returns a `replay` that repeats attempts which overload made inconclusive. It starts with half of `concurrency`,
 * halves the limit after a stall and raises it slowly otherwise, like TCP congestion control.
 * @param busyMs how long a replay counts against the limit. A longer one is mostly waiting, and must not block others.
 */
export function throttled(replay: Replay, concurrency: number, busyMs = 3_000): Replay {
  let limit = Math.ceil(concurrency / 2);
  let halvings = 0;
  const busy = new Set<() => void>();
  const waiting: (() => void)[] = [];
  const admitWaiting = (): void => {
    for (const admit of waiting.splice(0, Math.max(0, Math.floor(limit) - busy.size))) {
      busy.add(admit);
      admit();
    }
  };
  const attempt: Replay = async (scenario, cancelled, purpose) => {
    const { promise: admitted, resolve: admit } = Promise.withResolvers<undefined>();
    const ticket = (): void => admit(undefined);
    const release = (): void => {
      busy.delete(ticket);
      admitWaiting();
    };
    waiting.push(ticket);
    admitWaiting();
    await admitted;
    const timer = setTimeout(release, busyMs);
    const halvingsBefore = halvings;
    try {
      const result = await replay(scenario, cancelled, purpose);
      if (!wasSpoiledByStall(result)) limit = Math.min(concurrency, limit + (cancelled.aborted ? 0 : growth));
      // One stall spoils all running replays, but halves the limit only once.
      else if (halvings === halvingsBefore) [limit, halvings] = [Math.max(1, limit / 2), halvings + 1];
      return result;
    } finally {
      clearTimeout(timer);
      release();
    }
  };
  return async (...call) => {
    for (let attempts = 1; ; attempts += 1) {
      const result = await attempt(...call);
      if (result.outcome !== 'inconclusive' || !result.wasOverloaded) return result;
      if (attempts >= (wasSpoiledByStall(result) ? stalledAttemptsMax : timedOutAttemptsMax)) return result;
    }
  };
}
