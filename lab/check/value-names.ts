/** Gives the long random values of a failure short names, because their characters tell a reader nothing. */
import { valueToWrite, type Operation } from '../formats/history/operations.ts';

export const randomValue = /^[a-z\d]{16,}$/i;
/** Every excerpt of a value begins with this many of its characters. */
const headLength = 12;
/** Values that share this many characters at either end may be damaged copies, so their characters matter. */
const sharedLength = 4;
const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';

/** Replaces such values of the operations, and their excerpts, with names such as `A (1024 characters)`. */
export function withValueNames(text: string, operations: readonly Operation[]): string {
  const inOrder = operations.toSorted((a, b) => a.invoke.index - b.invoke.index);
  const values = [...new Set(inOrder.flatMap(valuesOf).filter((value) => typeof value === 'string'))];
  // The characters of a value that nobody wrote are evidence.
  const written = new Set(operations.map(valueToWrite));
  const hasLookalike = (value: string): boolean =>
    [...values.filter((other) => other !== value), ...inOrder.map(({ key }) => key)].some(
      (other) => other.startsWith(value.slice(0, sharedLength)) || other.endsWith(value.slice(-sharedLength)),
    );
  return values
    .filter((value) => written.has(value) && randomValue.test(value) && !hasLookalike(value))
    .slice(0, letters.length)
    .reduce(
      (named, value, at) =>
        named.replaceAll(
          new RegExp(String.raw`"?\b${value.slice(0, headLength)}[\w…]*"?(?: \(\d+ characters\))?`, 'g'),
          `${letters.charAt(at)} (${value.length} characters)`,
        ),
      text,
    );
}

function valuesOf(operation: Operation): (string | null | undefined)[] {
  const { invoke, completion } = operation;
  return [
    invoke.f === 'cas' && invoke.type === 'invoke' ? invoke.value.from : undefined,
    valueToWrite(operation),
    completion?.f === 'read' ? completion.value : undefined,
    completion?.f === 'cas' && completion.type === 'ok' ? completion.value.value : undefined,
  ];
}
