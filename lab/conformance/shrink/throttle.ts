/**
 * Adapts the number of parallel replays to the machine. Starting many nodes at once can stall the lab's own
 * process. The lab then cannot trust the order in which it observed messages, and replays that depend on that
 * order become inconclusive.
 */
import { wasSpoiledByStall } from '../runner/run-case.ts';
import type { SearchOptions } from './search.ts';

type Replay = SearchOptions['replay'];

/**
 * The maximum number of attempts at a replay that is inconclusive because the lab's process stalled. Retrying
 * is worthwhile: each such attempt ends quickly, and has already seen a likely violation.
 */
const stalledAttemptsMax = 5;
/**
 * The maximum number of attempts at a replay that is inconclusive because a wait timed out under load. The
 * number is low, because each attempt takes a whole timeout.
 */
const timedOutAttemptsMax = 2;
/** How much the concurrency limit grows after each replay that was not affected by a stall. */
const growth = 1 / 4;

/**
 * Wraps `replay` to limit its concurrency, and to repeat attempts that overload made inconclusive. The limit
 * starts at half of `concurrency`. As in TCP congestion control, the limit is halved after a stall and grows
 * slowly otherwise.
 * @param busyMs how long a replay counts against the limit. A replay that takes longer is mostly waiting, and
 * must not block others.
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
      // A stall affects all running replays, so only the first of them to finish halves the limit.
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
