/**
 * A simulated cluster of reference nodes, for testing the stage `api`. An interceptor alters the nodes'
 * requests and responses so that they violate the node contract.
 */
import { NodeStartError, type AccessPath, type NodeExit } from '../../../cluster/cluster.ts';
import type { PeerEvents, PeerSimulator } from '../../../adapters/peers/peer-simulator.ts';
import { incarnationMark } from '../../../formats/history/trace.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse } from '../../../formats/history/rpc.ts';
import { mutantNamed } from '../../../support/mutants.ts';
import { realConditions } from '../../../sim/world/conditions.ts';
import { SimCluster } from '../../../sim/cluster/sim-cluster.ts';
import { ReferenceProgram } from '../../../sim/reference/reference-program.ts';
import type { WorldEvent } from '../../../sim/world/world-event.ts';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from '../../../adapters/endpoint.ts';
import { examinedCluster } from '../../../stages/testbed/examined-cluster.ts';

/** Forwards the request to the reference node, with the given fields overridden. */
export type Forward = (changed?: Partial<EndpointRequest>) => Promise<EndpointResponse>;

export type Reply<Result = EndpointResponse> = (
  request: EndpointRequest,
  forward: Forward,
  node: NodeId,
  cluster: FaultyCluster,
) => Promise<Result> | Result;

type TraceFields = Extract<WorldEvent, { readonly kind: 'trace' }>['lines'][number];

/** One deviation from the contract. */
export interface Fault {
  /** The name of a mutant to run instead of the reference node. */
  readonly mutant?: string;
  readonly reply?: Reply;
  /** Called before every restart of a node. */
  readonly restarts?: (cluster: FaultyCluster, node: string) => unknown;
  readonly ignoresSigterm?: true;
  /** Returns an error to make the start of a node fail. */
  readonly start?: (node: NodeId) => NodeStartError | undefined;
  /** Rewrites a trace line before it is printed. Returning undefined drops the line. */
  readonly rewriteTrace?: (line: TraceFields) => object | undefined;
  /**
   * If set, the cluster reports a malformed message from the node to a peer, with this text as the problem.
   */
  readonly badLineProblem?: string;
  /** Changes the node's response to the RPC of a fake peer. Returning undefined drops the response. */
  readonly rewriteRpcResponse?: (response: RpcResponse) => RpcResponse | undefined;
  /** The address of a real HTTP server, for the checks that open sockets. */
  readonly origin?: string;
}

/** How long `stop` waits before it kills a node that ignores SIGTERM. */
const stopMs = 5_000;

export class FaultyCluster extends SimCluster {
  readonly running = new Set<NodeId>();
  /** The most recently elected leader. */
  leader: NodeId | undefined;
  readonly #fault: Fault;
  readonly #logs = new Map<NodeId, string>();
  readonly #exitListeners: ((exit: NodeExit) => void)[] = [];

  constructor(fault: Fault = {}) {
    const mutant = fault.mutant === undefined ? undefined : mutantNamed(fault.mutant);
    super(
      (context) =>
        new ReferenceProgram(context, { mutant, checksInvariants: false, isTraced: true, usesRpc: true }),
      {
        ...examinedCluster,
        seed: 2,
        conditions: realConditions,
      },
    );
    this.#fault = fault;
    this.onEvent((event) => this.#onWorldEvent(event));
  }

  override async start(node: NodeId): Promise<void> {
    const failure = this.#fault.start?.(node);
    if (failure !== undefined) throw failure;
    if (this.#logs.has(node)) this.#fault.restarts?.(this, node);
    await super.start(node);
  }

  override async stop(node: NodeId): Promise<void> {
    if (this.#fault.ignoresSigterm) await this.clock.sleep(stopMs);
    await super.stop(node);
  }

  /** Simulates a crash of the node during a request. */
  async exit(node: NodeId): Promise<never> {
    await this.kill(node);
    for (const listener of this.#exitListeners)
      listener({ node, code: 1, signal: null, output: `${node}: panic: fatal error` });
    throw new EndpointError('closed', 'the connection closed');
  }

  /** Simulates a request that times out. */
  async silence({ timeoutMs }: EndpointRequest): Promise<never> {
    await this.clock.sleep(timeoutMs);
    throw new EndpointError('timeout', `no complete response within ${timeoutMs} ms`);
  }

  override onExit(listener: (exit: NodeExit) => void): void {
    super.onExit(listener);
    this.#exitListeners.push(listener);
  }

  override endpoint(node: NodeId, via: AccessPath): Endpoint {
    const { reply, origin } = this.#fault;
    const endpoint = super.endpoint(node, via);
    return {
      ...(origin === undefined ? {} : { origin }),
      send: async (request) => {
        const forward: Forward = (changed) => endpoint.send({ ...request, ...changed });
        return this.running.has(node) && reply !== undefined
          ? reply(request, forward, node, this)
          : forward();
      },
    };
  }

  override async playPeers(node: NodeId, events: PeerEvents): Promise<PeerSimulator> {
    const { badLineProblem, rewriteRpcResponse = (response: RpcResponse) => response } = this.#fault;
    if (badLineProblem !== undefined) events.onBadLine('n2', badLineProblem);
    const peers = await super.playPeers(node, events);
    return {
      call: (...call) => peers.call(...call).then((response) => response && rewriteRpcResponse(response)),
      hangUp: (peer) => peers.hangUp(peer),
      [Symbol.asyncDispose]: () => peers[Symbol.asyncDispose](),
    };
  }

  override log(node: NodeId): Promise<string> {
    return Promise.resolve(this.#logs.get(node) ?? '');
  }

  #onWorldEvent(event: WorldEvent): void {
    if (event.kind === 'state') {
      if (event.state === 'down') this.running.delete(event.node);
      else this.running.add(event.node);
      if (event.state === 'starting') this.#print(event.node, incarnationMark);
    } else if (event.kind === 'trace') {
      if (event.lines.some(({ raft }) => raft === 'leader')) this.leader = event.node;
      const { rewriteTrace = (line: TraceFields) => line } = this.#fault;
      const lines = event.lines.map(rewriteTrace).filter((line) => line !== undefined);
      for (const line of lines) this.#print(event.node, JSON.stringify(line));
    }
  }

  #print(node: NodeId, line: string): void {
    this.#logs.set(node, `${this.#logs.get(node) ?? ''}${line}\n`);
  }
}
