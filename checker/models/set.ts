/**
 * One set per key. The operations are `add`, `remove`, `contains`, and `read`, which returns all elements.
 */
import { decideSet } from '../containers/decide-set.ts';
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';
import type { ListValue } from './list-append.ts';

export type SetInput =
  | { readonly f: 'add' | 'remove' | 'contains'; readonly key: string; readonly value: ListValue }
  | { readonly f: 'read'; readonly key: string };

/** `contains` returns `{contains}`, a read returns `{value}` in any order, and add and remove return `{}`. */
export interface SetOutput {
  readonly contains?: boolean;
  readonly value?: readonly ListValue[];
}

export function set(): Model<ReadonlySet<ListValue>, SetInput, SetOutput> {
  return {
    name: 'set',
    knows: ['add', 'remove', 'contains', 'read'],
    isValidOutput: (input, output) => {
      if (input.f === 'contains') return typeof output.contains === 'boolean';
      return input.f !== 'read' || Array.isArray(output.value);
    },
    init: () => new Set(),
    partition: (input) => input.key,
    decideAtOnce: decideSet,
    decide: (operations) => decideSet(operations),
    component: (input) => (input.f === 'read' ? undefined : input.value),
    readOnly: (input) => input.f === 'read' || input.f === 'contains',
    step: (state, input, output) => {
      switch (input.f) {
        case 'add':
          return state.has(input.value) ? state : new Set(state).add(input.value);
        case 'remove':
          return state.has(input.value) ? without(state, input.value) : state;
        case 'contains':
          return output === undefined || output.contains === state.has(input.value) ? state : undefined;
        case 'read':
          return output === undefined || sameElements(state, output.value ?? []) ? state : undefined;
      }
    },
    describeOperation: (input, output) => {
      if (input.f === 'read') return `read → ${output === undefined ? '?' : formatValue(output.value)}`;
      const response = input.f === 'contains' ? ` → ${output?.contains ?? '?'}` : '';
      return `${input.f} ${formatValue(input.value)}${response}`;
    },
  };
}

function without(state: ReadonlySet<ListValue>, element: ListValue): ReadonlySet<ListValue> {
  const rest = new Set(state);
  rest.delete(element);
  return rest;
}

function sameElements(state: ReadonlySet<ListValue>, read: readonly ListValue[]): boolean {
  return (
    read.length === state.size && new Set(read).size === state.size && read.every((each) => state.has(each))
  );
}
