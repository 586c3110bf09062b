/** The lifecycle that all simulated clusters share. A subclass supplies the nodes, and the network between them. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { Endpoint } from '../../adapters/endpoint.ts';
import type { AccessPath, NodeExit } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import { LabError } from '../../support/lab-error.ts';
import { SimEndpoint, type HttpServer } from './sim-endpoint.ts';
import type { SimLinks } from './sim-links.ts';
import { nsPerMs, VirtualTime } from './virtual-time.ts';
import type { ProcessState } from './world-event.ts';

export interface VirtualNode extends HttpServer {
  readonly state: ProcessState;
  readonly disk: {
    readonly bytes: number;
    stall(nowNs: number): void;
    resume(): void;
    fail(how: DiskFailure): void;
    wipe(): void;
  };
  /** Called only while the node is up. */
  pause(): void;
  /** Called only while the node is paused. */
  resume(): void;
}

/** A kill that is meant to interrupt a node waits at most this long for it to do something. */
const interruptWithinMs = 300;

export abstract class VirtualCluster<Node extends VirtualNode> {
  readonly kind = 'sim';
  readonly diskFaultsSkipped = undefined;
  readonly nodes: readonly NodeId[];
  readonly clock = new VirtualTime();
  abstract readonly links: SimLinks;
  protected readonly nodesById = new Map<NodeId, Node>();
  protected readonly random: Random;
  readonly #seed: number;
  readonly #endpointLabel: string;
  readonly #endpoints: Partial<Record<AccessPath, Map<NodeId, Endpoint>>> = {};
  readonly #exitListeners: ((exit: NodeExit) => void)[] = [];

  /** @param endpointLabel seeds the delays of HTTP requests, so another text would change every stored run */
  constructor(
    { nodes, seed }: { readonly nodes: readonly NodeId[]; readonly seed: number },
    endpointLabel: string,
  ) {
    this.nodes = nodes;
    this.random = seededRandom(forkSeed(seed, 'cluster'));
    this.#seed = seed;
    this.#endpointLabel = endpointLabel;
  }

  start(id: NodeId): Promise<void> {
    const node = this.node(id);
    return node.state === 'down'
      ? this.boot(node)
      : misuse(`${id} is already running. Kill or stop it first.`);
  }

  pause(id: NodeId): Promise<void> {
    return this.change(id, (node) => {
      // The node may have just crashed, which leaves nothing to pause.
      if (node.state === 'up') node.pause();
    });
  }

  resume(id: NodeId): Promise<void> {
    return this.change(id, (node) => {
      if (node.state === 'paused') node.resume();
    });
  }

  stallDisk(id: NodeId): Promise<void> {
    return this.change(id, ({ disk }) => disk.stall(this.clock.nowNs()));
  }

  resumeDisk(id: NodeId): Promise<void> {
    return this.change(id, ({ disk }) => disk.resume());
  }

  failDisk(id: NodeId, how: DiskFailure): Promise<void> {
    return this.change(id, ({ disk }) => disk.fail(how));
  }

  wipe(id: NodeId): Promise<void> {
    if (this.node(id).state === 'down') return this.change(id, ({ disk }) => disk.wipe());
    return misuse(`Cannot wipe the disk of ${id} while it is running. Kill it first.`);
  }

  diskBytes(id: NodeId): Promise<number | undefined> {
    return Promise.resolve(this.node(id).disk.bytes);
  }

  endpoint(id: NodeId, via: AccessPath): Endpoint {
    const endpoints = (this.#endpoints[via] ??= new Map<NodeId, Endpoint>());
    let endpoint = endpoints.get(id);
    if (endpoint === undefined) {
      const random = seededRandom(forkSeed(this.#seed, `${this.#endpointLabel} ${via} ${id}`));
      endpoint = new SimEndpoint({ time: this.clock, links: this.links, node: this.node(id), via, random });
      endpoints.set(id, endpoint);
    }
    return endpoint;
  }

  onExit(listener: (exit: NodeExit) => void): void {
    this.#exitListeners.push(listener);
  }

  /** Starts a node that is down, and resolves when it is ready. */
  protected abstract boot(node: Node): Promise<void>;

  /** Calls `kill` once: at the moment that `chooseMoment` picks, or when it has picked none in time. */
  protected interrupt(kill: () => void, chooseMoment: (killNow: () => void) => void): Promise<void> {
    return new Promise((resolve) => {
      let isDone = false;
      const killNow = (): void => {
        if (isDone) return;
        isDone = true;
        kill();
        this.clock.settled();
        resolve();
      };
      chooseMoment(killNow);
      this.clock.after(interruptWithinMs * nsPerMs, killNow);
    });
  }

  protected reportExit(exit: NodeExit): void {
    for (const listener of this.#exitListeners) listener(exit);
    this.clock.settled();
  }

  protected change(id: NodeId, apply: (node: Node) => void): Promise<void> {
    apply(this.node(id));
    return Promise.resolve();
  }

  protected node(id: NodeId): Node {
    const node = this.nodesById.get(id);
    if (node === undefined) throw new LabError('environment', `${id} is not a node of this cluster.`);
    return node;
  }
}

function misuse(message: string): Promise<never> {
  return Promise.reject(new LabError('environment', message));
}
