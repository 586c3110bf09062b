/**
 * Parses the events of a history in any supported format. A line that cannot be understood causes an error,
 * because a misread line could make an incorrect history pass, or a correct one fail.
 */
import { excerpt } from '../explain/excerpt.ts';
import { formatValue } from '../format-value.ts';
import { HistoryError, type Outcome } from '../operation.ts';
import { DataReader } from './data-reader.ts';
import { keyText } from './event.ts';
import { PorcupinePicture } from './porcupine-picture.ts';
import type { Records } from './records.ts';
import { TextColumns } from './text-columns.ts';
import { nanosecondsOf, numberIn } from './time.ts';
import { mayBeTime, startAndEndIn, TimeField, unitOf } from './time-field.ts';

const notations = {
  jsonl: () => new DataReader('json'),
  edn: () => new DataReader('edn'),
  txt: () => new TextColumns(),
  html: () => new PorcupinePicture(),
} satisfies Readonly<Record<string, () => Records>>;

export type Format = keyof typeof notations;
export const formats = Object.keys(notations) as readonly Format[];

/** Detects the format from the start of the file. The file name is used only if that is ambiguous. */
export function formatOf(name: string, beginning: string): Format {
  if (/^\s*[^\s{[(;#"]+\s+:(invoke|ok|fail|info)\s/.test(beginning)) return 'txt';
  if (/^[\s[{]*[:;#(]/.test(beginning)) return 'edn';
  if (/^\s*</.test(beginning)) return 'html';
  if (/^\s*[^\s{[]/.test(beginning) && /\s:(invoke|ok|fail|info)\s+:/.test(beginning)) return 'txt';
  return /\.edn(\.gz)?$/.test(name) && !/^[\s[{]*"[^"]*"\s*:/.test(beginning) ? 'edn' : 'jsonl';
}

/** A `HistoryEvent` as parsed from one line, plus its `index`. Fields that the line omits are `undefined`. */
export interface ReadEvent {
  readonly process: number;
  readonly type: 'invoke' | Outcome;
  readonly f: string;
  readonly value: unknown;
  readonly key: string | undefined;
  readonly time: number | undefined;
  readonly index: number | undefined;
}

export interface ReadOptions {
  readonly format: Format;
  /** Whether values are `[key value]`, as Jepsen's independent keys are written. */
  readonly hasKeys?: boolean | undefined;
}

/** Processes whose lines describe faults or the cluster instead of client operations. */
const observers: ReadonlySet<unknown> = new Set(['nemesis', 'operator', 'observer']);
const fields = new Set([
  ...['process', 'type', 'f', 'value', 'key', 'time', 'index'],
  // These fields are allowed, and have no effect on the verdict.
  ...['error', 'node', 'attempts', 'exception', 'latency'],
]);
/** Matches misspellings of the field name `key`. */
const likeKey = /^k(ey)?$/i;
const forms =
  'A history has a line for each call and for each response, such as {"process": 3, "type": "invoke", "f": "write", "value": 1}, or for each operation, with its "start" and "end".';

export class EventReader {
  /** The names of unrecognized fields. */
  readonly unread = new Set<string>();
  readonly #records: Records;
  readonly #hasKeys: boolean;
  readonly #take: (event: ReadEvent) => void;
  /** The process numbers assigned to clients that are identified by a name. */
  readonly #numbers = new Map<string, number>();
  #hasBegun = false;
  /** The names of the start and end fields, if each line is a whole operation. */
  #times: ReturnType<typeof startAndEndIn>;
  #unit = 1;
  /**
   * The field that supplies the timestamps in place of `time`. Used only if the first event has no `time`.
   */
  #timeField: TimeField | undefined;
  #mayHaveUnreadTime = false;

  /**
   * @param take is called with each client event. If it throws a `HistoryError`, the reader adds the line
   * number to the message.
   */
  constructor({ format, hasKeys = false }: ReadOptions, take: (event: ReadEvent) => void) {
    this.#records = notations[format]();
    this.#hasKeys = hasKeys;
    this.#take = take;
  }

  /** @throws HistoryError with the line number, if a line is not a valid event. */
  add(chunk: string): void {
    this.#withLine(() => this.#records.add(chunk, this.#read));
  }

  /** Call after the last chunk. @returns a warning if the last event was truncated, and therefore dropped. */
  end(): string | undefined {
    return this.#withLine(() => this.#records.end(this.#read));
  }

  /**
   * Whether each line holds a whole operation with its start and end time, instead of one event. If so, the
   * timestamps alone determine the order.
   */
  get hasWholeOperations(): boolean {
    return this.#times !== undefined;
  }

  /**
   * Whether the events have a field besides `time` that looks like a timestamp. The reader may or may not
   * have used that field.
   */
  get mayHaveOtherTime(): boolean {
    return this.#timeField !== undefined || this.#mayHaveUnreadTime;
  }

  /**
   * Set if a field other than `time` looked like a timestamp. The warning says that the field was used, or
   * why it was rejected.
   */
  get timeWarning(): string | undefined {
    return this.#timeField?.warning;
  }

  /** Maps process numbers back to client names, for files that identify their clients by name. */
  get names(): ReadonlyMap<number, string> {
    return new Map([...this.#numbers].map(([name, number]) => [number, name]));
  }

  #withLine<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      const unread = this.unread.size === 0 ? '' : ` ${describeIgnored(this.unread)}`;
      const form = this.#hasBegun ? '' : ` ${forms}`;
      throw new HistoryError(error.code, `Line ${this.#records.line}: ${error.message}${unread}${form}`);
    }
  }

  readonly #read = (data: unknown): void => {
    if (typeof data !== 'object' || data === null || Array.isArray(data)) {
      throw bad(`expected an event object, but found ${formatValue(data)}`);
    }
    const event = data as Readonly<Record<string, unknown>>;
    if (observers.has(event.process)) return;
    if (!this.#hasBegun && event.type !== 'invoke') {
      this.#times = startAndEndIn(event);
      this.#unit = unitOf(this.#times?.[0] ?? '');
    }
    if (this.#times === undefined) {
      this.#readEvent(event);
      return;
    }
    const { [this.#times[0]]: start, [this.#times[1]]: end, ...operation } = event;
    if (nanosecondsOf(start) === undefined) throw bad(`the field "${this.#times[0]}" has no timestamp`);
    const isOver = end !== undefined && end !== null;
    const scaled = (time: unknown): unknown => {
      const number = numberIn(time);
      return number === undefined ? time : number * this.#unit;
    };
    this.#readEvent({ ...operation, type: 'invoke', time: scaled(start) });
    this.#readEvent({ type: isOver ? 'ok' : 'info', ...operation, time: scaled(isOver ? end : start) });
  };

  #readEvent(event: Readonly<Record<string, unknown>>): void {
    const { process, type, f, value, time, index } = event;
    if (type !== 'invoke' && type !== 'ok' && type !== 'info' && type !== 'fail') {
      const list = Object.keys(event).find((name) => Array.isArray(event[name]));
      if (type === undefined && list !== undefined) {
        throw bad(
          `the object has no "type", but has a list ${formatValue(list)}. If that list is the history, pass only the list`,
        );
      }
      this.#addUnread(event);
      throw bad(`the field "type" is ${formatValue(type)}, but must be invoke, ok, info or fail`);
    }
    if (process === undefined) {
      this.#addUnread(event);
      throw bad('the field "process", which identifies the client, is missing');
    }
    const client = this.#numberOf(process, type);
    if (client === undefined) return;
    if (typeof f !== 'string') throw bad('the field "f" must be a string that names the operation');
    const ownTime = nanosecondsOf(time);
    if (!this.#hasBegun && ownTime === undefined)
      this.#timeField = TimeField.of(event, (name) => !fields.has(name));
    this.#addUnread(event);
    const atTime =
      this.#timeField === undefined ? ownTime : this.#timeField.read(event, client, this.#records.line);
    const common = { process: client, type, f, time: atTime, index: numberIn(index) } as const;
    this.#hasBegun = true;
    this.#take(
      this.#hasKeys ? { ...common, ...keyed(f, value) } : { ...common, value, key: this.#keyOf(event) },
    );
  }

  #addUnread(event: Readonly<Record<string, unknown>>): void {
    for (const name in event) {
      if (fields.has(name) || name === this.#timeField?.name) continue;
      this.unread.add(name);
      this.#mayHaveUnreadTime ||= mayBeTime(event[name]);
    }
  }

  #numberOf(process: unknown, type: ReadEvent['type']): number | undefined {
    if (typeof process === 'number' && process >= 0) return process;
    if (typeof process !== 'string' && typeof process !== 'number' && typeof process !== 'bigint') {
      throw bad('the field "process" must be a number or a string');
    }
    const name = String(process);
    const earlierNumber = this.#numbers.get(name);
    // A process whose first event has the type `info` is not a client. It gets no number, and the event is
    // skipped.
    if (earlierNumber !== undefined || type === 'info') return earlierNumber;
    const number = -1 - this.#numbers.size;
    this.#numbers.set(name, number);
    return number;
  }

  #keyOf(event: Readonly<Record<string, unknown>>): string | undefined {
    const { key } = event;
    if (key !== undefined && key !== null) return keyText(key);
    const other = this.unread.size === 0 ? undefined : Object.keys(event).find((name) => likeKey.test(name));
    if (other !== undefined && other !== 'key') {
      throw bad(`the field ${formatValue(other)} must be named "key"`);
    }
    return undefined;
  }
}

/** Formats a warning that lists the first few unrecognized fields. */
export function describeIgnored(names: ReadonlySet<string>): string {
  const firstNames = [...names].slice(0, 5).map((name) => excerpt(formatValue(name)));
  return `Ignored fields: ${firstNames.join(', ')}${names.size > firstNames.length ? ' and others' : ''}.`;
}

function bad(problem: string): HistoryError {
  return new HistoryError('bad-format', `${problem}.`);
}

function keyed(f: string, value: unknown): Pick<ReadEvent, 'key' | 'value'> {
  const parts = keyAndValue(f, value);
  if (parts !== undefined) return parts;
  const form = f === 'cas' ? '[key [old new]] or [key old new]' : '[key value]';
  throw bad(`the value is not ${form}. If the values have no keys, leave out --keyed`);
}

/**
 * Splits `[key value]`, or the `[key old new]` of a compare-and-set. Returns `undefined` for any other value.
 */
export function keyAndValue(
  f: string,
  parts: unknown,
): { readonly key: string; readonly value: unknown } | undefined {
  if (!Array.isArray(parts)) return undefined;
  if (parts.length === 2) return { key: keyText(parts[0]), value: parts[1] as unknown };
  return parts.length === 3 && f === 'cas' ? { key: keyText(parts[0]), value: parts.slice(1) } : undefined;
}
