/**
 * Adapts the number of parallel replays to the machine. Starting many nodes at once can stall the lab's own
 * process. The observed order of messages is then unreliable, so running replays that depend on it become
 * inconclusive.
 */
import { wasSpoiledByStall } from '../runner/run-case.ts';
import type { SearchOptions } from './search.ts';

type Replay = SearchOptions['replay'];

/**
 * The maximum number of attempts for a replay that stalls of the lab keep making inconclusive. Repeating it
 * is worthwhile, because each such attempt saw a violation and ended quickly.
 */
const stalledAttemptsMax = 5;
/**
 * The maximum number of attempts for a replay whose precondition keeps timing out under load. It is low,
 * because each attempt takes a whole timeout.
 */
const timedOutAttemptsMax = 2;
/** How much the concurrency limit grows after each replay that was not affected by a stall. */
const growth = 1 / 4;

/**
 * Wraps `replay` to limit its concurrency, and to repeat attempts that overload made inconclusive. The limit
 * starts at half of `concurrency`. As in TCP congestion control, it is halved after a stall and grows slowly
 * otherwise.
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
