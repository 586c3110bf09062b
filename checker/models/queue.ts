/** First-in-first-out queues, one for each key. */
import { containerModel } from '../containers/container.ts';
import { queueRules } from '../containers/decide-queue.ts';
import { pairUp } from '../containers/pair-up.ts';
import { countWhile } from '../count-while.ts';
import type { Model, ModelState } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { ListValue } from './list-append.ts';

export type QueueInput =
  | { readonly f: 'enqueue'; readonly key: string; readonly value: ListValue }
  | { readonly f: 'dequeue' | 'peek' | 'size'; readonly key: string };

/**
 * For a dequeue or peek, `value` is the front element, or null if the queue is empty. For `size`, it is the
 * number of elements. An enqueue returns `{}`.
 */
export interface QueueOutput {
  readonly value?: ListValue | null;
}

export function queue(): Model<readonly ListValue[], QueueInput, QueueOutput> {
  const container = containerModel(queueRules);
  return {
    ...container,
    name: 'queue',
    knows: ['enqueue', 'dequeue', 'peek', 'size'],
    readOnly: (input) => input.f === 'peek' || input.f === 'size',
    decide: (operations) => container.decide(operations) ?? pairUp(operations),
    compact: counted as Model<ModelState, QueueInput, QueueOutput>,
    step,
  };
}

function step(
  state: readonly ListValue[],
  input: QueueInput,
  output: QueueOutput | undefined,
): readonly ListValue[] | undefined {
  if (input.f === 'enqueue') return [...state, input.value];
  const [front = null] = state;
  const response = input.f === 'size' ? state.length : front;
  if (output !== undefined && output.value !== response) return undefined;
  return input.f === 'dequeue' ? state.slice(1) : state;
}

/**
 * The queue model that the search uses. Its state is the number of elements dequeued so far, followed by the
 * queued elements. For example, [2, 'c'] means that two elements have left, so 'c' was the third to be
 * enqueued. `turnsOf` uses such positions to prune the search.
 */
const counted: Model<readonly ListValue[], QueueInput, QueueOutput> = {
  name: 'queue',
  init: () => [0],
  readOnly: (input) => input.f === 'peek' || input.f === 'size',
  foresee: turnsOf,
  step: ([taken, ...elements], input, output) => {
    const after = step(elements, input, output);
    return after && [Number(taken) + (after.length < elements.length ? 1 : 0), ...after];
  },
};

/**
 * Returns a predicate that rejects impossible queue states. If the last element in the queue was the nth to
 * be enqueued, the nth dequeue must return it. The predicate looks at the dequeues that returned this
 * element. It rejects the state if their call and return times show that none of them can be the nth.
 */
function turnsOf(
  operations: readonly Operation<QueueInput, QueueOutput>[],
): (state: readonly ListValue[]) => boolean {
  const dequeues = operations.filter(
    ({ input, outcome, output }) => input.f === 'dequeue' && outcome !== 'fail' && output?.value !== null,
  );
  const completed = dequeues.filter(({ outcome }) => outcome === 'ok');
  const ends = Float64Array.from(completed, (each) => each.return).sort();
  const turns = new Map<unknown, Set<number>>();
  for (const { call, return: end, output } of completed) {
    const valueTurns = turns.get(output?.value) ?? new Set();
    turns.set(output?.value, valueTurns);
    const last = countWhile(dequeues, (other) => other.call <= end);
    for (let turn = countWhile(ends, (time) => time < call); turn < last; turn++) valueTurns.add(turn);
  }
  const puts = operations.flatMap(({ input }) => (input.f === 'enqueue' ? input.value : []));
  const areAllKnown = dequeues.length === completed.length;
  // A dequeue without a response may have removed any element. The exception is an element that was enqueued
  // only once, and that another dequeue returned.
  const mayBeTakenByPending = (element: ListValue) =>
    !areAllKnown && (!turns.has(element) || puts.indexOf(element) !== puts.lastIndexOf(element));
  return ([taken, ...elements]) => {
    const turn = Number(taken) + elements.length - 1;
    const last = elements.at(-1);
    if (last === undefined || turn >= completed.length) return true;
    return turns.get(last)?.has(turn) === true || mayBeTakenByPending(last);
  };
}
