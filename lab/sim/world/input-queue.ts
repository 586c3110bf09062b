/** The inputs that wait for a node. Only those of one connection have a fixed order. */
import type { Random } from '@raft-lab/workloads';
import type { InputKind } from '../../cluster/cluster.ts';

/** Gets the kind of each connection that has an input, the longest waiting first. Returns the position of one. */
export type InputOrder = (waiting: readonly InputKind[]) => number;

export function randomOrder(random: Random): InputOrder {
  return (waiting) => {
    // The kind is chosen first, so that a tick is as likely to come next as one of many clients.
    const kind = random.pick([...new Set(waiting)]);
    return random.pick(waiting.flatMap((each, at) => (each === kind ? at : [])));
  };
}

/** Kinds that are not listed come last. */
export function fixedOrder(kinds: readonly InputKind[]): InputOrder {
  return (waiting) => kinds.map((kind) => waiting.indexOf(kind)).find((at) => at >= 0) ?? 0;
}

export class InputQueue<Input> {
  readonly #order: InputOrder | undefined;
  readonly #waiting: { readonly input: Input; readonly kind: InputKind; readonly source: unknown }[] = [];

  /** @param order by default, that of arrival */
  constructor(order?: InputOrder) {
    this.#order = order;
  }

  /** @param source the peer or the client. With the kind, it identifies the connection. */
  add(input: Input, kind: InputKind, source?: unknown): void {
    // Ticks do not pile up while the node is blocked.
    if (kind !== 'tick' || this.#waiting.at(-1)?.kind !== 'tick') this.#waiting.push({ input, kind, source });
  }

  take(): Input | undefined {
    const waiting = this.#waiting;
    if (this.#order === undefined || waiting.length < 2) return waiting.shift()?.input;
    const connections = Map.groupBy(waiting, ({ kind, source }) => `${kind} ${String(source)}`);
    const heads = [...connections.values()].flatMap(([head]) => head ?? []);
    const next = heads[this.#order(heads.map(({ kind }) => kind))];
    return next && waiting.splice(waiting.indexOf(next), 1)[0]?.input;
  }
}
