/**
 * Determines the order of the events in a recording. Normally it is the line order, which client timestamps
 * follow only roughly: a call may be logged after a response that it preceded by a few milliseconds. But if
 * the logs of several clients or runs were concatenated, the line order is meaningless.
 */
import { HistoryError, type Operation } from '../operation.ts';

/** The first and last event index of one process, and its latest timestamp. */
interface Span {
  readonly first: number;
  last: number;
  time: number | undefined;
}

export class RecordingOrder {
  /** The timestamp of each event. */
  readonly times: (number | undefined)[] = [];
  readonly #spans = new Map<number, Span>();
  #index = -Infinity;
  /** Whether each event has a higher index than the one before. */
  #isIndexed = true;
  #isTimed = true;

  /** @throws HistoryError if this event certainly did not occur after the previous ones. */
  add(process: number, time: number | undefined, index: number | undefined): void {
    const position = this.times.push(time) - 1;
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
      this.#spans.set(process, { first: position, last: position, time });
      return;
    }
    if (time !== undefined && span.time !== undefined && time < span.time) {
      throw outOfOrder('the time of its process', span.time, time);
    }
    span.last = position;
    span.time = time;
  }

  /**
   * Returns the history with each call moved as early as the timestamps allow: events with the same timestamp
   * may have occurred in any order, except within one process. Returns `undefined` if the line order is
   * certain.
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
   * Whether the timestamp of some return is earlier than that of a line above its call. Late logging of a
   * call cannot cause that, but buffered logs of several clients in one file do.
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
   * Whether the file concatenates the logs of several clients: sections that share no process, and whose
   * times overlap. Only the timestamps then determine the order.
   */
  get isJoined(): boolean {
    if (this.#isIndexed || !this.#isTimed) return false;
    let end = -1;
    let latest = -Infinity;
    let latestBefore = -Infinity;
    // In the order in which the processes first appear.
    for (const { first, last } of this.#spans.values()) {
      // No earlier process has any further event, so another client's log may start here.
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
