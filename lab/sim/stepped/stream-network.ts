/**
 * Presents the bytes between real nodes as messages, without reading them. A message is all that a node has written to
 * one peer between two quiet moments. The first one after a delivery counts as the response, on whichever connection it
 * comes, so a scenario means the same for calls and for one-way messages.
 */
import type { Stepper } from '../../disks/stepper.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageListener, OpaqueCall } from '../clocked/clocked-cluster.ts';
import { handlerMsMax } from '../clocked/turn.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { type Chunk, HeldConnection, type Loss } from './held-connection.ts';

/** The time that a node gets to notice a reset and to dial again. It is below the shortest election timeout. */
const redialMsMax = 200;

interface OpenCall {
  readonly call: OpaqueCall;
  readonly caller: NodeId;
  readonly callee: NodeId;
  /** On the callee's clock. What it writes later is no response. */
  readonly untilNs: number;
}

const linkOf = ({ from, to }: Pick<Chunk, 'from' | 'to'>): string => `${from} ${to}`;

export class StreamNetwork {
  /** Without a listener, everything is delivered at once. */
  listener: MessageListener | undefined;
  /** While one node's clock runs, all that it writes are requests, and all that it gets are responses. */
  caller: NodeId | undefined;
  /** How many chunks the nodes have written to each other. */
  chunks = 0;
  readonly #steppers: ReadonlyMap<NodeId, Stepper>;
  readonly #connections = new Set<HeldConnection>();
  readonly #calls = new Set<OpenCall>();
  /** The nodes that dial their peers as soon as they start. The others dial when they have a message. */
  readonly #eager = new Set<NodeId>();
  /** For each link whose connection is gone: until when its dialler may be about to open another, on its own clock. */
  readonly #redials = new Map<string, { untilNs: number; isRenewed: boolean }>();
  #written: Chunk[] = [];
  #abandoned: OpaqueCall[] = [];

  constructor(steppers: ReadonlyMap<NodeId, Stepper>, loss: Loss) {
    this.#steppers = steppers;
    const onChunk = (chunk: Chunk): void => {
      this.chunks += 1;
      this.#written.push(chunk);
    };
    for (const [from, stepper] of steppers)
      stepper.onDial = (to, dialler, address) => {
        const target = steppers.get(to);
        const dial = () =>
          target?.isAttached === true ? target.dial(address ?? target.options.listenPeer) : undefined;
        const onLoss = (): void =>
          void this.#redials.set(linkOf({ from, to }), {
            untilNs: stepper.nowNs + redialMsMax * nsPerMs,
            isRenewed: false,
          });
        if (this.listener === undefined) this.#eager.add(from);
        this.#redials.delete(linkOf({ from, to }));
        this.#connections.add(new HeldConnection({ from, to, dialler, dial, loss, onChunk, onLoss }));
      };
  }

  isRedialling(from: NodeId, to: NodeId): boolean {
    const untilNs = this.#redials.get(linkOf({ from, to }))?.untilNs ?? 0;
    const hasReason = this.#eager.has(from) || this.#callBetween(to, from) !== undefined;
    return hasReason && (this.#steppers.get(from)?.nowNs ?? Infinity) < untilNs;
  }

  /** Hands over what the nodes have written. Call it while they are quiet. It may give them new input. */
  publish(): void {
    const { listener } = this;
    const written = this.#written;
    this.#written = [];
    if (listener === undefined) for (const chunk of written) chunk.deliver();
    else this.#announce(listener, written);
    for (const connection of this.#connections) if (connection.tidy()) this.#connections.delete(connection);
  }

  #announce(listener: MessageListener, written: readonly Chunk[]): void {
    for (const open of this.#calls) {
      const callee = this.#steppers.get(open.callee);
      if (callee?.isAttached !== true || callee.nowNs > open.untilNs) this.#abandon(open);
    }
    for (const call of this.#abandoned.splice(0)) listener.abandoned(call);
    // In the order of the nodes, and not in that of their processes' turns on the CPU.
    const messages = Map.groupBy(written, linkOf);
    for (const key of [...messages.keys()].toSorted()) this.#send(listener, messages.get(key) ?? []);
  }

  #send(listener: MessageListener, chunks: readonly Chunk[]): void {
    const { from = '', to = '' } = chunks[0] ?? {};
    const answered = from === this.caller ? undefined : this.#callBetween(to, from);
    if (answered !== undefined) this.#calls.delete(answered);
    const isResponse = answered !== undefined || to === this.caller;
    // Only the node itself can give up a call.
    const request = isResponse ? undefined : { end: () => undefined };
    listener.sent({
      from,
      to,
      call: request ?? answered?.call,
      isResponse,
      fromClerk: undefined,
      deliver: () => {
        const hasArrived = chunks.map((chunk) => chunk.deliver()).includes(true);
        if (request !== undefined) this.#open({ call: request, caller: from, callee: to }, hasArrived);
      },
      drop() {
        for (const chunk of chunks) chunk.drop();
      },
    });
  }

  #open(request: Omit<OpenCall, 'untilNs'>, hasArrived: boolean): void {
    const { call, caller, callee } = request;
    if (!hasArrived) {
      this.#abandoned.push(call);
      return;
    }
    const earlier = this.#callBetween(caller, callee);
    if (earlier !== undefined) this.#abandon(earlier);
    const untilNs = (this.#steppers.get(callee)?.nowNs ?? 0) + handlerMsMax * nsPerMs;
    this.#calls.add({ ...request, untilNs });
    // Many nodes notice a reset only when they write their next response.
    const redial = this.#redials.get(linkOf({ from: callee, to: caller }));
    if (redial?.isRenewed === false && redial.untilNs < untilNs)
      Object.assign(redial, { untilNs, isRenewed: true });
  }

  #abandon(open: OpenCall): void {
    this.#calls.delete(open);
    this.#abandoned.push(open.call);
  }

  #callBetween(caller: NodeId, callee: NodeId): OpenCall | undefined {
    return this.#calls.values().find((open) => open.caller === caller && open.callee === callee);
  }
}
