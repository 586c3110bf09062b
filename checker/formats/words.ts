/**
 * Reads the recorded arguments and answers of operations. A model would take a missing value for nothing, and
 * a refusal for a success, so both are errors here.
 */
import { excerpt } from '../explain/excerpt.ts';
import { inWords } from '../in-words.ts';
import { HistoryError } from '../operation.ts';
import { sameStructure } from '../search/structural-hash.ts';
import { keyText, type RecordedCall } from './event.ts';

/** Numbers beyond those of JavaScript are kept as they are: models only compare them. */
export type Scalar = string | number | bigint | boolean;

/** @throws HistoryError if the model cannot have the value. */
export type ValueReader<Result> = (value: unknown, call: RecordedCall) => Result;

/** One operation of a model as histories record it. */
export interface Word {
  /** The fields of the input besides `f` and `key`. */
  readonly input?: ValueReader<object>;
  /** The output. By default the answer only says that the operation was done. */
  readonly output?: ValueReader<object>;
}

/** An operation that has one argument. */
export function takes(read: ValueReader<unknown>): Word {
  return {
    input: (value, call) => {
      if (value === undefined) throw bad('bad-input', `${anOperation(call)} has no value`);
      return { value: read(value, call) };
    },
  };
}

/** An operation that is answered with a value. */
export function gives(read: ValueReader<unknown>): Word {
  return {
    output: (value, call) => {
      if (value === undefined) throw bad('bad-output', `${anOperation(call)} was answered without a value`);
      return { value: read(value, call) };
    },
  };
}

/** Answers that only say yes. */
const yes: readonly unknown[] = [undefined, null, true, 'ok', 'OK', 'Ok'];

/** The output of operations whose answer says no more. */
const nothing = {};

/** An answer that says that the operation was done: as Jepsen's clients do, by its value. */
export function done(answer: unknown, call: RecordedCall): object {
  if (answer === call.value || yes.includes(answer) || sameStructure(answer, {})) return nothing;
  // As texts, since a client of a text protocol may write 1 and be told "1".
  if (keyText(answer) === keyText(call.value)) return nothing;
  throw noAnswer(answer, call, 'its value again, null, true or "OK"');
}

/** The error for an answer that may mean anything. */
export function noAnswer(answer: unknown, call: RecordedCall, expectation: string): HistoryError {
  return bad(
    'bad-output',
    `${anOperation(call)} was answered ${quote(answer)}; as an answer to it only ${expectation} is understood. If it was refused, so that it had no effect, its type must be fail`,
  );
}

function anOperation({ f }: RecordedCall): string {
  return `${/^[aeiou]/i.test(f) ? 'an' : 'a'} ${f}`;
}

function quote(value: unknown): string {
  return excerpt(inWords(value));
}

export function unknownCall({ f, value }: RecordedCall, expectation: string): HistoryError {
  const held = value === undefined ? '' : ` with the value ${quote(value)}`;
  return bad('bad-input', `an operation is ${f}${held}; this model knows ${expectation}`);
}

function unknownValue(value: unknown, call: RecordedCall, expectation: string): HistoryError {
  return bad(
    'bad-input',
    `${anOperation(call)} has the value ${quote(value)}; this model knows ${expectation}`,
  );
}

function bad(code: 'bad-input' | 'bad-output', problem: string): HistoryError {
  return new HistoryError(code, `${problem}.`);
}

export function scalar(value: unknown, call: RecordedCall): Scalar | null {
  if (value === null || typeof value === 'boolean') return value;
  if (typeof value === 'string' || isNumber(value)) return value;
  throw unknownValue(value, call, 'strings, numbers, booleans and null as values');
}

export function element(value: unknown, call: RecordedCall): string | number | bigint {
  if (typeof value === 'string' || isNumber(value)) return value;
  throw unknownValue(value, call, 'strings and numbers as values');
}

export function number(value: unknown, call: RecordedCall): number | bigint {
  if (isNumber(value)) return value;
  throw unknownValue(value, call, 'numbers as values');
}

export function text(value: unknown, call: RecordedCall): string {
  return String(element(value, call));
}

export function orNull<Result>(read: ValueReader<Result>): ValueReader<Result | null> {
  return (value, call) => (value === null ? null : read(value, call));
}

export function list(value: unknown, call: RecordedCall): readonly (string | number | bigint)[] {
  if (!Array.isArray(value)) throw unknownValue(value, call, 'lists as what a read answers');
  return value.map((each) => element(each, call));
}

function isNumber(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}
