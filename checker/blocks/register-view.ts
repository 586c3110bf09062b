/** Describes operations as register actions, independently of a model's own input and output types. */

/** Values are compared as a `Map` compares keys: `NaN` equals itself, `0` equals `-0`. */
export type RegisterValue = string | number | bigint | boolean | null;

export type RegisterAction =
  /**
   * Observed a value without changing it: a read, or a compare-and-set that did not swap and returned the
   * current value.
   */
  | { readonly does: 'read'; readonly value: RegisterValue }
  | { readonly does: 'write'; readonly value: RegisterValue }
  /** Observed `from` and wrote `to`. */
  | { readonly does: 'swap'; readonly from: RegisterValue; readonly to: RegisterValue }
  /**
   * A compare-and-set that returned "not swapped". The register held some unknown value other than
   * `expected`.
   */
  | { readonly does: 'mismatch'; readonly expected: RegisterValue }
  /** A compare-and-set that found `expected` and still did not swap, which no correct register does. */
  | { readonly does: 'contradict'; readonly expected: RegisterValue }
  /** No visible effect: a read without a response. */
  | { readonly does: 'nothing' };

export interface RegisterView<Input = unknown, Output = unknown> {
  readonly initial: RegisterValue;
  /** Returns what the operation did to the register or, if `output` is `undefined`, what it tried to do. */
  action(input: Input, output: Output | undefined): RegisterAction;
}

/** The register's value after this action, or `undefined` if the action is impossible. */
export function valueAfter(held: RegisterValue, action: RegisterAction): RegisterValue | undefined {
  switch (action.does) {
    case 'read':
      return sameValue(held, action.value) ? held : undefined;
    case 'write':
      return action.value;
    case 'swap':
      return sameValue(held, action.from) ? action.to : undefined;
    case 'mismatch':
      return sameValue(held, action.expected) ? undefined : held;
    case 'contradict':
      return undefined;
    case 'nothing':
      return held;
  }
}

/** Returns the value that an action writes. A compare-and-set from a value to itself writes nothing. */
export function leftBy(action: RegisterAction): RegisterValue | undefined {
  if (action.does === 'write') return action.value;
  return action.does === 'swap' && !sameValue(action.from, action.to) ? action.to : undefined;
}

export function sameValue(a: RegisterValue, b: RegisterValue): boolean {
  return a === b || (Number.isNaN(a) && Number.isNaN(b));
}

/** Formats a value for an explanation. A string is quoted only if a part of it would be invisible. */
export function describeValue(value: RegisterValue): string {
  if (typeof value === 'string' && /^$|^\s|\s$|\p{Cc}/u.test(value)) return JSON.stringify(value);
  return typeof value === 'string' ? value : value === null ? 'nothing' : String(value);
}
