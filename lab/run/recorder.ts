/**
 * The only writer of a run's history. It gives each event a sequential index and a timestamp. All timestamps
 * come from the same monotonic clock.
 */
import type { StoredHistory } from '../formats/history/read-history.ts';
import type { HistoryEvent, Phase } from '../formats/history/history.ts';

export type Without<E, K extends PropertyKey> = E extends unknown ? Omit<E, K> : never;
export type UnstampedEvent = Without<HistoryEvent, 'index' | 'time'>;
type Observation = Without<Extract<UnstampedEvent, { process: 'observer' }>, 'process' | 'type'>;

/** Receives the lines of the history, in order. */
export interface HistorySink {
  append(line: string): void;
  /** Resolves when all lines are written. Rejects with a `LabError` if a write failed. */
  close(): Promise<void>;
  /**
   * Reads the history back after `close`. If a sink has no `read`, the recorder keeps every event in memory.
   */
  read?(): Promise<StoredHistory>;
}

/**
 * The maximum number of events to keep in memory, which is a few minutes' worth. A run can last a day, with
 * thousands of events per second.
 */
const keptMax = 200_000;

export class Recorder {
  #events: HistoryEvent[] = [];
  #count = 0;
  #openOperations = 0;
  #phase: Phase | undefined;
  readonly #listeners: ((event: HistoryEvent) => void)[] = [];
  readonly #sink: HistorySink;
  readonly #clockNs: () => number;
  readonly #beganNs: number;

  /** @param beganNs the clock reading that corresponds to time 0 in the history */
  constructor(clockNs: () => number, sink: HistorySink, beganNs = clockNs()) {
    this.#clockNs = clockNs;
    this.#beganNs = beganNs;
    this.#sink = sink;
  }

  /**
   * The events that are in memory. In a short run, these are all events. In a long run, old events are
   * evicted, except for changes to the cluster's state and invocations of operations that have not completed.
   */
  get events(): readonly HistoryEvent[] {
    return this.#events;
  }

  get hasAll(): boolean {
    return this.#events.length === this.#count;
  }

  /** The number of operations in flight. */
  get openOperations(): number {
    return this.#openOperations;
  }

  /** Returns the nanoseconds since the start of the run. */
  timeNs(): number {
    return Math.round(this.#clockNs() - this.#beganNs);
  }

  record(event: UnstampedEvent): HistoryEvent {
    const stamped = { index: this.#count, time: this.timeNs(), ...event };
    if (typeof stamped.process === 'number') this.#openOperations += stamped.type === 'invoke' ? 1 : -1;
    this.#count += 1;
    this.#events.push(stamped);
    if (this.#events.length > keptMax && this.#sink.read !== undefined)
      this.#events = withoutOld(this.#events, keptMax / 2);
    this.#sink.append(JSON.stringify(stamped));
    for (const listener of this.#listeners) listener(stamped);
    return stamped;
  }

  observe(observation: Observation): void {
    this.record({ process: 'observer', type: 'info', ...observation });
  }

  /** Records the start of a phase, unless the run is already in that phase. */
  enter(phase: Phase): void {
    if (phase === this.#phase) return;
    this.#phase = phase;
    this.observe({ f: 'phase', value: phase });
  }

  /** Calls `listener` for every future event, after the event has been recorded. */
  onEvent(listener: (event: HistoryEvent) => void): void {
    this.#listeners.push(listener);
  }
}

/**
 * Returns the last `count` events. Two kinds of older events are kept too: changes to the cluster's state,
 * and invocations of operations that have not completed.
 */
function withoutOld(events: readonly HistoryEvent[], count: number): HistoryEvent[] {
  const old = events.slice(0, -count);
  const open = new Map<number, HistoryEvent>();
  for (const event of old) {
    if (typeof event.process !== 'number') continue;
    if (event.type === 'invoke') open.set(event.process, event);
    else open.delete(event.process);
  }
  const pending = new Set(open.values());
  return [...old.filter((event) => pending.has(event) || isStateChange(event)), ...events.slice(-count)];
}

function isStateChange({ process, f }: HistoryEvent): boolean {
  if (typeof process === 'number') return false;
  return !['status', 'partial-status', 'usage', 'lag', 'processor-wait'].includes(f);
}
