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
 * A dequeue answers `{value}`, the element from the front, or null if there was none; a peek the same, and leaves it
 * there. `size` answers the number of elements, and an enqueue `{}`.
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
  const answer = input.f === 'size' ? state.length : front;
  if (output !== undefined && output.value !== answer) return undefined;
  return input.f === 'dequeue' ? state.slice(1) : state;
}

/** A queue whose states begin with the number of elements that came out before. So a search knows whose turn it is. */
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

/** Each element that goes in must be able to come out in its turn. */
function turnsOf(
  operations: readonly Operation<QueueInput, QueueOutput>[],
): (state: readonly ListValue[]) => boolean {
  const dequeues = operations.filter(
    ({ input, outcome, output }) => input.f === 'dequeue' && outcome !== 'fail' && output?.value !== null,
  );
  const answered = dequeues.filter(({ outcome }) => outcome === 'ok');
  const ends = Float64Array.from(answered, (each) => each.return).sort();
  const turns = new Map<unknown, Set<number>>();
  for (const { call, return: end, output } of answered) {
    const its = turns.get(output?.value) ?? new Set();
    turns.set(output?.value, its);
    const last = countWhile(dequeues, (other) => other.call <= end);
    for (let turn = countWhile(ends, (time) => time < call); turn < last; turn++) its.add(turn);
  }
  const puts = operations.flatMap(({ input }) => (input.f === 'enqueue' ? input.value : []));
  const isTold = dequeues.length === answered.length;
  // Otherwise an operation of unknown outcome may have taken any element out, but for one that was seen to come out.
  const mayBeUntold = (element: ListValue) =>
    !isTold && (!turns.has(element) || puts.indexOf(element) !== puts.lastIndexOf(element));
  return ([taken, ...elements]) => {
    const turn = Number(taken) + elements.length - 1;
    const last = elements.at(-1);
    if (last === undefined || turn >= answered.length) return true;
    return turns.get(last)?.has(turn) === true || mayBeUntold(last);
  };
}
