/** Jepsen-style history events, independent of the file format, and their pairing into operations. */
import { excerpt } from '../explain/excerpt.ts';
import { formatValue } from '../format-value.ts';
import { HistoryError, openOperation, type Operation, type Outcome, withEnd } from '../operation.ts';
import { structuralKey } from '../search/structural-key.ts';

export interface HistoryEvent {
  readonly process: number;
  readonly type: 'invoke' | Outcome;
  readonly f: string;
  /** The arguments for `invoke`, the response for `ok`. */
  readonly value: unknown;
  /** Set if the history records the key separately from the value. */
  readonly key?: string;
  /** Nanoseconds since the recording began. */
  readonly time?: number;
}

/** A call as it was recorded, before translation into a model's input. */
export interface RecordedCall {
  readonly f: string;
  readonly value: unknown;
  readonly key?: string;
}

/** Converts a key or a lock owner to a string. The value may be composite, for example a table and a row. */
export function keyText(key: unknown): string {
  if (typeof key === 'string') return key;
  return typeof key === 'object' ? structuralKey(key) : formatValue(key);
}

/** The fields of an event that belong to its operation. */
type OperationFields = Pick<HistoryEvent, 'process' | 'type' | 'f' | 'value'> & {
  readonly key?: string | undefined;
};

/** Translates recorded calls and responses into a model's inputs and outputs. */
export interface Translator<Input, Output> {
  input(call: RecordedCall): Input;
  output(call: RecordedCall, response: unknown): Output;
}

/**
 * Pairs invocations with completions to build operations. An operation's `id` and `call` are the index of its
 * invocation event, and its `return` is the index of its completion event.
 */
export class Pairing<Input, Output> {
  readonly operations: Operation<Input, Output>[] = [];
  readonly #translator: Translator<Input, Output>;
  /** For each process, its open call and the index of that call in `operations`. */
  readonly #open = new Map<number, { readonly index: number; readonly call: RecordedCall }>();
  #events = 0;

  constructor(translator: Translator<Input, Output>) {
    this.#translator = translator;
  }

  /** The number of events so far. */
  get events(): number {
    return this.#events;
  }

  /** @throws HistoryError if a process has two open operations, or completes one that it did not invoke. */
  add({ process, type, f, value, key }: OperationFields): void {
    const open = this.#open.get(process);
    if (type === 'invoke') {
      if (open !== undefined) {
        throw badPosition(`process ${process} invokes a ${f}, but has a ${open.call.f} that is still open`);
      }
      const call = key === undefined ? { f, value } : { f, value, key };
      const operation = openOperation(this.#events, process, this.#translator.input(call), this.#events);
      this.#open.set(process, { index: this.operations.length, call });
      this.operations.push(operation);
    } else {
      if (open === undefined) throw badPosition(`process ${process} completes a ${f}, but has none open`);
      const { index, call } = open;
      if (f !== call.f || (key !== undefined && key !== call.key)) {
        throw badPosition(
          `process ${process} completes a ${describeCall({ f, key })}, but invoked a ${describeCall(call)}`,
        );
      }
      this.#open.delete(process);
      const operation = this.operations[index];
      if (operation !== undefined && type !== 'info') {
        const output = type === 'ok' ? this.#translator.output(call, value) : undefined;
        this.operations[index] = withEnd(operation, type, output, this.#events);
      }
    }
    this.#events++;
  }
}

function badPosition(problem: string): HistoryError {
  return new HistoryError('bad-position', `${problem}.`);
}

function describeCall({ f, key }: { readonly f: string; readonly key?: string | undefined }): string {
  return key === undefined ? f : `${f} of key ${excerpt(key)}`;
}

const asRecorded: Translator<RecordedCall, unknown> = {
  input: (call) => call,
  output: (_, response) => response,
};

/**
 * Pairs invocations with completions to build operations. Event indices serve as operation ids and as call
 * and return times. An operation without a completion gets the outcome `info`.
 * @throws HistoryError if a process has two open operations, or completes one that it did not invoke.
 */
export function pairEvents(events: readonly HistoryEvent[]): Operation<RecordedCall>[] {
  const pairing = new Pairing(asRecorded);
  try {
    for (const event of events) pairing.add(event);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new HistoryError(error.code, `Event ${pairing.events}: ${error.message}`);
  }
  return pairing.operations;
}

/**
 * Converts operations back to events, as the inverse of `pairEvents`. The `info` events of operations with an
 * unknown outcome are placed at the end of the history.
 */
export function eventsOf(operations: readonly Operation<RecordedCall>[]): HistoryEvent[] {
  const placed = operations.flatMap((operation) => {
    const { process, input, outcome } = operation;
    const invoke: HistoryEvent = { process, type: 'invoke', ...input };
    const value = outcome === 'ok' ? operation.output : input.value;
    const end: HistoryEvent = { ...invoke, type: outcome, value };
    const endsAt = outcome === 'info' ? Infinity : operation.return;
    return [
      { at: operation.call, rank: 0, event: invoke },
      { at: endsAt, rank: 1, event: end },
    ];
  });
  // Sort by time, with calls first at equal times. Test for equality before subtracting, because Infinity -
  // Infinity is NaN.
  return placed.sort((a, b) => (a.at === b.at ? a.rank - b.rank : a.at - b.at)).map(({ event }) => event);
}
