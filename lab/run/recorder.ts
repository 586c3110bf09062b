/** Writes a run's history, alone. It gives every event its index and its time, on one monotonic clock. */
import type { StoredHistory } from '../formats/history/read-history.ts';
import type { HistoryEvent, Phase } from '../formats/history/history.ts';

export type Without<E, K extends PropertyKey> = E extends unknown ? Omit<E, K> : never;
export type RecordedEvent = Without<HistoryEvent, 'index' | 'time'>;
type Observation = Without<Extract<RecordedEvent, { process: 'observer' }>, 'process' | 'type'>;

/** Takes the history's lines, in order. */
export interface HistorySink {
  append(line: string): void;
  /** Resolves when all lines are written; rejects with a `LabError` when they could not be. */
  close(): Promise<void>;
  /** Reads the lines back after `close`. For a sink that cannot, the recorder keeps every event. */
  read?(): Promise<StoredHistory>;
}

/** Some minutes of a run. A run may last a day, and has thousands of events a second. */
const keptMax = 200_000;

export class Recorder {
  #events: HistoryEvent[] = [];
  #count = 0;
  #openOperations = 0;
  readonly #listeners: ((event: HistoryEvent) => void)[] = [];
  readonly #sink: HistorySink;
  readonly #clockNs: () => number;
  readonly #beganNs: number;

  /** @param beganNs the reading of the clock at which the history's time is 0 */
  constructor(clockNs: () => number, sink: HistorySink, beganNs = clockNs()) {
    this.#clockNs = clockNs;
    this.#beganNs = beganNs;
    this.#sink = sink;
  }

  /** All events or, of a long run, the latest, and before them those that tell the state of nodes and links. */
  get events(): readonly HistoryEvent[] {
    return this.#events;
  }

  get hasAll(): boolean {
    return this.#events.length === this.#count;
  }

  /** Operations that were invoked and have not ended. */
  get openOperations(): number {
    return this.#openOperations;
  }

  /** Nanoseconds since the run began. */
  timeNs(): number {
    return Math.round(this.#clockNs() - this.#beganNs);
  }

  record(event: RecordedEvent): HistoryEvent {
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

  enter(phase: Phase): void {
    this.observe({ f: 'phase', value: phase });
  }

  /** `listener` sees every event from now on, after it was recorded. */
  onEvent(listener: (event: HistoryEvent) => void): void {
    this.#listeners.push(listener);
  }
}

/** @returns the last `count` events, and of those before them what still holds */
function withoutOld(events: readonly HistoryEvent[], count: number): HistoryEvent[] {
  const old = events.slice(0, -count);
  const open = new Map<number, HistoryEvent>();
  for (const event of old) {
    if (typeof event.process !== 'number') continue;
    if (event.type === 'invoke') open.set(event.process, event);
    else open.delete(event.process);
  }
  const still = new Set(open.values());
  return [...old.filter((event) => still.has(event) || tellsState(event)), ...events.slice(-count)];
}

function tellsState({ process, f }: HistoryEvent): boolean {
  if (typeof process === 'number') return false;
  return f !== 'status' && f !== 'usage' && f !== 'lag' && f !== 'processor-wait';
}
