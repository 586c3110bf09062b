import { lagWithin, wasOverloadedByOthers, type Delays } from '../../formats/history/delays.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { limitFactorMax, promptPollGapMs } from '../../support/overload.ts';
import { nsPerMs } from '../format.ts';

/** A node without a status for this long has stopped responding: two polls have timed out. */
export const silentNs = 2_000 * nsPerMs;
/** The machine's load is recorded once a second, so this interval has at least two whole records. */
const recentNs = 3_000 * nsPerMs;

/** The runner records an event at least this often during a check. A longer gap is the lab's, and does not count. */
export const eventGapMsMax = 500;

/** The clock of one progress check. It counts only the time in which the nodes were able to run. */
export class CountedTime {
  /** How much time has not counted, because the machine was busy. */
  uncountedMs = 0;
  readonly #startNs: number;
  /** When each node last responded to a poll of this check. */
  readonly #respondedNs = new Map<NodeId, number>();
  #nowNs: number;
  /** The latest moment that did not count in full. */
  #lateNs = -Infinity;

  constructor(startNs: number) {
    this.#startNs = this.#nowNs = startNs;
  }

  seeResponse(node: NodeId, nowNs: number): void {
    this.#respondedNs.set(node, nowNs);
  }

  /** Moves the clock, and returns the milliseconds that count against these nodes. */
  passTo(nowNs: number, nodes: readonly NodeId[], delays: Delays): number {
    const ms = Math.min(eventGapMsMax, (nowNs - this.#nowNs) / nsPerMs);
    const silencesNs = nodes.map((node) => nowNs - (this.#respondedNs.get(node) ?? this.#startNs));
    const share = countedShare(silencesNs, delays, nowNs);
    this.uncountedMs += (1 - share) * ms;
    this.#nowNs = nowNs;
    if (share < 1) this.#lateNs = nowNs;
    return share * ms;
  }

  /** Whether the last `ms` have all counted. */
  hasCountedFor(ms: number): boolean {
    return this.#nowNs - this.#lateNs > ms * nsPerMs;
  }
}

/**
 * Returns how much of the present moment counts against the nodes. All of it does if they respond promptly, or if the
 * machine is idle, and none if a busy machine makes them late. Only a longer wait tells whether a silent node hangs.
 */
function countedShare(silencesNs: readonly number[], delays: Delays, nowNs: number): number {
  const lateNs = silencesNs.filter((ns) => ns > promptPollGapMs * nsPerMs);
  if (lateNs.length === 0) return 1;
  const recent = { fromNs: nowNs - recentNs, toNs: nowNs };
  const lastWait = delays.processorWaits.at(-1);
  const isStarved = lastWait?.isExtreme === true && lastWait.toNs > recent.fromNs;
  if (isStarved || lagWithin(delays, recent) !== undefined) return 0;
  if (!wasOverloadedByOthers(delays, recent)) return 1;
  return lateNs.every((ns) => ns > silentNs) ? 1 / limitFactorMax : 0;
}
