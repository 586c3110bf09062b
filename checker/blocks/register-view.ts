/** Operations in the terms of a register, independent of a model's own inputs and outputs. */

/** Values are compared as a `Map` compares keys: `NaN` equals itself, `0` equals `-0`. */
export type RegisterValue = string | number | bigint | boolean | null;

export type RegisterAction =
  /** It saw a value and changed nothing; also a compare-and-set that tells the value it did not match. */
  | { readonly does: 'read'; readonly value: RegisterValue }
  | { readonly does: 'write'; readonly value: RegisterValue }
  /** The operation found `from` and left `to`. */
  | { readonly does: 'swap'; readonly from: RegisterValue; readonly to: RegisterValue }
  /** The operation found another value than `expected`, and does not tell which. */
  | { readonly does: 'mismatch'; readonly expected: RegisterValue }
  /** It found exactly `expected` and refused all the same: no register does that. */
  | { readonly does: 'contradict'; readonly expected: RegisterValue }
  /** Nothing visible: a read without an answer. */
  | { readonly does: 'nothing' };

export interface RegisterView<Input = unknown, Output = unknown> {
  readonly initial: RegisterValue;
  /** The effect of the operation. If `output` is `undefined`, the effect that it would have. */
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

/** The value that an action puts in place; a compare-and-set of a value with itself leaves nothing new. */
export function leftBy(action: RegisterAction): RegisterValue | undefined {
  if (action.does === 'write') return action.value;
  return action.does === 'swap' && !sameValue(action.from, action.to) ? action.to : undefined;
}

export function sameValue(a: RegisterValue, b: RegisterValue): boolean {
  return a === b || (Number.isNaN(a) && Number.isNaN(b));
}

/**
 * A value as explanations write it: strings bare, so that they read as the author of a history wrote them.
 */
export function describeValue(value: RegisterValue): string {
  if (value === '') return '""';
  return typeof value === 'string' ? value : value === null ? 'nothing' : String(value);
}
