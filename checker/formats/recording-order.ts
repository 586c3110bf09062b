/**
 * Determines the order of the events in a history file. Normally the line order is used, because timestamps
 * are only approximate: a client may take its timestamp a few milliseconds before it writes the line. But if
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

  /**
   * Records the next event of the file.
   * @throws HistoryError if its index or timestamp shows that it occurred before an earlier line.
   */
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
   * Returns the history with each call moved as early as the timestamps allow. Calls can move because events
   * of different processes with the same timestamp may have occurred in any order. Returns `undefined` if the
   * events have no timestamps, or if their `index` fields confirm the order of the lines.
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

  /**
   * Whether the line order can be verified, because all events have timestamps or all have increasing
   * indices.
   */
  get isConfirmed(): boolean {
    return this.#isIndexed || this.#isTimed;
  }

  /**
   * Whether the timestamps contradict the order of the lines. That is the case if, by the timestamps, an
   * operation returned before an event that is logged above the operation's call. A small delay in logging a
   * call cannot cause this. Clients that buffer their output to a shared file can.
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
   * Whether the file is a concatenation of several clients' logs. Such a file has sections that overlap in
   * time and have no process in common. Its events must be ordered by their timestamps alone.
   */
  get isJoined(): boolean {
    if (this.#isIndexed || !this.#isTimed) return false;
    let end = -1;
    let latest = -Infinity;
    let latestBefore = -Infinity;
    // Visit the processes in the order in which they first appear in the file.
    for (const { first, last } of this.#spans.values()) {
      // All processes seen so far have logged their last event, so another client's log may start here.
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
