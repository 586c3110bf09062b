/**
 * An online checker for any model. It records the history, and rechecks it whenever the history has doubled
 * in length.
 */
import { checkEventsVerbose, type CheckOptions } from '../check.ts';
import type { OperationEvent } from '../events.ts';
import type { Model, ModelState } from '../model.ts';
import { HistoryError, type Outcome } from '../operation.ts';
import type { VerboseResult } from '../result.ts';
import type { MonitorVerdict } from './monitor.ts';

/** Number of events before the first automatic check. */
const fewestEvents = 1024;

/**
 * Like `Monitor`, but for any model. The whole history is rechecked only when it has doubled in length, so
 * all checks together cost a small multiple of the last one. `invoke` and `complete` return the verdict of
 * the latest check. Reading `verdict` forces a new check.
 */
export class RecordingMonitor<State extends ModelState, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #options: CheckOptions;
  readonly #events: OperationEvent<Input, Output>[] = [];
  /**
   * Maps each internal operation number to the caller's id. Internal numbers are needed because callers may
   * reuse ids.
   */
  readonly #ids: number[] = [];
  /** Maps the id of each open operation to its internal number. */
  readonly #open = new Map<number, number>();
  #checkedAt = 0;
  #verdict: MonitorVerdict = { verdict: 'linearizable' };

  constructor(model: Model<State, Input, Output>, options: CheckOptions = {}) {
    this.#model = model;
    this.#options = options;
  }

  /** The verdict on all events so far. */
  get verdict(): MonitorVerdict {
    if (this.#checkedAt < this.#events.length && this.#verdict.verdict !== 'illegal') this.#check();
    return this.#verdict;
  }

  /** @throws HistoryError if an operation with this id is open. */
  invoke(id: number, input: Input): MonitorVerdict {
    if (this.#open.has(id))
      throw new HistoryError('repeated-id', `Operation ${id} is open already: complete it first.`);
    const number = this.#ids.push(id) - 1;
    this.#open.set(id, number);
    this.#events.push({ kind: 'call', id: number, process: id, input });
    return this.#verdictInTime();
  }

  /** @throws HistoryError if no operation with this id is open. */
  complete(id: number, outcome: Outcome, output?: Output): MonitorVerdict {
    const number = this.#open.get(id);
    if (number === undefined)
      throw new HistoryError('bad-position', `Operation ${id} ended, but is not open: invoke it first.`);
    this.#open.delete(id);
    this.#events.push({ kind: 'return', id: number, output, outcome });
    return this.#verdictInTime();
  }

  #verdictInTime(): MonitorVerdict {
    return this.#events.length >= Math.max(fewestEvents, 2 * this.#checkedAt) ? this.verdict : this.#verdict;
  }

  #check(): void {
    this.#checkedAt = this.#events.length;
    this.#verdict = this.#asVerdict(checkEventsVerbose(this.#model, this.#events, this.#options));
  }

  #asVerdict({ verdict, partitions }: VerboseResult): MonitorVerdict {
    if (verdict === 'linearizable') return { verdict };
    const {
      key = '',
      reason = '',
      completing,
      prefix,
    } = partitions.find((each) => each.verdict === verdict) ?? {};
    if (verdict === 'undecided') return { verdict, key, reason };
    const index = prefix?.completing ?? completing ?? this.#ids.length - 1;
    return { verdict, key, completing: this.#ids[index] ?? index };
  }
}
