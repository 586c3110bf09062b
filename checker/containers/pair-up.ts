/**
 * Orders the operations on a queue whose elements may repeat. It pairs the next element that goes in with the
 * next one that comes out, so no more than one element is ever held, however many are in the queue.
 * `checker/docs/containers.md` has the proof.
 */
import type { Decision } from '../model.ts';
import { type SlotSets, slotSets } from '../search/slot-sets.ts';
import { layOut, type Timeline } from '../search/timeline.ts';
import type { ContainerOperation } from './container.ts';

/** Operations of one kind that took effect: all that ended before the first return left, and these open there. */
interface Front {
  readonly front: number;
  readonly taken: number;
}

interface PairingState {
  readonly enqueued: Front;
  readonly answered: Front;
  /** The element at the front of the queue; `undefined` if each that went in came out. */
  readonly held: unknown;
  readonly latestAnswer: number;
  readonly by: ContainerOperation | undefined;
  readonly before: PairingState | undefined;
}

/** With more, a search with a budget decides. */
const mostStates = 100_000;
const start: Front = { front: 0, taken: 0 };

/**
 * @param operations by call: enqueues, and the answers of dequeues and of looks at the front.
 * @returns `undefined` if an outcome is unknown, somebody asked for the size, or it would take too long.
 */
export function pairUp(operations: readonly ContainerOperation[]): Decision {
  const needsSearch = ({ outcome, input: { f } }: ContainerOperation) =>
    outcome === 'info' ? f !== 'peek' : outcome === 'ok' && f === 'size';
  if (operations.some(needsSearch)) return undefined;
  const enqueues = operations.filter(({ outcome, input }) => outcome === 'ok' && input.value !== undefined);
  const answers = operations.filter(({ outcome, input }) => outcome === 'ok' && input.value === undefined);
  const [puts, takes] = [new Side(enqueues), new Side(answers)];
  const visited = new Set<string>();
  const left: PairingState[] = [
    {
      enqueued: start,
      answered: start,
      held: undefined,
      latestAnswer: -Infinity,
      by: undefined,
      before: undefined,
    },
  ];
  for (let at = left.pop(); at !== undefined; at = left.pop()) {
    const { enqueued, answered, held, latestAnswer } = at;
    if (takes.isOver(answered)) return () => merge(enqueues, at);
    const state = `${enqueued.front} ${enqueued.taken} ${answered.front} ${answered.taken}`;
    if (visited.has(state)) continue;
    if (visited.size === mostStates) return undefined;
    visited.add(state);
    const open = takes.open(answered);
    const reach = (by: ContainerOperation): PairingState => ({
      ...{ enqueued, answered: takes.after(answered, by), held: by.input.f === 'dequeue' ? undefined : held },
      ...{ latestAnswer: Math.max(latestAnswer, by.call), by, before: at },
    });
    // An answer that changes nothing rules nothing out, unless it is later than all before it: it may be about an equal
    // element that comes behind, after the queue was empty.
    const look = open.find(({ input, output, call }) =>
      held === undefined
        ? output?.value === null && puts.firstEnd(enqueued) >= Math.max(latestAnswer, call)
        : input.f !== 'dequeue' && output?.value === held && call <= latestAnswer,
    );
    if (look !== undefined) left.push(reach(look));
    else if (held !== undefined) left.push(...open.filter(({ output }) => output?.value === held).map(reach));
    else {
      // All answers that are left are about this element, or later ones.
      const next = puts.open(enqueued).filter(({ call }) => call <= takes.firstEnd(answered));
      for (const by of next.reverse()) {
        left.push({ ...at, enqueued: puts.after(enqueued, by), held: by.input.value, by, before: at });
      }
    }
  }
  return false;
}

/** The operations of one kind. */
class Side {
  readonly #operations: readonly ContainerOperation[];
  readonly #timeline: Timeline;
  readonly #sets: SlotSets;
  readonly #places: ReadonlyMap<ContainerOperation, number>;

  constructor(operations: readonly ContainerOperation[]) {
    this.#operations = operations;
    this.#places = new Map(operations.map((operation, place) => [operation, place]));
    this.#timeline = layOut(operations, { isReadOnly: () => false, classOf: () => undefined }, 'calls');
    this.#sets = slotSets(this.#timeline.slots);
  }

  isOver({ front }: Front): boolean {
    return front === this.#timeline.ends.length;
  }

  /** When the first ends that is left. */
  firstEnd({ front }: Front): number {
    return this.#operations[this.#timeline.ends[front] ?? -1]?.return ?? Infinity;
  }

  /** The operations that can be next. */
  open({ front, taken }: Front): readonly ContainerOperation[] {
    const { open, openFrom, slot } = this.#timeline;
    return open
      .slice(openFrom[front], openFrom[front + 1])
      .filter((place) => !this.#sets.has(taken, slot[place] ?? 0))
      .flatMap((place) => this.#operations[place] ?? []);
  }

  after({ front, taken }: Front, operation: ContainerOperation): Front {
    const { ends, slot } = this.#timeline;
    const slotOf = (place: number | undefined) => slot[place ?? 0] ?? 0;
    let its = this.#sets.add(taken, slotOf(this.#places.get(operation)));
    let next = front;
    for (; next < ends.length && this.#sets.has(its, slotOf(ends[next])); next++) {
      its = this.#sets.remove(its, slotOf(ends[next]));
    }
    return { front: next, taken: its };
  }
}

/** One order of both kinds: an element goes in when it is needed, or when it had to. */
function merge(enqueues: readonly ContainerOperation[], last: PairingState): readonly number[] {
  const elements: ContainerOperation[] = [];
  const answers: { readonly by: ContainerOperation; readonly after: number }[] = [];
  const steps: PairingState[] = [];
  for (let at: PairingState | undefined = last; at !== undefined; at = at.before) steps.push(at);
  for (const { by, enqueued, before } of steps.reverse()) {
    if (by === undefined) continue;
    if (enqueued === before?.enqueued) answers.push({ by, after: elements.length });
    else elements.push(by);
  }
  const paired = new Set(elements);
  elements.push(...enqueues.filter((each) => !paired.has(each)));
  /** By place, the first end from there on. */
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
  for (const { by, after } of answers) {
    putUntil(after, by.call);
    order.push(by.id);
  }
  putUntil(elements.length, Infinity);
  return order;
}
