/**
 * The order of a recording. It is that of its lines, which the clocks of clients follow only roughly: a call may
 * be written down after an answer that it preceded by some milliseconds. But logs of several clients or runs that
 * were joined in one file are in no order.
 */
import { HistoryError, type Operation } from '../operation.ts';

/** The events of one process. */
interface Span {
  readonly first: number;
  last: number;
  time: number | undefined;
}

export class RecordingOrder {
  /** By event. */
  readonly times: (number | undefined)[] = [];
  readonly #spans = new Map<number, Span>();
  #index = -Infinity;
  /** Whether each event has a higher index than the one before. */
  #isIndexed = true;
  #isTimed = true;

  /** @throws HistoryError if this event was certainly not recorded after those before it. */
  add(process: number, time: number | undefined, index: number | undefined): void {
    const place = this.times.push(time) - 1;
    if (time === undefined) this.#isTimed = false;
    if (index === undefined || !(index > this.#index)) {
      this.#isIndexed = false;
      if (index !== undefined && time === undefined && index < this.#index) {
        throw outOfOrder('the index', this.#index, index);
      }
    }
    this.#index = index ?? -Infinity;
    const span = this.#spans.get(process);
    if (span === undefined) {
      this.#spans.set(process, { first: place, last: place, time });
      return;
    }
    if (time !== undefined && span.time !== undefined && time < span.time) {
      throw outOfOrder('the time of its process', span.time, time);
    }
    span.last = place;
    span.time = time;
  }

  /**
   * A history whose calls come as early as the times allow: those of one moment may have come in any order, but for
   * those of one process. `undefined` if the lines tell the order for certain.
   */
  withEarlyCalls<Input, Output>(
    history: readonly Operation<Input, Output>[],
  ): readonly Operation<Input, Output>[] | undefined {
    if (this.#isIndexed || !this.#isTimed) return undefined;
    const ends = new Map<number, number>();
    let [line, moment] = [0, 0];
    return history.map((operation) => {
      const { process, call, return: end } = operation;
      for (; line <= call; line++) if (this.times[line] !== this.times[moment]) moment = line;
      const earliest = Math.max(moment, 1 + (ends.get(process) ?? -1));
      ends.set(process, end);
      return { ...operation, call: Math.min(call, earliest) };
    });
  }

  /** Whether every event has a time, or an index that confirms the order of the lines. */
  get isConfirmed(): boolean {
    return this.#isIndexed || this.#isTimed;
  }

  /**
   * Whether an operation ended before a line above its call was written: more than a call that was written down late, and
   * what buffered logs of several clients look like in one file.
   */
  isContradictedBy(history: readonly Operation[]): boolean {
    if (this.#isIndexed || !this.#isTimed) return false;
    let [line, latest] = [0, -Infinity];
    return history.some(({ call, return: end }) => {
      for (; line < call; line++) latest = Math.max(latest, this.times[line] ?? latest);
      return (this.times[end] ?? Infinity) < latest;
    });
  }

  /**
   * Whether these are logs of several clients, one after the other: no process of one is in another, and their
   * times overlap. Then only the times tell the order.
   */
  get isJoined(): boolean {
    if (this.#isIndexed || !this.#isTimed) return false;
    let end = -1;
    let latest = -Infinity;
    let latestBefore = -Infinity;
    // In the order in which the processes first appear.
    for (const { first, last } of this.#spans.values()) {
      // No earlier process has an event from here on, so another log may begin.
      if (first > end) latestBefore = latest;
      while (end < last) {
        const time = this.times[++end] ?? 0;
        if (time < latestBefore) return true;
        latest = Math.max(latest, time);
      }
    }
    return false;
  }
}

function outOfOrder(what: string, from: number, to: number): HistoryError {
  return new HistoryError(
    'bad-position',
    `${what} goes back from ${from} to ${to}, so the lines are not in the order of the recording. Sort them, and give each run a file of its own; if the field means something else, give it another name.`,
  );
}
