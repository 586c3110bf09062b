/** Finds the times of events in fields that are not called `time`, `start` and `end`. */
import { excerpt } from '../explain/excerpt.ts';
import { inWords } from '../in-words.ts';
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
/** Other words make it a duration (`timeout_ms`) or a time of the database (`commit_ts`). */
const qualifier = /^(wall|real|mono|monotonic|utc|rel|relative|event|client|created|logged|recorded|in)$/;
const plainNames = [
  ['start', 'end'],
  ['call', 'return'],
] as const;
const startWord = /^(start|started|begin|call|invoke|invoked|invocation)$/;
const endWord = /^(end|ended|return|returned|finish|finished|complete|completed|completion)$/;

/** `timeNs`, `time_ns` and `@time-ns` have the same words. */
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
  // Alone, these more often name a latency, a logical clock or a term.
  if (units.has(words.join()) || /^(clock|epoch)$/.test(words.join())) return false;
  return words.every(isOfTime) && words.some((word) => !qualifier.test(word));
}

/** A number has the unit that the name of its field says, or else nanoseconds. Only explanations depend on the unit. */
export function unitOf(name: string): number {
  return (
    wordsOf(name)
      .map((word) => units.get(word))
      .find((unit) => unit !== undefined) ?? 1
  );
}

/** The names of both times in a line that is a whole operation. */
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
 * A field that seems to hold the time. That is a guess, so it never makes a history unreadable: the field is dropped
 * as soon as it does not behave like a clock.
 */
export class TimeField {
  readonly name: string;
  readonly #unit: number;
  readonly #latest = new Map<number, number>();
  #problem: string | undefined;

  /** The field of the first event that has the name of a time, or else a date as its value. */
  static of(event: Fields, isUnknown: (name: string) => boolean): TimeField | undefined {
    const names = Object.keys(event).filter(isUnknown);
    const name = names.find(isTimeName) ?? names.find((each) => dateIn(event[each]) !== undefined);
    return name === undefined ? undefined : new TimeField(name);
  }

  private constructor(name: string) {
    this.name = name;
    this.#unit = unitOf(name);
  }

  /** Says that the field was read as the time, or why not. */
  get remark(): string {
    const field = excerpt(inWords(this.name));
    return this.#problem === undefined
      ? `The field ${field} was read as the time.`
      : `The field ${field} was not read as the time, since ${this.#problem}.`;
  }

  /** In nanoseconds; `undefined` from the first event on at which the field is no time. */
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

/** Whether a value may be a time in some form: a number, a text with digits, or several parts. */
export function mayBeTime(value: unknown): boolean {
  if (typeof value === 'string') return /\d/.test(value);
  return typeof value === 'object' ? value !== null : numberIn(value) !== undefined;
}
