/** Last-in-first-out stacks, one for each key. */
import { containerModel } from '../containers/container.ts';
import { stackRules } from '../containers/decide-stack.ts';
import type { Model } from '../model.ts';
import type { ListValue } from './list-append.ts';

export type StackInput =
  | { readonly f: 'push'; readonly key: string; readonly value: ListValue }
  | { readonly f: 'pop' | 'peek'; readonly key: string };

/**
 * A pop or peek returns `{value}` with the top element, or null if the stack is empty. A push returns `{}`.
 */
export interface StackOutput {
  readonly value?: ListValue | null;
}

export function stack(): Model<readonly ListValue[], StackInput, StackOutput> {
  return {
    ...containerModel(stackRules),
    name: 'stack',
    knows: ['push', 'pop', 'peek'],
    readOnly: (input) => input.f === 'peek',
    step: (state, input, output) => {
      if (input.f === 'push') return [...state, input.value];
      const top = state.at(-1) ?? null;
      if (output !== undefined && output.value !== top) return undefined;
      return input.f === 'pop' ? state.slice(0, -1) : state;
    },
  };
}
