/**
 * Validates each history once, when it enters the package. This is needed because plain JavaScript callers
 * have no type checks. For example, a misspelled outcome must cause an error, and not be treated as `info`
 * (may or may not have happened).
 */
import { formatValue } from './format-value.ts';
import { HistoryError, type Operation, type Outcome } from './operation.ts';

/** The parts of a model that validation needs. */
interface ValidatedModel {
  readonly name: string;
  readonly knows?: readonly string[];
  readonly isValidOutput?: (input: never, output: never) => boolean;
  readonly partition?: KeyOf;
}

/**
 * Properties of the history that are collected during validation. This saves a second pass, which is slow
 * because a long history does not fit in the CPU caches.
 */
interface Survey {
  /** Whether the operations are sorted by call time. */
  readonly isByCall: boolean;
  /** The key that all operations share. `undefined` if they use different keys, or if there is no key. */
  readonly onlyKey: string | undefined;
}

/** @throws HistoryError if an operation is invalid for the model, or two operations share an id. */
export function validateOperations(model: ValidatedModel, operations: readonly Operation[]): Survey {
  const { partition: keyOf, knows } = model;
  const { isValidOutput } = model;
  let [latestCall, highestId] = [-Infinity, -Infinity];
  let [isByCall, isAscending, hasOneKey] = [true, true, true];
  let firstKey: string | undefined;
  let at = 0;
  for (const operation of operations) {
    const { id, call, input } = operation;
    if (!isWellFormed(operation) || !isKnown(knows, input) || !hasValidOutput(isValidOutput, operation)) {
      throw validationError(model, operation, `operations[${at}] (id ${id})`);
    }
    if (call < latestCall) isByCall = false;
    latestCall = call;
    if (!(id > highestId)) isAscending = false;
    highestId = id;
    at++;
    const key = keyOf === undefined ? '' : keyOf(input as never);
    firstKey ??= key;
    if (key !== firstKey) hasOneKey = false;
  }
  if (!isAscending) rejectDuplicateIds(operations);
  return { isByCall, onlyKey: hasOneKey ? firstKey : undefined };
}

/** The type of `Model.partition` for any input type. */
export type KeyOf = (input: never) => string;

/**
 * Whether an operation is well-formed and can follow the operation `before`. Its outcome and times must be
 * valid, its key must equal that of `before`, and its call time and id must be in order.
 *
 * Checking algorithms call this function in their own loop, which saves a separate validation pass. The
 * caller must still validate the input and output.
 */
export function follows(operation: Operation, before: Operation | undefined, keyOf: KeyOf): boolean {
  if (!isWellFormed(operation)) return false;
  if (before === undefined) return true;
  const { id, call, input } = operation;
  return id > before.id && call >= before.call && keyOf(input as never) === keyOf(before.input as never);
}

function rejectDuplicateIds(operations: readonly Operation[]): void {
  const ids = new Set<number>();
  for (const { id } of operations) {
    if (ids.has(id)) {
      throw new HistoryError('repeated-id', `Two operations have the id ${id}: give each its own.`);
    }
    ids.add(id);
  }
}

export function isOutcome(value: unknown): value is Outcome {
  return value === 'ok' || value === 'info' || value === 'fail';
}

/**
 * Returns the error for an invalid outcome.
 * @param where names the operation; the message starts with it.
 */
export function wrongOutcome(outcome: unknown, where: string): HistoryError {
  return new HistoryError(
    'bad-outcome',
    `${where} has the outcome ${quote(outcome)}: it must be "ok", "info" (unknown) or "fail" (it had no effect).`,
  );
}

function isKnown(knows: ValidatedModel['knows'], input: unknown): boolean {
  if (knows === undefined) return true;
  const its = functionOf(input);
  // For these few names, a loop is three times faster than `includes`.
  for (const name of knows) if (name === its) return true;
  return false;
}

/**
 * Whether the output has the shape that the model expects. Without this check, an output with a missing field
 * would be reported as a linearizability violation.
 */
function hasValidOutput(isValidOutput: ValidatedModel['isValidOutput'], operation: Operation): boolean {
  const { input, output, outcome } = operation;
  if (isValidOutput === undefined || outcome !== 'ok') return true;
  try {
    return isValidOutput(input as never, output as never);
  } catch {
    // The output is missing fields that the model reads.
    return false;
  }
}

/** Returns the error for an operation that the model does not support. */
export function unknownInput({ name, knows = [] }: ValidatedModel, input: unknown): HistoryError {
  return new HistoryError(
    'bad-input',
    `input.f is ${quote(functionOf(input))}; the model ${name} supports ${knows.map(quote).join(', ')}.`,
  );
}

function functionOf(input: unknown): unknown {
  return (input as { readonly f?: unknown } | null | undefined)?.f;
}

/** Whether the operation has a valid outcome, and the times that this outcome requires. */
function isWellFormed({ call, outcome, return: end }: Operation): boolean {
  return Number.isFinite(call) && (outcome === 'ok' ? isEnd(end, call) : isOutcome(outcome));
}

/**
 * Whether `value` is a valid return time. The type is checked because a numeric string would also pass `>=`.
 */
function isEnd(value: unknown, call: number): boolean {
  return typeof value === 'number' && value >= call;
}

function validationError(model: ValidatedModel, operation: Operation, where: string): HistoryError {
  const { input, output, outcome, call, return: end } = operation;
  if (!isOutcome(outcome)) return wrongOutcome(outcome, where);
  if (!isKnown(model.knows, input)) {
    const { code, message } = unknownInput(model, input);
    return new HistoryError(code, `${where}: ${message}`);
  }
  if (!hasValidOutput(model.isValidOutput, operation)) {
    return new HistoryError(
      'bad-output',
      `${where} has the output ${formatValue(output)}, which is not a valid response to ${formatValue(input)} in the model ${model.name}: record the actual response, or record the operation as info.`,
    );
  }
  return new HistoryError(
    'bad-position',
    Number.isFinite(call)
      ? `${where} has the return ${quote(end)}: if the outcome is "ok" it must be a number, and not less than the call, ${call}.`
      : `${where} has the call ${quote(call)}: it must be a finite number, a position in the recording or a time.`,
  );
}

function quote(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
