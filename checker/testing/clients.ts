/** Simulates concurrent clients of any correct object, which yields linearizable histories. */
import { type OperationEvent, toOperations } from '../events.ts';
import type { Operation } from '../operation.ts';
import { chance, type Draw } from './draw.ts';

/** The simulated object and its workload. */
interface Behaviour<Input, Output> {
  /** Generates the next operation of this client. */
  readonly next: (client: number) => Input;
  /** Applies the operation and returns its output, or `undefined` if the object rejects it. */
  readonly apply: (input: Input, client: number) => Output | undefined;
}

export interface ClientOptions {
  readonly operations: number;
  /** The number of clients. Each has at most one open operation. */
  readonly clients: number;
  /**
   * The percentage of operations with an unknown outcome. After such an operation, the client continues under
   * a new process number, as in Jepsen.
   */
  readonly infoPercent?: number;
  /** Percentage of operations that fail before they reach the object. */
  readonly failPercent?: number;
}

/**
 * Generates a history by simulation. In each step, a random client advances its operation by one stage: the
 * operation is invoked, takes effect, or returns.
 */
export function simulateObject<Input extends { readonly f: string }, Output>(
  draw: Draw,
  { operations, clients, infoPercent = 0, failPercent }: ClientOptions,
  { next, apply }: Behaviour<Input, Output>,
): Operation<Input, Output>[] {
  const events: OperationEvent<Input, Output>[] = [];
  const open = new Map<number, { id: number; input: Input; output?: Output | undefined; isOver?: boolean }>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  /** Operations that their client abandoned. They take effect later or never. */
  const pending: (() => unknown)[] = [];
  let nextProcess = clients;
  let begun = 0;
  while (begun < operations || open.size > 0) {
    if (pending.length > 0 && chance(draw, 5)) {
      const [takeEffect] = pending.splice(draw(pending.length), 1);
      if (chance(draw, 50)) takeEffect?.();
    }
    const client = draw(clients);
    const call = open.get(client);
    if (call === undefined) {
      if (begun === operations) continue;
      const input = next(client);
      open.set(client, { id: begun, input });
      events.push({ kind: 'call', id: begun++, process: processes[client] ?? client, input });
      continue;
    }
    const { id, input, output } = call;
    if (call.isOver === true) {
      open.delete(client);
      events.push({ kind: 'return', id, output, outcome: output === undefined ? 'fail' : 'ok' });
    } else if (chance(draw, infoPercent)) {
      processes[client] = nextProcess++;
      open.delete(client);
      if (input.f !== 'read') pending.push(() => apply(input, client));
      events.push({ kind: 'return', id, output: undefined, outcome: 'info' });
    } else if (failPercent !== undefined && chance(draw, failPercent)) {
      open.delete(client);
      events.push({ kind: 'return', id, output: undefined, outcome: 'fail' });
    } else {
      // The response arrives in a later step, so other clients can run in between.
      call.output = apply(input, client);
      call.isOver = true;
    }
  }
  return toOperations(events);
}
