/**
 * Linearizes the history of a queue whose elements may repeat. The search picks an enqueue, finds the dequeue
 * that returned its element, and only then picks another enqueue. So a search state holds at most one
 * element, however long the queue is. `checker/docs/containers.md` has the proof.
 */
import type { Decision } from '../model.ts';
import { type SlotSets, slotSets } from '../search/slot-sets.ts';
import { buildTimeline, type Timeline } from '../search/timeline.ts';
import type { ContainerOperation } from './container.ts';

/**
 * The set of operations that are linearized so far. With the operations sorted by return time, the first
 * `front` of them are all linearized. `taken` holds the remaining linearized operations, encoded by
 * `SlotSets`.
 */
interface Front {
  readonly front: number;
  readonly taken: number;
}

interface PairingState {
  readonly enqueued: Front;
  readonly responded: Front;
  /** The element at the front of the queue; `undefined` if all enqueued elements have been dequeued. */
  readonly held: unknown;
  readonly latestResponseCall: number;
  readonly by: ContainerOperation | undefined;
  readonly before: PairingState | undefined;
}

/** The maximum number of states that `pairUp` visits. Beyond that, the general search checks the history. */
const mostStates = 100_000;
const start: Front = { front: 0, taken: 0 };

/**
 * Decides whether the history of a queue is linearizable.
 * @param operations enqueues, dequeues and peeks, sorted by call time.
 * @returns `undefined` if it cannot decide: an outcome is unknown, an operation asks for the queue's size, or
 * the search has too many states.
 */
export function pairUp(operations: readonly ContainerOperation[]): Decision {
  const needsSearch = ({ outcome, input: { f } }: ContainerOperation) =>
    outcome === 'info' ? f !== 'peek' : outcome === 'ok' && f === 'size';
  if (operations.some(needsSearch)) return undefined;
  const enqueues = operations.filter(({ outcome, input }) => outcome === 'ok' && input.value !== undefined);
  const responses = operations.filter(({ outcome, input }) => outcome === 'ok' && input.value === undefined);
  const [puts, takes] = [new Side(enqueues), new Side(responses)];
  const visited = new Set<string>();
  const left: PairingState[] = [
    {
      enqueued: start,
      responded: start,
      held: undefined,
      latestResponseCall: -Infinity,
      by: undefined,
      before: undefined,
    },
  ];
  for (let at = left.pop(); at !== undefined; at = left.pop()) {
    const { enqueued, responded, held, latestResponseCall } = at;
    if (takes.isOver(responded)) return () => merge(enqueues, at);
    const state = `${enqueued.front} ${enqueued.taken} ${responded.front} ${responded.taken}`;
    if (visited.has(state)) continue;
    if (visited.size === mostStates) return undefined;
    visited.add(state);
    const open = takes.open(responded);
    const reach = (by: ContainerOperation): PairingState => ({
      enqueued,
      responded: takes.after(responded, by),
      held: by.input.f === 'dequeue' ? undefined : held,
      latestResponseCall: Math.max(latestResponseCall, by.call),
      by,
      before: at,
    });
    // Shortcut: if an operation fits the current queue and changes nothing, linearize it without trying
    // alternatives. It is either a peek that saw the front element, or an operation that found the queue
    // empty. The peek qualifies only if it was invoked by `latestResponseCall`, the latest call of any
    // linearized dequeue or peek. A later peek may have seen another element with the same value.
    const peek = open.find(({ input, output, call }) =>
      held === undefined
        ? output?.value === null && puts.firstEnd(enqueued) >= Math.max(latestResponseCall, call)
        : input.f !== 'dequeue' && output?.value === held && call <= latestResponseCall,
    );
    if (peek !== undefined) left.push(reach(peek));
    else if (held !== undefined) left.push(...open.filter(({ output }) => output?.value === held).map(reach));
    else {
      // The queue is empty in this search state, so try each enqueue that can come next.
      const next = puts.open(enqueued).filter(({ call }) => call <= takes.firstEnd(responded));
      for (const by of next.reverse()) {
        left.push({ ...at, enqueued: puts.after(enqueued, by), held: by.input.value, by, before: at });
      }
    }
  }
  return false;
}

/** The operations of one kind: either the enqueues, or the dequeues and peeks. */
class Side {
  readonly #operations: readonly ContainerOperation[];
  readonly #timeline: Timeline;
  readonly #sets: SlotSets;
  readonly #indices: ReadonlyMap<ContainerOperation, number>;

  constructor(operations: readonly ContainerOperation[]) {
    this.#operations = operations;
    this.#indices = new Map(operations.map((operation, index) => [operation, index]));
    this.#timeline = buildTimeline(
      operations,
      { isReadOnly: () => false, classOf: () => undefined },
      'calls',
    );
    this.#sets = slotSets(this.#timeline.slots);
  }

  isOver({ front }: Front): boolean {
    return front === this.#timeline.ends.length;
  }

  /** Returns the earliest return time among the operations that are not yet linearized. */
  firstEnd({ front }: Front): number {
    return this.#operations[this.#timeline.ends[front] ?? -1]?.return ?? Infinity;
  }

  /** Returns the operations that can be linearized next. */
  open({ front, taken }: Front): readonly ContainerOperation[] {
    const { open, openFrom, slot } = this.#timeline;
    return open
      .slice(openFrom[front], openFrom[front + 1])
      .filter((index) => !this.#sets.has(taken, slot[index] ?? 0))
      .flatMap((index) => this.#operations[index] ?? []);
  }

  after({ front, taken }: Front, operation: ContainerOperation): Front {
    const { ends, slot } = this.#timeline;
    const slotOf = (index: number | undefined) => slot[index ?? 0] ?? 0;
    let slots = this.#sets.add(taken, slotOf(this.#indices.get(operation)));
    let next = front;
    for (; next < ends.length && this.#sets.has(slots, slotOf(ends[next])); next++) {
      slots = this.#sets.remove(slots, slotOf(ends[next]));
    }
    return { front: next, taken: slots };
  }
}

/**
 * Merges the sequence of enqueues and the sequence of dequeues and peeks into one linearization. Each enqueue
 * is placed as late as possible. That is just before the first operation that returns the enqueued element,
 * unless real time forces the enqueue to come earlier.
 */
function merge(enqueues: readonly ContainerOperation[], last: PairingState): readonly number[] {
  const elements: ContainerOperation[] = [];
  const responses: { readonly by: ContainerOperation; readonly after: number }[] = [];
  const steps: PairingState[] = [];
  for (let at: PairingState | undefined = last; at !== undefined; at = at.before) steps.push(at);
  for (const { by, enqueued, before } of steps.reverse()) {
    if (by === undefined) continue;
    if (enqueued === before?.enqueued) responses.push({ by, after: elements.length });
    else elements.push(by);
  }
  const paired = new Set(elements);
  elements.push(...enqueues.filter((each) => !paired.has(each)));
  /** For each index, the earliest return time of the enqueues from that index on. */
  const ends = new Float64Array(elements.length + 1).fill(Infinity);
  for (let at = elements.length - 1; at >= 0; at--) {
    ends[at] = Math.min(ends[at + 1] ?? 0, elements[at]?.return ?? 0);
  }
  const order: number[] = [];
  let next = 0;
  const putUntil = (count: number, time: number) => {
    for (; next < elements.length && (next < count || (ends[next] ?? 0) < time); next++) {
      order.push(elements[next]?.id ?? 0);
    }
  };
  for (const { by, after } of responses) {
    putUntil(after, by.call);
    order.push(by.id);
  }
  putUntil(elements.length, Infinity);
  return order;
}
