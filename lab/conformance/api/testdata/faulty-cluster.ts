/** A simulated cluster of reference nodes, with a fault planted between them and the doctor. */
import { NodeStartError, type Entrance, type NodeExit } from '../../../cluster/cluster.ts';
import type { PeerEvents, PeerSimulator } from '../../../cluster/played-peers.ts';
import { incarnationMark } from '../../../formats/history/trace.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { mutantNamed } from '../../../support/mutants.ts';
import { realConditions } from '../../../sim/world/conditions.ts';
import { SimCluster } from '../../../sim/world/sim-cluster.ts';
import type { WorldEvent } from '../../../sim/world/world-event.ts';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from '../../../cluster/adapters/endpoint.ts';
import { examinedCluster } from '../examine.ts';

/** Sends the request to the node itself, changed if wanted. */
export type Obeyed = (changed?: Partial<EndpointRequest>) => Promise<EndpointResponse>;

export type Reply<Answered = EndpointResponse> = (
  request: EndpointRequest,
  obeyed: Obeyed,
  node: NodeId,
  cluster: FaultyCluster,
) => Promise<Answered> | Answered;

type Told = Extract<WorldEvent, { readonly kind: 'told' }>['lines'][number];

/** One deviation from the contract. */
export interface Fault {
  /** The wrong node that runs in the place of the reference node, by its name. */
  readonly mutant?: string;
  readonly reply?: Reply;
  /** Called when a node is about to start, from its second start on. */
  readonly restarts?: (cluster: FaultyCluster) => unknown;
  /** How a node ends by SIGTERM: not at all. */
  readonly ignoresSigterm?: true;
  /** Why a node does not come up. */
  readonly start?: (node: NodeId) => NodeStartError | undefined;
  /** Changes a line of the trace before it is printed; undefined leaves it out. */
  readonly tells?: (line: Told) => object | undefined;
  /** A line that it sends to a peer. */
  readonly calls?: string;
  /** The address of a server for the checks that need a network. */
  readonly origin?: string;
}

/** How long SIGTERM waits for a node that ignores it. */
const stopMs = 5_000;

export class FaultyCluster extends SimCluster {
  readonly running = new Set<NodeId>();
  /** The latest node that was elected. */
  leader: NodeId | undefined;
  readonly #fault: Fault;
  readonly #logs = new Map<NodeId, string>();
  readonly #exitListeners: ((exit: NodeExit) => void)[] = [];

  constructor(fault: Fault = {}) {
    const { mutant } = fault;
    super({
      ...examinedCluster,
      seed: 2,
      conditions: realConditions,
      checksInvariants: false,
      isTraced: true,
      ...(mutant === undefined ? {} : { mutant: mutantNamed(mutant) }),
    });
    this.#fault = fault;
    this.onEvent((event) => this.#see(event));
  }

  override async start(node: NodeId): Promise<void> {
    const failure = this.#fault.start?.(node);
    if (failure !== undefined) throw failure;
    if (this.#logs.has(node)) this.#fault.restarts?.(this);
    await super.start(node);
  }

  override async stop(node: NodeId): Promise<void> {
    if (this.#fault.ignoresSigterm) await this.clock.sleep(stopMs);
    await super.stop(node);
  }

  /** The node ends by itself. */
  async exit(node: NodeId): Promise<never> {
    await this.kill(node);
    for (const listener of this.#exitListeners)
      listener({ node, code: 1, signal: null, output: `${node}: panic: cannot go on` });
    throw new EndpointError('closed', 'the connection ended');
  }

  /** A request that is never answered. */
  async silence({ timeoutMs }: EndpointRequest): Promise<never> {
    await this.clock.sleep(timeoutMs);
    throw new EndpointError('timeout', `no whole answer within ${timeoutMs} ms`);
  }

  override onExit(listener: (exit: NodeExit) => void): void {
    super.onExit(listener);
    this.#exitListeners.push(listener);
  }

  override endpoint(node: NodeId, entrance: Entrance): Endpoint {
    const { reply, origin } = this.#fault;
    const way = super.endpoint(node, entrance);
    return {
      ...(origin === undefined ? {} : { origin }),
      send: async (request) => {
        const obeyed: Obeyed = (changed) => way.send({ ...request, ...changed });
        return this.running.has(node) && reply !== undefined ? reply(request, obeyed, node, this) : obeyed();
      },
    };
  }

  override async playPeers(node: NodeId, events: PeerEvents): Promise<PeerSimulator> {
    const { calls } = this.#fault;
    if (calls !== undefined) events.onBadLine('n2', calls);
    return super.playPeers(node, events);
  }

  override log(node: NodeId): Promise<string> {
    return Promise.resolve(this.#logs.get(node) ?? '');
  }

  #see(event: WorldEvent): void {
    if (event.kind === 'state') {
      if (event.state === 'down') this.running.delete(event.node);
      else this.running.add(event.node);
      if (event.state === 'starting') this.#print(event.node, incarnationMark);
    } else if (event.kind === 'told') {
      if (event.lines.some(({ raft }) => raft === 'leader')) this.leader = event.node;
      const { tells = (line: Told) => line } = this.#fault;
      const lines = event.lines.map(tells).filter((line) => line !== undefined);
      for (const line of lines) this.#print(event.node, JSON.stringify(line));
    }
  }

  #print(node: NodeId, line: string): void {
    this.#logs.set(node, `${this.#logs.get(node) ?? ''}${line}\n`);
  }
}
