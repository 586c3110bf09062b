/** Clients on any object that behaves correctly, whose histories are therefore linearizable. */
import { type OperationEvent, toOperations } from '../events.ts';
import type { Operation } from '../operation.ts';
import { chance, type Draw } from './draw.ts';

/** The object, and the requests of its clients. */
interface Behaviour<Input, Output> {
  /** The next operation of this client. */
  readonly next: (client: number) => Input;
  /** Lets the operation take effect; `undefined` if the object refuses it. */
  readonly apply: (input: Input, client: number) => Output | undefined;
}

export interface ClientOptions {
  readonly operations: number;
  /** Each has one operation open at a time. */
  readonly clients: number;
  /** Percent of operations whose outcome stays unknown. Their client goes on under a new process number. */
  readonly infoPercent?: number;
  /** Percent of operations that are refused before they reach the object. */
  readonly failPercent?: number;
}

/** Every step is a call, an effect, or a return of a random client. */
export function simulateObject<Input extends { readonly f: string }, Output>(
  draw: Draw,
  { operations, clients, infoPercent = 0, failPercent }: ClientOptions,
  { next, apply }: Behaviour<Input, Output>,
): Operation<Input, Output>[] {
  const events: OperationEvent<Input, Output>[] = [];
  const open = new Map<number, { id: number; input: Input; output?: Output | undefined; isOver?: boolean }>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  /** Operations that were given up; they take effect late or never. */
  const stray: (() => unknown)[] = [];
  let nextProcess = clients;
  let begun = 0;
  while (begun < operations || open.size > 0) {
    if (stray.length > 0 && chance(draw, 5)) {
      const [takeEffect] = stray.splice(draw(stray.length), 1);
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
      if (input.f !== 'read') stray.push(() => apply(input, client));
      events.push({ kind: 'return', id, output: undefined, outcome: 'info' });
    } else if (failPercent !== undefined && chance(draw, failPercent)) {
      open.delete(client);
      events.push({ kind: 'return', id, output: undefined, outcome: 'fail' });
    } else {
      // The answer comes some steps after the effect: other clients go on in between.
      call.output = apply(input, client);
      call.isOver = true;
    }
  }
  return toOperations(events);
}
