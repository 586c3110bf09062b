/**
 * Translates the recorded arguments and responses of operations into a model's inputs and outputs. Missing
 * values and error responses are rejected here. Otherwise a model would treat a missing value as null, and an
 * error response as a success.
 */
import { excerpt } from '../explain/excerpt.ts';
import { formatValue } from '../format-value.ts';
import { HistoryError } from '../operation.ts';
import { sameStructure } from '../search/structural-hash.ts';
import { keyText, type RecordedCall } from './event.ts';

/**
 * A primitive value in a history. Integers too large for a `number` stay bigints, which is safe because
 * models only compare values and never compute with them.
 */
export type Scalar = string | number | bigint | boolean;

/**
 * Validates and converts a recorded value.
 * @throws HistoryError if the model does not support the value.
 */
export type ValueReader<Result> = (value: unknown, call: RecordedCall) => Result;

/** Translates one kind of recorded operation into a model's input and output. */
export interface OperationTranslator {
  /** Returns the fields of the input other than `f` and `key`. */
  readonly input?: ValueReader<object>;
  /** Returns the output. By default the response must be a plain acknowledgement. */
  readonly output?: ValueReader<object>;
}

/** Returns the translator for an operation with one argument. */
export function withArgument(read: ValueReader<unknown>): OperationTranslator {
  return {
    input: (value, call) => {
      if (value === undefined) throw bad('bad-input', `${anOperation(call)} has no value`);
      return { value: read(value, call) };
    },
  };
}

/** Returns the translator for an operation that returns a value. */
export function withResult(read: ValueReader<unknown>): OperationTranslator {
  return {
    output: (value, call) => {
      if (value === undefined) throw bad('bad-output', `${anOperation(call)} returned no value`);
      return { value: read(value, call) };
    },
  };
}

/** Responses that are plain acknowledgements. */
const yes: readonly unknown[] = [undefined, null, true, 'ok', 'OK', 'Ok'];

/** The output of operations that return no value. */
const nothing = {};

/**
 * Validates the response of an operation that returns no value, such as a write. The response must be a plain
 * acknowledgement, or the argument echoed back, which is what Jepsen clients record.
 */
export function done(response: unknown, call: RecordedCall): object {
  if (response === call.value || yes.includes(response) || sameStructure(response, {})) return nothing;
  // Compare as strings, since a client of a text protocol may write 1 and get "1" back.
  if (keyText(response) === keyText(call.value)) return nothing;
  throw invalidResponse(response, call, 'its value again, null, true or "OK"');
}

/** Returns the error for a response that does not clearly show whether the operation took effect. */
export function invalidResponse(response: unknown, call: RecordedCall, expectation: string): HistoryError {
  return bad(
    'bad-output',
    `${anOperation(call)} returned ${quote(response)}, but only ${expectation} is accepted as its response. If the operation had no effect, its type must be "fail"`,
  );
}

function anOperation({ f }: RecordedCall): string {
  return `${/^[aeiou]/i.test(f) ? 'an' : 'a'} ${f}`;
}

function quote(value: unknown): string {
  return excerpt(formatValue(value));
}

export function unknownCall({ f, value }: RecordedCall, expectation: string): HistoryError {
  const held = value === undefined ? '' : ` with the value ${quote(value)}`;
  return bad('bad-input', `unsupported operation ${f}${held}; this model supports ${expectation}`);
}

function unknownValue(value: unknown, call: RecordedCall, expectation: string): HistoryError {
  return bad(
    'bad-input',
    `${anOperation(call)} has the value ${quote(value)}; this model supports ${expectation}`,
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
  if (!Array.isArray(value)) throw unknownValue(value, call, 'only lists as the result of a read');
  return value.map((each) => element(each, call));
}

function isNumber(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}
