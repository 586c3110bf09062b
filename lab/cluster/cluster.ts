/**
 * The interface that the `docker`, `process` and `sim` clusters implement. The runner, the nemeses and the
 * clients depend only on this file. `testing/cluster.conformance.ts` has the tests that the implementations
 * share.
 */
import type { Skip } from '../support/check-outcome.ts';
import type { LabError } from '../support/lab-error.ts';
import type { Links } from './network/links.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';
import type { Adapter } from './adapters/adapter.ts';
import type { Endpoint } from './adapters/endpoint.ts';
import type { PeerEvents, PeerSimulator } from './peers/peer-simulator.ts';

export type ClusterKind = 'docker' | 'process' | 'sim';

/**
 * The node under test: an argv, which runs without a shell, or a container image. `command` overrides the
 * image's command. `directory` is the working directory on this machine; it is mounted into the container.
 */
export type NodeSource =
  | { readonly kind: 'command'; readonly argv: readonly [string, ...string[]]; readonly directory?: string }
  | {
      readonly kind: 'image';
      readonly image: string;
      readonly command?: readonly string[];
      readonly directory?: string;
    };

export interface ClusterOptions {
  /** A label for everything the run creates, unique on the host. */
  readonly runId: string;
  readonly source: NodeSource;
  /** The adapter for a system with its own API. Without one, the nodes must implement the contract. */
  readonly adapter?: Adapter | undefined;
  /** Every node that may ever join (`RAFT_PEERS`), including nodes that are never started. */
  readonly nodes: readonly NodeId[];
  /** The initial configuration (`RAFT_VOTERS`), a subset of `nodes`. */
  readonly voters: readonly NodeId[];
  /** An existing directory for each node's output, `<id>.log`. */
  readonly logDirectory: string;
  /**
   * Returns the history's current time in nanoseconds, for the timestamps in the logs. Defaults to the time
   * since the cluster was created.
   */
  readonly timeNs?: () => number;
  /**
   * The value of `process.hrtime.bigint()` at which the history's time is 0. The proxy stamps captured messages
   * relative to it, so that they can be ordered against responses. Without it, it is estimated from `timeNs`.
   */
  readonly originNs?: bigint | undefined;
  /** Additional environment of every node (`--env`). */
  readonly env: Readonly<Record<string, string>>;
  readonly heartbeatMs: number;
  readonly electionMs: readonly [min: number, max: number];
  readonly snapshotEntries: number;
  /** How long a node may take until `GET /status` returns 200. The contract allows 10,000 ms. */
  readonly readyTimeoutMs: number;
  /** Process cluster only: the first of the ports to use, instead of a free range found by the lab. */
  readonly firstPort?: number;
  /** A node that stores more than this on its disk is killed. Defaults to the contract's limit. */
  readonly diskBytesMax?: number;
  /**
   * The only real node, if all others are fake peers (`playPeers`). It uses the RPCs of `docs/rpc.md`
   * (`RAFT_RPC`), and no network faults are injected into its links.
   */
  readonly alone?: NodeId;
  /** Whether to give the nodes disks that support power cuts, if the machine can mount such disks. */
  readonly powerCuts?: boolean;
  /**
   * Whether to capture messages and allow faults on single messages. The nodes must then use `docs/rpc.md`.
   */
  readonly strikesMessages?: boolean;
}

/** A monotonic clock; virtual in the simulator. */
export interface Clock {
  /** Nanoseconds since the clock was created. */
  nowNs(): number;
  /** Resolves after `ms` milliseconds, or rejects with the signal's reason. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** A node exited unexpectedly, or was killed for exceeding a resource limit. */
export interface NodeExit {
  readonly node: NodeId;
  readonly code: number | null;
  readonly signal: string | null;
  /** The limit that the node exceeded, such as "it used more than 512 MiB of memory". */
  readonly limit?: string | undefined;
  /** The last lines the node printed. */
  readonly output: string;
}

/**
 * The path of a request to a node. `clients` uses the client link, which is subject to faults. `observer`
 * uses a link that faults never affect.
 */
export type AccessPath = 'clients' | 'observer';

/** The proxy that injects network faults. */
export interface ProxyInfo {
  readonly name: 'toxiproxy' | 'built-in';
  readonly version?: string | undefined;
  /** The container image that it runs in. */
  readonly image?: string | undefined;
  /** Why containers use the built-in proxy instead of Toxiproxy, as a clause. */
  readonly reason?: string | undefined;
}

export interface Cluster extends AsyncDisposable {
  readonly kind: ClusterKind;
  readonly nodes: readonly NodeId[];
  readonly clock: Clock;
  readonly links: Links;
  /** Undefined if the links have no proxy, as in the simulator. */
  readonly proxy?: ProxyInfo | undefined;
  /** Why this cluster cannot capture messages although the nodes use a protocol that the lab can parse. */
  readonly captureSkipped?: Skip | undefined;
  /** The secret in `RAFT_CLUSTER_TOKEN`. */
  readonly token: string;
  /** Whether the lab decides when to promote a learner, as the operator of such a system would. */
  readonly promotesLearners?: boolean;
  /** Why the disks do not support power cuts and other disk faults, as a clause. Undefined if they do. */
  readonly steadyPower: string | undefined;

