/**
 * The port behind which the lab's clusters stand: `docker`, `process` and `sim`. The runner, the nemeses and
 * the clients know this file and nothing behind it. `cluster.conformance.ts` holds the cases that every
 * implementation passes.
 */
import type { Skip } from '../support/check-outcome.ts';
import type { LabError } from '../support/lab-error.ts';
import type { Links } from './network/links.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';
import type { Adapter } from './adapters/adapter.ts';
import type { Endpoint } from './adapters/endpoint.ts';
import type { PeerEvents, PeerSimulator } from './played-peers.ts';

export type ClusterKind = 'docker' | 'process' | 'sim';

/**
 * The node under test: a command line (an argv, run without a shell) or a container image, whose own command
 * `command` replaces. With a `directory` the command is started there: in that folder of this machine, which the
 * container sees.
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
  /** For a system that has an API of its own. Without it the nodes keep the contract themselves. */
  readonly adapter?: Adapter | undefined;
  /** Every node that may ever join (`RAFT_PEERS`), names never started included. */
  readonly nodes: readonly NodeId[];
  /** The first configuration (`RAFT_VOTERS`), a subset of `nodes`. */
  readonly voters: readonly NodeId[];
  /** An existing directory for each node's output, `<id>.log`. */
  readonly logDirectory: string;
  /**
   * Nanoseconds since the run began, as its history counts them: the stamps in the logs. Without it they are
   * counted from the cluster's beginning.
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
  /** How long a node may take until `GET /status` answers 200. The contract says 10,000. */
  readonly readyTimeoutMs: number;
  /** Process cluster only: the first of the ports to use, instead of a free range found by the lab. */
  readonly firstPort?: number;
  /** A node that keeps more than this on its disk is ended. The contract's limit by default. */
  readonly diskBytesMax?: number;
  /**
   * The only node that will run, since the lab plays all others (`playPeers`). It talks to them in the calls of
   * `docs/rpc.md` (`RAFT_RPC`), and nothing else disturbs its links.
   */
  readonly alone?: NodeId;
  /** Whether the nodes get disks that can lose their power, if the machine can mount such disks. */
  readonly powerCuts?: boolean;
  /** Whether the lab reads single messages, and may strike them: then the nodes have to speak as `docs/rpc.md` says. */
  readonly strikesMessages?: boolean;
}

/** A monotonic clock; virtual in the simulator. */
export interface Clock {
  /** Nanoseconds since the clock's own beginning. */
  nowNs(): number;
  /** Resolves after `ms` milliseconds, or rejects with the signal's reason. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** A node ended although the lab did not end it, or was ended for breaking a limit. */
export interface NodeExit {
  readonly node: NodeId;
  readonly code: number | null;
  readonly signal: string | null;
  /** The limit for which it was ended, such as "it used more than 512 MiB of memory". */
  readonly limit?: string | undefined;
  /** The last lines the node printed. */
  readonly output: string;
}

/**
 * The way of a request: `clients` through the client link, which faults may disturb, `observer` through one
 * that they never touch.
 */
export type Entrance = 'clients' | 'observer';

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
  /** Whether the lab decides when a learner begins to vote, as the operators of such a system do. */
  readonly promotesLearners?: boolean;
  /** Why the disks cannot lose their power, as a clause; undefined if they can. */
  readonly steadyPower: string | undefined;

  /**
   * Starts a node on its own disk, which keeps its files, and resolves when `GET /status` answers 200.
   * Rejects with a `NodeStartError` when the node ended, or was not ready within `readyTimeoutMs`.
   */
  start(node: NodeId): Promise<void>;
  /** SIGTERM, and SIGKILL after 5 s; resolves when the node is gone. */
  stop(node: NodeId): Promise<void>;
  /** SIGKILL; resolves when the node is gone. */
  kill(node: NodeId): Promise<void>;
  /**
   * Ends a node that stood still so that it prints its stacks into its log. Clusters that cannot do so leave it
   * as it is.
   */
  quit?(node: NodeId): Promise<void>;
  /**
   * The power of the node's machine fails: the node is killed, and its disk keeps only flushed data. With
   * `steadyPower` it keeps all data.
   */
  cutPower(node: NodeId): Promise<void>;
  /**
   * The node's writes wait until `resumeDisk` or the end of the node, for `stallMsMax` at most. With
   * `steadyPower` nothing happens.
   */
  stallDisk(node: NodeId): Promise<void>;
  resumeDisk(node: NodeId): Promise<void>;
  /**
   * The disk of a running node refuses every write, and the node may end for it without being at fault. When
   * it is started again, its disk works and has the flushed data. With `steadyPower` nothing happens.
   */
  failDisk(node: NodeId, how: DiskFailure): Promise<void>;
  /** Stops the node's execution (SIGSTOP to all its processes, or the freezer). */
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
  /** Empties the disk of a node that is down. */
  wipe(node: NodeId): Promise<void>;

  /** The HTTP endpoint of a node. Usable whether the node runs or not. */
  endpoint(node: NodeId, entrance: Entrance): Endpoint;
  /** Calls `listener` for each node that ends without the lab's signal, once. */
  onExit(listener: (exit: NodeExit) => void): void;
  /** Calls `listener` for each newcomer whose disk is emptied, in a system that adds a node before it starts. */
  onEmptied?(listener: (node: NodeId) => void): void;
  /** Resolves if the machine below the nodes fails, for example an engine that is stopped. */
  readonly failure?: Promise<LabError>;
  /** The last lines that a node printed, since it was last started. */
  output(node: NodeId): Promise<string>;
  /** The whole log of a node: its output with times, and a line before each incarnation. */
  log(node: NodeId): Promise<string>;
  /**
   * Only simulated clusters change their configuration beside the plan. Resolves when, after `links.reset()`,
   * the cluster is as planned again, or never will be. Until then its voters are unknown.
   */
  atRest?(): Promise<void>;
  /**
   * For how long, in all, something on the nodes' machine has waited for a processor. Simulated clusters need
   * none.
   */
  processorWaitMs?(): number;
  /**
   * Takes the place of all other nodes towards `node`, as `docs/rpc.md` says. They must not run. Clusters of
   * one's own need not have it; then their nodes cannot be asked the rules of Raft.
   */
  readonly playPeers?: ((node: NodeId, events: PeerEvents) => Promise<PeerSimulator>) | undefined;
  /** Bytes that each node has sent to its peers since the cluster began. */
  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>>;
  /** Bytes on disk in a node's data directory; undefined if unknown. */
  diskBytes(node: NodeId): Promise<number | undefined>;
}

/** Prepares networks, links and directories, and starts no node yet. */
export type CreateCluster = (options: ClusterOptions) => Promise<Cluster>;

/** The node's fault: it ended, or it was not ready in time. */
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
