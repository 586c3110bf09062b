/** Detects timestamps in fields with names other than `time`, `start` and `end`. */
import { excerpt } from '../explain/excerpt.ts';
import { formatValue } from '../format-value.ts';
import { dateIn, numberIn } from './time.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Nanoseconds in each unit. */
const units = new Map([
  ...['ns', 'nsec', 'nano', 'nanos', 'nanoseconds'].map((word) => [word, 1] as const),
  ...['us', 'usec', 'micro', 'micros', 'microseconds'].map((word) => [word, 1e3] as const),
  ...['ms', 'msec', 'milli', 'millis', 'milliseconds'].map((word) => [word, 1e6] as const),
  ...['s', 'sec', 'secs', 'seconds'].map((word) => [word, 1e9] as const),
]);
const timeWord =
  /^(t|ts|at|when|now|time|timestamp|tstamp|stamp|date|datetime|nanotime|walltime|clock|instant|epoch|unix)$/;
/**
 * Words that are allowed as a qualifier in a timestamp's field name, such as `wall` in `wall_time`. A name
 * with any other qualifier is not treated as a timestamp. It could be a duration (`timeout_ms`) or a
 * database's own time (`commit_ts`).
 */
const qualifier = /^(wall|real|mono|monotonic|utc|rel|relative|event|client|created|logged|recorded|in)$/;
const plainNames = [
  ['start', 'end'],
  ['call', 'return'],
] as const;
const startWord = /^(start|started|begin|call|invoke|invoked|invocation)$/;
const endWord = /^(end|ended|return|returned|finish|finished|complete|completed|completion)$/;

/** Splits a field name into words, so that `timeNs`, `time_ns` and `@time-ns` are equivalent. */
function wordsOf(name: string): string[] {
  return (
    name
      .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  );
}

function isOfTime(word: string): boolean {
  return timeWord.test(word) || units.has(word) || qualifier.test(word);
}

function isTimeName(name: string): boolean {
  const words = wordsOf(name);
  // A bare unit (`ms`), `clock` or `epoch` usually names a latency, a logical clock or a term, not a
  // timestamp.
  if (units.has(words.join()) || /^(clock|epoch)$/.test(words.join())) return false;
  return words.every(isOfTime) && words.some((word) => !qualifier.test(word));
}

/**
 * Returns the field's unit in nanoseconds, going by the field's name: 1e6 for `time_ms`, and 1 if the name
 * has no unit. The unit affects only explanations, never the verdict.
 */
export function unitOf(name: string): number {
  return (
    wordsOf(name)
      .map((word) => units.get(word))
      .find((unit) => unit !== undefined) ?? 1
  );
}

/**
 * Returns the names of the fields that hold a start time and an end time, if the line has both. Such a line
 * describes a whole operation.
 */
export function startAndEndIn(event: Fields): readonly [start: string, end: string] | undefined {
  const plain = plainNames.find((pair) => pair.every((name) => name in event));
  if (plain !== undefined) return plain;
  const names = Object.keys(event);
  const [start, end] = [startWord, endWord].map((side) =>
    names.find((name) => {
      const others = wordsOf(name).filter((word) => !isOfTime(word));
      return others.length === 1 && side.test(others[0] ?? '');
    }),
  );
  return start === undefined || end === undefined ? undefined : [start, end];
}

/**
 * A field other than `time` that appears to hold the events' timestamps. Since that is only a guess, bad
 * values never cause an error. Instead, the field is ignored as soon as it stops behaving like a clock.
 */
export class TimeField {
  readonly name: string;
  readonly #unit: number;
  readonly #latest = new Map<number, number>();
  #problem: string | undefined;

  /**
   * Chooses the timestamp field from the first event of a history. It prefers a field whose name suggests a
   * timestamp, and otherwise picks one whose value is a date.
   */
  static of(event: Fields, isUnknown: (name: string) => boolean): TimeField | undefined {
    const names = Object.keys(event).filter(isUnknown);
    const name = names.find(isTimeName) ?? names.find((each) => dateIn(event[each]) !== undefined);
    return name === undefined ? undefined : new TimeField(name);
  }

  private constructor(name: string) {
    this.name = name;
    this.#unit = unitOf(name);
  }

  /** A warning for the user. It says either that the field was used as the timestamp, or why it was not. */
  get warning(): string {
    const field = excerpt(formatValue(this.name));
    return this.#problem === undefined
      ? `The field ${field} was read as the time.`
      : `The field ${field} was not read as the time, since ${this.#problem}.`;
  }

  /**
   * Returns the event's timestamp in nanoseconds. Returns `undefined` if this event or an earlier one had no
   * valid timestamp in the field.
   */
  read(event: Fields, process: number, line: number): number | undefined {
    if (this.#problem !== undefined) return undefined;
    const value = event[this.name];
    const number = numberIn(value);
    const time = number === undefined ? dateIn(value) : number * this.#unit;
    if (time === undefined) this.#problem = `line ${line} has no number or date in it`;
    else if (time < (this.#latest.get(process) ?? -Infinity))
      this.#problem = `it goes back within a process on line ${line}`;
    else this.#latest.set(process, time);
    return this.#problem === undefined ? time : undefined;
  }
}

/** Whether a value could be a timestamp in some form: a number, a string with digits, or an object. */
export function mayBeTime(value: unknown): boolean {
  if (typeof value === 'string') return /\d/.test(value);
  return typeof value === 'object' ? value !== null : numberIn(value) !== undefined;
}
