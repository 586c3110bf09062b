/**
 * Reads the events of a history in any notation. It refuses a line that it does not understand: a field that
 * is left out in silence makes any history right, or a right one illegal.
 */
import { excerpt } from '../explain/excerpt.ts';
import { inWords } from '../in-words.ts';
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

/** The notation of a history, by its beginning; its name counts only if that may be either. */
export function formatOf(name: string, beginning: string): Format {
  if (/^\s*[^\s{[(;#"]+\s+:(invoke|ok|fail|info)\s/.test(beginning)) return 'txt';
  if (/^[\s[{]*[:;#(]/.test(beginning)) return 'edn';
  if (/^\s*</.test(beginning)) return 'html';
  if (/^\s*[^\s{[]/.test(beginning) && /\s:(invoke|ok|fail|info)\s+:/.test(beginning)) return 'txt';
  return /\.edn(\.gz)?$/.test(name) && !/^[\s[{]*"[^"]*"\s*:/.test(beginning) ? 'edn' : 'jsonl';
}

/** A `HistoryEvent` with all that its line says; `undefined` stands for a field that is not there. */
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

/** Their lines tell of faults and of the cluster, and of no operation. */
const observers: ReadonlySet<unknown> = new Set(['nemesis', 'operator', 'observer']);
const fields = new Set([
  ...['process', 'type', 'f', 'value', 'key', 'time', 'index'],
  // These fields are allowed, and have no effect on the verdict.
  ...['error', 'node', 'attempts', 'exception', 'latency'],
]);
/** Other names for a key. */
const likeKey = /^k(ey)?$/i;
const forms =
  'A history has a line for each call and for each answer, such as {"process": 3, "type": "invoke", "f": "write", "value": 1}, or for each operation, with its "start" and "end".';

export class EventReader {
  /** Fields that no line should have had. */
  readonly unread = new Set<string>();
  readonly #records: Records;
  readonly #hasKeys: boolean;
  readonly #take: (event: ReadEvent) => void;
  /** Clients that have a name instead of a number, with the number that stands for it. */
  readonly #numbers = new Map<string, number>();
  #hasBegun = false;
  /** The names of both times, if each line is a whole operation. */
  #times: ReturnType<typeof startAndEndIn>;
  #unit = 1;
  /** Stands in for `time` if the first event has none. */
  #timeField: TimeField | undefined;
  #mayHaveUnreadTime = false;

  /** @param take is called with each event of a client; its errors are given the line. */
  constructor({ format, hasKeys = false }: ReadOptions, take: (event: ReadEvent) => void) {
    this.#records = notations[format]();
    this.#hasKeys = hasKeys;
    this.#take = take;
  }

  /** @throws HistoryError with the number of a line that is no event. */
  add(piece: string): void {
    this.#withLine(() => this.#records.add(piece, this.#read));
  }

  /** After the last piece. @returns a remark if the last event was cut off, and therefore left out. */
  end(): string | undefined {
    return this.#withLine(() => this.#records.end(this.#read));
  }

  /** Whether each line is a whole operation. Then their order says nothing, and only their times do. */
  get hasWholeOperations(): boolean {
    return this.#times !== undefined;
  }

  /** Whether a field other than `time` may hold the time, be it read or not. */
  get mayHaveOtherTime(): boolean {
    return this.#timeField !== undefined || this.#mayHaveUnreadTime;
  }

  /** Says which field was taken for `time`, or why not. */
  get timeRemark(): string | undefined {
    return this.#timeField?.remark;
  }

  /** The names of clients by the numbers that stand for them. */
  get names(): ReadonlyMap<number, string> {
    return new Map([...this.#numbers].map(([name, number]) => [number, name]));
  }

  #withLine<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      const unread = this.unread.size === 0 ? '' : ` ${notRead(this.unread)}`;
      const form = this.#hasBegun ? '' : ` ${forms}`;
      throw new HistoryError(error.code, `Line ${this.#records.line}: ${error.message}${unread}${form}`);
    }
  }

  readonly #read = (data: unknown): void => {
    if (typeof data !== 'object' || data === null || Array.isArray(data)) {
      throw bad(`this is no event, but ${inWords(data)}`);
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
    if (nanosecondsOf(start) === undefined) throw bad(`it has no time as its ${this.#times[0]}`);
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
        throw bad(`it has no type, but a list ${inWords(list)}: if that is the history, give it alone`);
      }
      this.#addUnread(event);
      throw bad(`its type is ${inWords(type)}, not invoke, ok, info or fail`);
    }
    if (process === undefined) {
      this.#addUnread(event);
      throw bad('its process is missing: the field that names the client must have this name');
    }
    const client = this.#numberOf(process, type);
    if (client === undefined) return;
    if (typeof f !== 'string') throw bad('its f is no name');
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
      throw bad('its process is neither a number nor a name');
    }
    const name = String(process);
    const earlierNumber = this.#numbers.get(name);
    // This process never began an operation, so it is no client.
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
      throw bad(`it has a field ${inWords(other)}, which must have the name "key"`);
    }
    return undefined;
  }
}

/** @param names of fields; the first few are told. */
export function notRead(names: ReadonlySet<string>): string {
  const firstNames = [...names].slice(0, 5).map((name) => excerpt(inWords(name)));
  return `Not read: ${firstNames.join(', ')}${names.size > firstNames.length ? ' and others' : ''}.`;
}

function bad(problem: string): HistoryError {
  return new HistoryError('bad-format', `${problem}.`);
}

function keyed(f: string, value: unknown): Pick<ReadEvent, 'key' | 'value'> {
  const parts = keyAndValue(f, value);
  if (parts !== undefined) return parts;
  const form = f === 'cas' ? '[key [old new]] or [key old new]' : '[key value]';
  throw bad(`its value is not ${form}. If the values have no keys, leave out --keyed`);
}

/** Takes `[key value]` apart, and the `[key old new]` of a compare-and-set; `undefined` for any other value. */
export function keyAndValue(
  f: string,
  parts: unknown,
): { readonly key: string; readonly value: unknown } | undefined {
  if (!Array.isArray(parts)) return undefined;
  if (parts.length === 2) return { key: keyText(parts[0]), value: parts[1] as unknown };
  return parts.length === 3 && f === 'cas' ? { key: keyText(parts[0]), value: parts.slice(1) } : undefined;
}
