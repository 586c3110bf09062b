/** One event of a recorded history in Jepsen's words, independent of the file's format. */
import { excerpt } from '../explain/excerpt.ts';
import { inWords } from '../in-words.ts';
import { HistoryError, openOperation, type Operation, type Outcome, withEnd } from '../operation.ts';
import { structuralKey } from '../search/structural-key.ts';

export interface HistoryEvent {
  readonly process: number;
  readonly type: 'invoke' | Outcome;
  readonly f: string;
  /** On `invoke` the arguments, on `ok` the answer. */
  readonly value: unknown;
  /** If the history keeps it apart from the value. */
  readonly key?: string;
  /** Nanoseconds since the recording began. */
  readonly time?: number;
}

/** An operation in a file's words, not yet a model's input. */
export interface RecordedCall {
  readonly f: string;
  readonly value: unknown;
  readonly key?: string;
}

/** A key, or any other name, as text. It may have several parts, for example a table and a row. */
export function keyText(key: unknown): string {
  if (typeof key === 'string') return key;
  return typeof key === 'object' ? structuralKey(key) : inWords(key);
}

/** The fields of an event that belong to its operation. */
type OperationFields = Pick<HistoryEvent, 'process' | 'type' | 'f' | 'value'> & {
  readonly key?: string | undefined;
};

/** Translates recorded calls and answers into a model's inputs and outputs. */
export interface Words<Input, Output> {
  input(call: RecordedCall): Input;
  output(call: RecordedCall, answer: unknown): Output;
}

/** Pairs invocations with completions. Ids and positions are indices of events. */
export class Pairing<Input, Output> {
  readonly operations: Operation<Input, Output>[] = [];
  readonly #words: Words<Input, Output>;
  /** By process: its open operation as recorded, and its place in `operations`. */
  readonly #open = new Map<number, { readonly place: number; readonly call: RecordedCall }>();
  #events = 0;

  constructor(words: Words<Input, Output>) {
    this.#words = words;
  }

  /** The number of events so far. */
  get events(): number {
    return this.#events;
  }

  /** @throws HistoryError if a process has two operations open, or ends one that it did not begin. */
  add({ process, type, f, value, key }: OperationFields): void {
    const open = this.#open.get(process);
    if (type === 'invoke') {
      if (open !== undefined) {
        throw badPosition(`process ${process} begins a ${f}, but has a ${open.call.f} that is still open`);
      }
      const call = key === undefined ? { f, value } : { f, value, key };
      const operation = openOperation(this.#events, process, this.#words.input(call), this.#events);
      this.#open.set(process, { place: this.operations.length, call });
      this.operations.push(operation);
    } else {
      if (open === undefined) throw badPosition(`process ${process} ends a ${f}, but has none open`);
      const { place, call } = open;
      if (f !== call.f || (key !== undefined && key !== call.key)) {
        throw badPosition(
          `process ${process} ends a ${describeCall({ f, key })}, but began a ${describeCall(call)}`,
        );
      }
      this.#open.delete(process);
      const operation = this.operations[place];
      if (operation !== undefined && type !== 'info') {
        const output = type === 'ok' ? this.#words.output(call, value) : undefined;
        this.operations[place] = withEnd(operation, type, output, this.#events);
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

const asRecorded: Words<RecordedCall, unknown> = { input: (call) => call, output: (_, answer) => answer };

/**
 * Pairs invocations with completions. Ids and positions are indices of events; an operation without a
 * completion is `info`.
 * @throws HistoryError if a process has two operations open, or ends one that it did not begin.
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

/** The reverse: events in order of position. Operations of unknown outcome end with an `info` at the end. */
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
  // Infinity - Infinity is no number; equal positions are told apart by rank.
  return placed.sort((a, b) => (a.at === b.at ? a.rank - b.rank : a.at - b.at)).map(({ event }) => event);
}