  /**
   * Starts a node with the files on its disk, and resolves when `GET /status` returns 200. Rejects with a
   * `NodeStartError` if the node exits or is not ready within `readyTimeoutMs`.
   */
  start(node: NodeId): Promise<void>;
  /** Sends SIGTERM, then SIGKILL after 5 s. Resolves when the node has exited. */
  stop(node: NodeId): Promise<void>;
  /** Sends SIGKILL. Resolves when the node has exited. */
  kill(node: NodeId): Promise<void>;
  /**
   * Terminates a stalled node in a way that dumps its stack traces into its log. Does nothing if the cluster
   * does not support that.
   */
  quit?(node: NodeId): Promise<void>;
  /**
   * Simulates a power cut: kills the node and discards its unflushed writes. If `steadyPower` is set, no data
   * is lost.
   */
  cutPower(node: NodeId): Promise<void>;
  /**
   * Blocks the node's writes until `resumeDisk` or until the node is stopped, for at most `stallMsMax`. Does
   * nothing if `steadyPower` is set.
   */
  stallDisk(node: NodeId): Promise<void>;
  resumeDisk(node: NodeId): Promise<void>;
  /**
   * Makes every write of a running node fail. The node may exit in response, which is not a bug. After a
   * restart, its disk works again and contains the flushed data. Does nothing if `steadyPower` is set.
   */
  failDisk(node: NodeId, how: DiskFailure): Promise<void>;
  /** Suspends the node, with SIGSTOP to all its processes or with the cgroup freezer. */
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
  /** Empties the disk of a node that is down. */
  wipe(node: NodeId): Promise<void>;

  /** The HTTP endpoint of a node. Usable whether the node runs or not. */
  endpoint(node: NodeId, via: AccessPath): Endpoint;
  /** Calls `listener` once for each exit of a node that the lab did not cause. */
  onExit(listener: (exit: NodeExit) => void): void;
  /**
   * Calls `listener` when a joining node's disk is wiped. Only for systems that add a node before it starts.
   */
  onEmptied?(listener: (node: NodeId) => void): void;
  /** Resolves if the infrastructure fails, for example if the container engine is stopped. */
  readonly failure?: Promise<LabError>;
  /** The last lines that a node printed, since it was last started. */
  output(node: NodeId): Promise<string>;
  /** Returns a node's whole log: its timestamped output, with a marker line before each incarnation. */
  log(node: NodeId): Promise<string>;
  /**
   * Only for simulated clusters, which may change their membership outside the plan. After `links.reset()`,
   * resolves when the planned configuration is restored or can no longer be. Until then the voters are
   * unknown.
   */
  atRest?(): Promise<void>;
  /**
   * The total time for which some process on the nodes' machine has waited for a CPU. Simulated clusters omit
   * it.
   */
  processorWaitMs?(): number;
  /**
   * Replaces all peers of `node` with fake peers, as described in `docs/rpc.md`. The real peers must not be
   * running. A custom cluster may omit this, but then cannot run the conformance tests.
   */
  readonly playPeers?: ((node: NodeId, events: PeerEvents) => Promise<PeerSimulator>) | undefined;
  /** The bytes that each node has sent to its peers since the cluster was created. */
  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>>;
  /** Bytes on disk in a node's data directory; undefined if unknown. */
  diskBytes(node: NodeId): Promise<number | undefined>;
}

/** Prepares networks, links and directories. It does not start any node. */
export type CreateCluster = (options: ClusterOptions) => Promise<Cluster>;

/**
 * A node failed to start through its own fault: it exited, was not ready in time, or returned an invalid
 * status.
 */
export class NodeStartError extends Error {
  override readonly name = 'NodeStartError';
  readonly node: NodeId;
  readonly reason: 'exited' | 'not-ready' | 'bad-status';
  readonly output: string;

  constructor(node: NodeId, reason: 'exited' | 'not-ready' | 'bad-status', message: string, output: string) {
    super(message);
    this.node = node;
    this.reason = reason;
    this.output = output;
  }
}
