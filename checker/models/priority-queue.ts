/** Priority queues, one per key. The smallest number is extracted first. */
import { containerModel } from '../containers/container.ts';
import { priorityQueueRules } from '../containers/decide-priority-queue.ts';
import type { Model } from '../model.ts';

export type PriorityQueueInput =
  | { readonly f: 'insert'; readonly key: string; readonly value: number }
  | { readonly f: 'extract'; readonly key: string };

/**
 * An extract returns `{value}` with the smallest number, or null if the queue is empty. An insert returns
 * `{}`.
 */
export interface PriorityQueueOutput {
  readonly value?: number | null;
}

/** Returns the priority queue model. Its state is the queued numbers in ascending order. */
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
