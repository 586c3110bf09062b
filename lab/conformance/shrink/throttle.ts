/**
 * Adapts the number of parallel replays to the machine. Starting many nodes at once can stall the lab's own
 * process. After a stall, the lab cannot be sure in which order messages arrived, so a replay whose result
 * depends on that order is inconclusive.
 */
import { stalledAttemptsMax, timedOutReplayAttemptsMax } from '../../support/overload.ts';
import { wasSpoiledByStall } from '../fixture/run-case.ts';
import type { SearchOptions } from './search.ts';

type Replay = SearchOptions['replay'];

/** How much the concurrency limit grows after each replay that was not affected by a stall. */
const growth = 1 / 4;

/**
 * Wraps `replay` to limit how many replays run at once, and to retry replays that are inconclusive because of
 * overload. The limit starts at half of `concurrency`. As in TCP congestion control, the limit is halved
 * after a stall of the lab, and grows slowly while there are no stalls.
 * @param busyMs after this time, a running replay frees its slot for another replay. A replay that takes so
 * long is mostly waiting, and uses little CPU.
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
      if (result.outcome !== 'inconclusive' || result.cause !== 'overload') return result;
      if (attempts >= (wasSpoiledByStall(result) ? stalledAttemptsMax : timedOutReplayAttemptsMax))
        return result;
    }
  };
}
