/** The history of client operations at the node and at fake leaders, for the linearizability checker. */
import { checkRegisters, type RegisterEvent } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';

type Request =
  | { readonly f: 'read'; readonly key: string }
  | { readonly f: 'write'; readonly key: string; readonly value: string }
  | {
      readonly f: 'cas';
      readonly key: string;
      readonly value: { readonly from: string | null; readonly to: string };
    };
/** `fail` means that the operation definitely had no effect. */
type End =
  | {
      readonly type: 'ok';
      /** The result of a read or a compare-and-set. */
      readonly value?: string | null | { readonly swapped: boolean; readonly value?: string | null };
    }
  | { readonly type: 'fail' };

interface Operation {
  readonly node: NodeId;
  readonly beganAt: string;
  endedAt: string;
  endedMs: number;
  /** The response, if it came from the node. */
  outcome?: ClientOutcome | undefined;
}

export interface Anomaly {
  readonly description: string;
  /** When the last operation involved in the anomaly completed. */
  readonly atMs: number;
  /** The node's responses to those operations, in order. */
  readonly outcomes: readonly ClientOutcome[];
}

export class ClientHistory {
  /**
   * The name of the current step, such as "step 3". It is stored with each operation, so that an error
   * message can say when the operation ran.
   */
  step = 'the beginning';
  readonly #nowMs: () => number;
  readonly #events: RegisterEvent[] = [];
  readonly #operations = new Map<number, Operation>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /**
   * Records the invocation of an operation, and returns a callback that records its completion. An operation
   * that never completes may take effect at any time.
   */
  invoke(node: NodeId, request: Request): (end: End, outcome?: ClientOutcome) => void {
    const index = this.#events.length;
    const operation: Operation = { node, beganAt: this.step, endedAt: this.step, endedMs: 0 };
    this.#operations.set(index, operation);
    const whole = { process: index, value: null, ...request };
    this.#add({ ...whole, type: 'invoke' });
    return (end, outcome) => {
      operation.outcome = outcome;
      operation.endedAt = this.step;
      operation.endedMs = this.#nowMs();
      this.#add({ ...whole, ...end });
    };
  }

  /** Returns undefined if the history is linearizable. */
  findAnomaly(): Anomaly | undefined {
    const { partitions } = checkRegisters(this.#events);
    const found = partitions.find(({ violation }) => violation !== undefined);
    const named = new Set<Operation>();
    const operation = (id: number): Operation | undefined => {
      const match = this.#operations.get(id);
      if (match !== undefined) named.add(match);
      return match;
    };
    const explanation = found?.violation?.explain({
      who: (id) => `a client of ${operation(id)?.node}`,
      began: (id) => operation(id)?.beganAt ?? '',
      ended: (id) => operation(id)?.endedAt ?? '',
    });
    if (explanation === undefined) return undefined;
    const description = `${found?.violation?.anomaly} on key ${found?.key}: ${explanation}`;
    const inOrder = [...named].toSorted((a, b) => a.endedMs - b.endedMs);
    const outcomes = inOrder.flatMap(({ outcome }) => outcome ?? []);
    return { description, atMs: Math.max(...inOrder.map(({ endedMs }) => endedMs)), outcomes };
  }

  #add(event: object): void {
    this.#events.push({ index: this.#events.length, ...event } as RegisterEvent);
  }
}
