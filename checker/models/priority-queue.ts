/** Priority queues, one for each key: the smallest number comes out first. */
import { containerModel } from '../containers/container.ts';
import { priorityQueueRules } from '../containers/decide-priority-queue.ts';
import type { Model } from '../model.ts';

export type PriorityQueueInput =
  | { readonly f: 'insert'; readonly key: string; readonly value: number }
  | { readonly f: 'extract'; readonly key: string };

/** An extract answers `{value}`, the smallest number, or null if there was none; an insert `{}`. */
export interface PriorityQueueOutput {
  readonly value?: number | null;
}

/** A state holds its numbers from the smallest to the largest. */
export function priorityQueue(): Model<readonly number[], PriorityQueueInput, PriorityQueueOutput> {
  return {
    ...containerModel(priorityQueueRules),
    name: 'priority-queue',
    knows: ['insert', 'extract'],
    step: (state, input, output) => {
      if (input.f === 'insert') {
        const larger = state.findIndex((held) => held > input.value);
        return state.toSpliced(larger === -1 ? state.length : larger, 0, input.value);
      }
      const [smallest = null] = state;
      return output === undefined || output.value === smallest ? state.slice(1) : undefined;
    },
  };
}
