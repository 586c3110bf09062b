/**
 * A TCP connection between two nodes, whose bytes wait until a scenario decides about them. Each node receives a prefix
 * of what the other has written, as on any network. So bytes can be lost only together with their connection.
 */
import type { RelayedConnection } from '../../disks/relayed-connection.ts';
import type { NodeId } from '../../formats/history/history.ts';

/**
 * What becomes of dropped bytes. `reset` ends their connection. `delay` keeps them until later ones are delivered, which
 * suits protocols whose connections take several round trips to open.
 */
export type Loss = 'reset' | 'delay';

export interface Chunk {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Returns whether the bytes have reached their receiver at once. */
  deliver(): boolean;
  drop(): void;
}

interface Segment {
  readonly bytes: Buffer;
  state: 'open' | 'due' | 'dropped' | 'written';
}

/** One direction of the connection. */
class Flow {
  segments: Segment[] = [];
  /** Set once bytes were lost. No later ones may arrive. */
  isCut = false;
  end: 'none' | 'sent' | 'passed' = 'none';

  cut(): void {
    this.isCut = true;
    this.segments = [];
  }
}

interface Ends {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly dialler: RelayedConnection;
  /** Opens the other half of the connection. Returns undefined if that node is down. */
  readonly dial: () => RelayedConnection | undefined;
  readonly loss: Loss;
  readonly onChunk: (chunk: Chunk) => void;
  /** Is called once, when the dialler loses the connection. */
  readonly onLoss: () => void;
}

export class HeldConnection {
  readonly #ends: Ends;
  readonly #forward = new Flow();
  readonly #backward = new Flow();
  #acceptor: RelayedConnection | undefined;
  #isNew = true;
  #isUsed = false;
  #isReset = false;

  constructor(ends: Ends) {
    const { from, to, dialler } = ends;
    this.#ends = ends;
    this.#watch(dialler, this.#forward, from, to);
    dialler.onReset = () => this.#lose(this.#forward, this.#backward);
  }

  /**
   * Passes on the ends and the losses. Call it while the nodes are quiet, so that the response to a late request is
   * already among the open bytes. Returns whether the connection is over.
   */
  tidy(): boolean {
    const [forward, backward, { dialler }] = [this.#forward, this.#backward, this.#ends];
    // In some protocols, the node that accepts speaks first.
    if (this.#isNew && forward.segments.length === 0 && !forward.isCut && forward.end === 'none')
      this.#accept();
    this.#isNew = false;
    for (const [flow, receiver] of [
      [forward, this.#acceptor],
      [backward, dialler],
    ] as const) {
      if (flow.end !== 'sent' || flow.isCut || flow.segments.some(({ state }) => state !== 'dropped'))
        continue;
      if (flow.segments.length > 0 || receiver === undefined) flow.cut();
      else receiver.end();
      flow.end = 'passed';
    }
    if (backward.isCut) this.#resetDialler();
    const hasEnded =
      forward.isCut || backward.isCut || (forward.end === 'passed' && backward.end === 'passed');
    if (!hasEnded || forward.segments.length + backward.segments.length > 0) return false;
    this.#resetDialler();
    this.#acceptor?.reset();
    return true;
  }

  #resetDialler(): void {
    if (this.#isReset) return;
    this.#isReset = true;
    this.#ends.dialler.reset();
    this.#ends.onLoss();
  }

  #watch(sender: RelayedConnection, flow: Flow, from: NodeId, to: NodeId): void {
    sender.onEnd = () => {
      flow.end = 'sent';
    };
    sender.onData = (bytes) => {
      const segment: Segment = { bytes, state: 'open' };
      const decide = (state: Segment['state']): boolean => {
        if (segment.state === 'open') segment.state = state;
        this.#pass(flow);
        return segment.state === 'written';
      };
      if (!flow.isCut) flow.segments.push(segment);
      this.#isUsed ||= flow === this.#backward;
      this.#ends.onChunk({ from, to, deliver: () => decide('due'), drop: () => void decide('dropped') });
    };
  }

  /** A node's half has ended. What it has written can still arrive. */
  #lose(written: Flow, unread: Flow): void {
    if (written.end === 'none') written.end = 'sent';
    unread.cut();
  }

  #accept(): RelayedConnection | undefined {
    const { from, to, dial } = this.#ends;
    const acceptor = (this.#acceptor ??= dial());
    if (acceptor === undefined) return undefined;
    this.#watch(acceptor, this.#backward, to, from);
    acceptor.onReset = () => {
      // Until a byte has passed, the dialler cannot tell that it reaches a later incarnation.
      if (this.#isUsed) this.#lose(this.#backward, this.#forward);
      else [this.#acceptor, this.#backward.end] = [undefined, 'none'];
    };
    return acceptor;
  }

  #pass(flow: Flow): void {
    const { loss, dialler } = this.#ends;
    for (let next; (next = flow.segments[0]) !== undefined && next.state !== 'open';) {
      const isAhead = flow.segments.find(({ state }) => state !== 'dropped')?.state === 'due';
      if (loss === 'delay' && !isAhead) return;
      const isLost = loss === 'reset' && next.state === 'dropped';
      const receiver = isLost ? undefined : flow === this.#forward ? this.#accept() : dialler;
      if (receiver === undefined) {
        flow.cut();
        return;
      }
      receiver.write(next.bytes);
      [next.state, this.#isUsed] = ['written', true];
      flow.segments.shift();
    }
    // Bytes can overtake those that are held only on a new connection, which only the dialler can open.
    const overtaking = flow.segments.findIndex(({ state }) => state === 'due');
    if (loss === 'delay' || flow !== this.#forward || overtaking < 0) return;
    flow.segments.length = overtaking;
    flow.segments.push({ bytes: Buffer.alloc(0), state: 'dropped' });
    this.#backward.cut();
  }
}
