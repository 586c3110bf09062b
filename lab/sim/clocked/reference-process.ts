/** The reference node on a clock of its own. Like a student's node, it exchanges the RPCs of `docs/reference/rpc.md`. */
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import { raftRules } from '@raft-lab/node/core/rules.ts';
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import type { RpcLine, RpcRequest } from '@raft-lab/node/transport/rpc/lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import { clusterToken } from '../incarnation/incarnation.ts';
import { LimitExceeded, workOf } from '../incarnation/limits.ts';
import { SimInvariants } from '../reference/invariants/sim-invariants.ts';
import { withImplementation } from '../reference/mutant-implementations.ts';
import { ReferenceNode } from '../reference/reference-node.ts';
import { decodeLine } from '../reference/rpc-connections.ts';
import { settingsOf, type ChangedNode } from '../reference/world.ts';
import { zeroCounts } from '../world/counters.ts';
import type { ProcessState } from '../world/world-event.ts';
import type { ClockedProcess, ProcessContext, ProcessEvents } from './clocked-process.ts';

const ignore = (): void => undefined;
const utf8 = new TextDecoder();

export class ReferenceProcess implements ClockedProcess {
  readonly id: NodeId;
  readonly disk = { cutPower: (): void => this.#node.disk.crash(true) };
  readonly #node: ReferenceNode;
  readonly #context: ProcessContext;
  readonly #events: ProcessEvents;
  readonly #codecs = new Map<NodeId, RpcCodec>();
  /** The peers' requests that have no response yet. They get new IDs, because a peer reuses its own after a restart. */
  readonly #open = new Map<number, (response: Buffer | undefined) => void>();
  #lastId = 0;

  constructor(id: NodeId, changed: ChangedNode | undefined, context: ProcessContext, events: ProcessEvents) {
    const { seed, time, conditions, nodes, voters, observed } = context;
    const [mutant, counts] = [changed && withImplementation(changed), zeroCounts()];
    this.id = id;
    this.#context = context;
    this.#events = events;
    this.#node = new ReferenceNode(id, {
      ...{ seed, time, conditions, nodes, voters, mutant, counts },
      ...settingsOf(context, clusterToken),
      // A follower would otherwise never need the snapshots of a scenario, which cover only a few entries.
      keptEntries: 0,
      rules: { ...raftRules, ...mutant?.rules },
      network: { send: (_, outgoing) => this.#send(outgoing), restarted: ignore },
      failed(node, error) {
        observed.crashes.push({ node, atNs: time.nowNs(), message: messageOf(error), stack: undefined });
      },
      // Only harm counts, as for any other node, so nothing watches the node's internal state.
      checksInvariants: false,
      isTraced: false,
      invariants: new SimInvariants(counts, voters, () => this.#node.disk, ignore),
      keys: new Set(),
      leaders: () => [],
      isChanging: () => false,
      report: ignore,
      emit: ignore,
    });
  }

  get state(): ProcessState {
    return this.#node.state;
  }

  get starts(): number {
    return this.#node.starts;
  }

  get isUp(): boolean {
    return this.#node.isUp;
  }

  get output(): ClockedProcess['output'] {
    return { log: `${this.#node.output}\n`, tail: this.#node.output };
  }

  start(onStarted: (isReady: boolean) => void): void {
    this.#node.start(() => onStarted(this.isUp));
  }

  end(): void {
    this.#node.end();
    for (const respond of this.#open.values()) respond(undefined);
    this.#open.clear();
    this.#codecs.clear();
  }

  serve(...request: Parameters<ClockedProcess['serve']>): void {
    this.#node.serve(...request);
  }

  handle(line: Uint8Array, respond: (response: Buffer | undefined) => void): void {
    const request = JSON.parse(utf8.decode(line)) as RpcRequest;
    this.#open.set(++this.#lastId, respond);
    this.#receive(request.from, { ...request, id: this.#lastId });
  }

  complete(start: number, id: number, peer: NodeId, line?: Uint8Array): void {
    if (start === this.starts && line !== undefined)
      this.#receive(peer, { ...(JSON.parse(utf8.decode(line)) as RpcLine), re: id });
  }

  #receive(peer: NodeId, line: RpcLine): void {
    for (const message of decodeLine(this.#codecOf(peer), line)) this.#node.receive(peer, message);
  }

  #send({ to, message }: Outgoing): boolean {
    for (const line of this.#codecOf(to).outgoing(message)) {
      const bytes = Buffer.from(JSON.stringify(line));
      if ('re' in line) {
        this.#open.get(line.re)?.(bytes);
        this.#open.delete(line.re);
      } else this.#call(to, bytes);
    }
    return true;
  }

  /** Only requests count as work. That ends a mutant which floods its peers. */
  #call(to: NodeId, line: Buffer): void {
    const { usage, time } = this.#context;
    try {
      usage.beginStep();
      usage.addWork(workOf.request);
      usage.addRequest(line.length);
      this.#events.send(this, to, line);
    } catch (error) {
      if (!(error instanceof LimitExceeded)) throw error;
      const message = `${this.id} ${error.message}.`;
      this.#events.exceeded({ node: this.id, atNs: time.nowNs(), kind: error.kind, message, at: undefined });
    }
  }

  #codecOf(peer: NodeId): RpcCodec {
    const codec = this.#codecs.get(peer) ?? new RpcCodec(this.id);
    this.#codecs.set(peer, codec);
    return codec;
  }
}
