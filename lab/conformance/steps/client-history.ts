/** The requests of all clients in a small test with their answers, for the checker. */
import { checkRegisters, type RegisterEvent } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';

type Request =
  | { readonly f: 'read'; readonly key: string }
  | { readonly f: 'write'; readonly key: string; readonly value: string }
  | {
      readonly f: 'cas';
      readonly key: string;
      readonly value: { readonly from: string | null; readonly to: string };
    };
/** `fail`: it certainly had no effect. */
type End =
  | {
      readonly type: 'ok';
      /** The answer to a read, or to a compare-and-set. */
      readonly value?: string | null | { readonly swapped: boolean; readonly value?: string | null };
    }
  | { readonly type: 'fail' };

interface Operation {
  readonly node: NodeId;
  readonly beganAt: string;
  endedAt: string;
  endedMs: number;
}

export interface Contradiction {
  readonly says: string;
  /** When the last of these answers came. */
  readonly atMs: number;
}

export class ClientAnswers {
  /** The step that is played, as in "step 3". */
  step = 'the beginning';
  readonly #nowMs: () => number;
  readonly #events: RegisterEvent[] = [];
  readonly #operations = new Map<number, Operation>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /**
   * A client begins a request to a node.
   * @returns its end. A request that never ends may have taken effect at any time.
   */
  begin(node: NodeId, request: Request): (end: End) => void {
    const index = this.#events.length;
    const operation: Operation = { node, beganAt: this.step, endedAt: this.step, endedMs: 0 };
    this.#operations.set(index, operation);
    const whole = { process: index, value: null, ...request };
    this.#add({ ...whole, type: 'invoke' });
    return (end) => {
      operation.endedAt = this.step;
      operation.endedMs = this.#nowMs();
      this.#add({ ...whole, ...end });
    };
  }

  /** The answers that no order of the operations explains; undefined if there is an order. */
  contradiction(): Contradiction | undefined {
    const { partitions } = checkRegisters(this.#events);
    const found = partitions.find(({ violation }) => violation !== undefined);
    const named = new Set<Operation>();
    const operation = (id: number): Operation | undefined => {
      const one = this.#operations.get(id);
      if (one !== undefined) named.add(one);
      return one;
    };
    const explanation = found?.violation?.explain({
      who: (id) => `a client of ${operation(id)?.node}`,
      began: (id) => operation(id)?.beganAt ?? '',
      ended: (id) => operation(id)?.endedAt ?? '',
    });
    if (explanation === undefined) return undefined;
    const says = `${found?.violation?.anomaly} on key ${found?.key}: ${explanation}`;
    return { says, atMs: Math.max(...[...named].map(({ endedMs }) => endedMs)) };
  }

  #add(event: object): void {
    this.#events.push({ index: this.#events.length, ...event } as RegisterEvent);
  }
}
