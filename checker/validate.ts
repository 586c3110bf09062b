/**
 * Validates each history once, when it enters the package. Plain JavaScript has no compiler that would
 * complain, and a misspelt outcome must not count as an unknown one.
 */
import { inWords } from './in-words.ts';
import { HistoryError, type Operation, type Outcome } from './operation.ts';

/** The operations that a model has. */
interface Repertoire {
  readonly name: string;
  readonly knows?: readonly string[];
  readonly isAnswer?: (input: never, output: never) => boolean;
  readonly partition?: KeyOf;
}

/** A long history does not fit into a processor's caches, so one look at each operation finds all of this. */
interface Survey {
  /** Whether each operation was called no earlier than the one before it. */
  readonly isByCall: boolean;
  /** The key of all operations; `undefined` if there are several, or none. */
  readonly onlyKey: string | undefined;
}

/** @throws HistoryError if one is no operation of the model, or two share an id. */
export function validateOperations(model: Repertoire, operations: readonly Operation[]): Survey {
  const { partition: keyOf, knows, isAnswer } = model;
  let [latestCall, highestId] = [-Infinity, -Infinity];
  let [isByCall, isAscending, hasOneKey] = [true, true, true];
  let firstKey: string | undefined;
  let at = 0;
  for (const operation of operations) {
    const { id, call, input } = operation;
    if (!hasEnded(operation) || !isKnown(knows, input) || !isAnswered(isAnswer, operation)) {
      throw complaint(model, operation, `operations[${at}] (id ${id})`);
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
  if (!isAscending) refuseRepeated(operations);
  return { isByCall, onlyKey: hasOneKey ? firstKey : undefined };
}

/** A model's `partition`, whatever its inputs. */
export type KeyOf = (input: never) => string;

/**
 * Whether only its input and its answer are left to validate: it comes after the one before it, by call and by id, and
 * is about the same key. A history of such operations is sorted already, and needs no look of its own.
 */
export function follows(operation: Operation, before: Operation | undefined, keyOf: KeyOf): boolean {
  if (!hasEnded(operation)) return false;
  if (before === undefined) return true;
  const { id, call, input } = operation;
  return id > before.id && call >= before.call && keyOf(input as never) === keyOf(before.input as never);
}

function refuseRepeated(operations: readonly Operation[]): void {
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

/** @param where the place of the operation, with which the message begins. */
export function wrongOutcome(outcome: unknown, where: string): HistoryError {
  return new HistoryError(
    'bad-outcome',
    `${where} has the outcome ${quote(outcome)}: it must be "ok", "info" (unknown) or "fail" (it had no effect).`,
  );
}

function isKnown(knows: Repertoire['knows'], input: unknown): boolean {
  if (knows === undefined) return true;
  const its = functionOf(input);
  // A loop takes a third of the time of `includes`, and there are a few names.
  for (const name of knows) if (name === its) return true;
  return false;
}

/** Without this check, an answer with a missing field would count as a wrong answer. */
function isAnswered(isAnswer: Repertoire['isAnswer'], operation: Operation): boolean {
  const { input, output, outcome } = operation;
  if (isAnswer === undefined || outcome !== 'ok') return true;
  try {
    return isAnswer(input as never, output as never);
  } catch {
    // The output lacks the fields that the model reads.
    return false;
  }
}

/** The error for an operation that the model does not have. */
export function unknownInput({ name, knows = [] }: Repertoire, input: unknown): HistoryError {
  return new HistoryError(
    'bad-input',
    `input.f is ${quote(functionOf(input))}; the model ${name} knows ${knows.map(quote).join(', ')}.`,
  );
}

function functionOf(input: unknown): unknown {
  return (input as { readonly f?: unknown } | null | undefined)?.f;
}

/** Whether it has an outcome, and the times that belong to it. */
function hasEnded({ call, outcome, return: end }: Operation): boolean {
  return Number.isFinite(call) && (outcome === 'ok' ? isEnd(end, call) : isOutcome(outcome));
}

/** A number, since a string compares with one too, and not less than the call. */
function isEnd(value: unknown, call: number): boolean {
  return typeof value === 'number' && value >= call;
}

function complaint(model: Repertoire, operation: Operation, where: string): HistoryError {
  const { input, output, outcome, call, return: end } = operation;
  if (!isOutcome(outcome)) return wrongOutcome(outcome, where);
  if (!isKnown(model.knows, input)) {
    const { code, message } = unknownInput(model, input);
    return new HistoryError(code, `${where}: ${message}`);
  }
  if (!isAnswered(model.isAnswer, operation)) {
    return new HistoryError(
      'bad-output',
      `${where} has the output ${inWords(output)}, which is no answer to ${inWords(input)} in the model ${model.name}: give what was answered, or record the operation as info.`,
    );
  }
  return new HistoryError(
    'bad-position',
    Number.isFinite(call)
      ? `${where} has the return ${quote(end)}: where the outcome is "ok" it must be a number, and not less than the call, ${call}.`
      : `${where} has the call ${quote(call)}: it must be a finite number, a position in the recording or a time.`,
  );
}

function quote(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
