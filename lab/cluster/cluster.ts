/**
 * The interface that the `docker`, `process` and `sim` clusters implement. The runner, the nemeses and the
 * clients depend only on this file. `testing/cluster.conformance.ts` has the tests that the implementations
 * share.
 */
import type { Adapter } from '../adapters/adapter.ts';
import type { Endpoint } from '../adapters/endpoint.ts';
import type { PeerEvents, PeerSimulator } from '../adapters/peers/peer-simulator.ts';
import type { StoredData } from '../disks/file-damage.ts';
import type { DiskRecording } from '../disks/recording.ts';
import type { Stepper, Stepping } from '../disks/stepper.ts';
import type { Damage, ExitExcuse, NodeId } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';
import type { Links } from '../network/links.ts';
import type { Skip } from '../support/check-outcome.ts';
import type { LabError } from '../support/lab-error.ts';
import type { Guarantees } from '../formats/history/guarantees.ts';

export interface MemberLimits {
  /** Whether a removed node can be added again. */
  readonly rejoins: boolean;
  /** The nodes that faults do not remove, each with the adapter's reason. */
  readonly needed: ReadonlyMap<NodeId, string>;
  mayJoin(node: NodeId): boolean;
}

export type ClusterKind = 'docker' | 'process' | 'sim';

/**
 * The node under test: either a command, which runs without a shell, or a container image. `command`
 * overrides the image's own command. `directory` is the node's working directory on this machine. If the node
 * runs from an image, that directory is mounted into the container.
 */
export type NodeSource =
  | {
      readonly kind: 'command';
      readonly argv: readonly [string, ...string[]];
      readonly directory?: string;
      /** Set for a submission, which runs in a sandbox. */
      readonly isUntrusted?: true;
    }
  | {
      readonly kind: 'image';
      readonly image: string;
      readonly command?: readonly string[];
      readonly directory?: string;
    };

export interface ClusterOptions {
  /** The ID of the test run, unique on this machine. Everything that the run creates is labelled with it. */
  readonly runId: string;
  readonly source: NodeSource;
  /** The adapter for a system with its own API. Without one, the nodes must implement `docs/reference/contract.md`. */
  readonly adapter?: Adapter | undefined;
  /** Every node that may ever join (`RAFT_PEERS`), including nodes that are never started. */
  readonly nodes: readonly NodeId[];
  /** The initial configuration (`RAFT_VOTERS`), a subset of `nodes`. */
  readonly voters: readonly NodeId[];
  /** The directory in which each node's output is saved as `<id>.log`. It must already exist. */
  readonly logDirectory: string;
  /**
   * Returns the current time in nanoseconds on the clock of the operation history. Node logs use it for their
   * timestamps. Defaults to the time since the cluster was created.
   */
  readonly timeNs?: () => number;
  /**
   * The value of `process.hrtime.bigint()` at time 0 of the operation history. The proxy measures the
   * timestamps of captured messages from this origin, so messages and client responses share one timeline. If
   * omitted, the origin is estimated from `timeNs`.
   */
  readonly originNs?: bigint | undefined;
  /** Additional environment variables for every node (`--env`). */
  readonly env: Readonly<Record<string, string>>;
  readonly heartbeatMs: number;
  readonly electionMs: readonly [min: number, max: number];
  readonly snapshotEntries: number;
  /**
   * How long a starting node may take to respond to `GET /status` with 200. `docs/reference/contract.md` allows 10 s.
   */
  readonly readyTimeoutMs: number;
  /**
   * The first port of the range to use, for process clusters only. By default, the lab finds a free range.
   */
  readonly firstPort?: number;
  /** A node that stores more than this on its disk is killed. Defaults to the limit in `docs/reference/contract.md`. */
  readonly diskBytesMax?: number;
  /**
   * If set, only this node really runs, and the lab simulates its peers (`playPeers`). The node uses the RPCs
   * of `docs/reference/rpc.md` (`RAFT_RPC`), and no network faults are injected into its links.
   */
  readonly alone?: NodeId;
  /** Whether to give the nodes disks that support power cuts, if the machine has such disks. */
  readonly powerCuts?: boolean;
  /** Whether to try loop devices before the recorder. By default, this is true unless `alone` or `isPooled` is set. */
  readonly prefersLoopDisks?: boolean;
  /**
   * Whether this is one of many short-lived clusters that the lab runs at once. Such a cluster is cheap rather than
   * fast (`docs/adr/0019-pooled-clusters-are-cheap-rather-than-fast.md`).
   */
  readonly isPooled?: boolean;
  /** If set, each node runs under the recorder, and its bytes wait for the lab (`steppers`). The links carry nothing. */
  readonly stepping?: Stepping;
  /** Whether the cluster is part of a control experiment, and so must not run one itself. */
  readonly isTrial?: boolean;
  /**
   * Whether to capture the messages between nodes, which allows faults that target a single message. The
   * nodes must then use the peer protocol of `docs/reference/rpc.md`.
   */
  readonly strikesMessages?: boolean;
}

/** A monotonic clock; virtual in the simulator. */
export interface Clock {
  /** Nanoseconds since the clock was created. */
  nowNs(): number;
  /**
   * Resolves after `ms` milliseconds, or rejects with the signal's reason.
   * @param isIdle for a caller that polls: a virtual clock sleeps again while this is true, which is much faster
   */
  sleep(ms: number, signal?: AbortSignal, isIdle?: () => boolean): Promise<void>;
}

export interface PeerTraffic {
  readonly messages: readonly MessageLine[];
  /** Describes the first message that is not one of `docs/reference/rpc.md`. */
  readonly malformed: string | undefined;
}

export type InputKind = 'tick' | 'request' | 'response' | 'client';

/** Describes a node that exited unexpectedly, or that was killed for exceeding a resource limit. */
export interface NodeExit {
  readonly node: NodeId;
  readonly code: number | null;
  readonly signal: string | null;
  /** The limit that the node exceeded, such as "it used more than 512 MiB of memory". */
  readonly limit?: string | undefined;
  /** Set if a node that joins or leaves exited before it was ready. */
  readonly isDuringStart?: true;
  /** The last lines the node printed. */
  readonly output: string;
}

/**
 * The link over which the lab sends a request to a node. The `clients` link is subject to injected faults.
 * The `observer` link is never affected by them.
 */
export type AccessPath = 'clients' | 'observer';

/** The proxy that injects network faults. */
export interface ProxyInfo {
  readonly name: 'toxiproxy' | 'built-in';
  readonly version?: string | undefined;
  /** The proxy's container image, if it runs in a container. */
  readonly image?: string | undefined;
  /** Why the lab's built-in proxy is used instead of Toxiproxy. Set only for container clusters. */
  readonly reason?: string | undefined;
}

/** Damages a node's data, or returns the reason why it could not. */
export type DamageData = (data: StoredData) => Promise<Damage | string>;

export interface Cluster extends AsyncDisposable {
  readonly kind: ClusterKind;
  /** What the nodes or their adapter declare. By default, all that the contract demands. */
  readonly guarantees?: Guarantees;
  /** Whether the nodes run through an adapter. That changes the wording of messages, and no verdict. */
  readonly hasAdapter?: boolean;
  /** Whether the adapter declares that the nodes keep no data across restarts. */
  readonly inMemory?: boolean;
  /** Whether the adapter has `append`. */
  readonly hasAppend?: boolean;
  /** Whether the adapter has `digest`. */
  readonly hasDigests?: boolean;
  /** Whether all network traffic between the nodes passes the links, whatever address they dial. */
  readonly hasTransparentLinks?: boolean;
  readonly nodes: readonly NodeId[];
  readonly clock: Clock;
  readonly links: Links;
  /** Undefined if the links have no proxy, as in the simulator. */
  readonly proxy?: ProxyInfo | undefined;
  /**
   * Why this cluster cannot capture the messages between nodes, although the lab understands their protocol.
   * Undefined in all other cases.
   */
  readonly captureSkipped?: Skip | undefined;
  /** Why the properties that bound times or amounts of data do not apply on this cluster, if they do not. */
  readonly timingSkipped?: Skip | undefined;
  /** Resolves if a node exceeds a limit of the simulator. The run then stops, and cannot pass. */
  readonly exceededLimit?: Promise<{
    readonly node: NodeId;
    readonly kind: string;
    readonly message: string;
  }>;
  /** The secret in `RAFT_CLUSTER_TOKEN`. */
  readonly token: string;
  /**
   * Whether the lab decides when to promote a learner, because the system leaves that decision to its
   * operator.
   */
  readonly promotesLearners?: boolean;
  /** Set if a store with an adapter allows only some membership changes. */
  readonly memberLimits?: MemberLimits | undefined;
  /** Whether the adapter can request a snapshot. */
  readonly takesSnapshots?: boolean;
  /** Calls `listener` when a node logs that it has installed a snapshot. Undefined if that line is not known. */
  readonly onSnapshotInstall?: ((listener: (node: NodeId) => void) => void) | undefined;
  /**
   * Why the disks do not support power cuts and other disk faults. Undefined if they support them. `start` sets it
   * if the node starts only without the recorder. It is also set once the recorder has lost track of a node's files.
   */
  readonly diskFaultsSkipped: Skip | undefined;

  /**
   * Starts a node, keeping any files on its disk, and resolves when `GET /status` returns 200. Rejects with a
   * `NodeStartError` if the node exits or is not ready within `readyTimeoutMs`.
   * @param lacksMajority while this holds, that time does not run for a node that needs its peers to start
   */
  start(node: NodeId, lacksMajority?: () => boolean): Promise<void>;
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
   * Simulates a power cut: kills the node and discards its unflushed writes. If the disks do not support
   * faults (`diskFaultsSkipped` is set), it only kills the node.
   */
  cutPower(node: NodeId): Promise<void>;
  /**
   * Blocks the node's disk writes until `resumeDisk` is called, the node is stopped, or `stallMsMax` has
   * passed. Does nothing if the disks do not support faults (`diskFaultsSkipped` is set).
   */
  stallDisk(node: NodeId): Promise<void>;
  resumeDisk(node: NodeId): Promise<void>;
  /**
   * Makes every disk write of a running node fail. If the node then exits, that is not a bug. After a
   * restart, its disk works again and contains the flushed data. Does nothing if the disks do not support
   * faults (`diskFaultsSkipped` is set).
   */
  failDisk(node: NodeId, how: DiskFailure): Promise<void>;
  /** Returns the record of a node's file operations. Undefined unless the node runs on a recorded disk. */
  recording?(node: NodeId): DiskRecording | undefined;
  /** Controls the clock and the connections of each node, if the cluster was created with `stepping`. */
  readonly steppers?: ReadonlyMap<NodeId, Stepper> | undefined;
  /** Why no cluster of this node has a recording, if the recorder keeps the node from starting. */
  readonly recordingSkipped?: Skip | undefined;
  /** Suspends the node, with SIGSTOP to all its processes or with the cgroup freezer. */
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
  /**
   * Chooses which inputs a node gets first when several wait for it, as after a pause. Undefined restores the order of
   * arrival. Absent if the node's own runtime decides that.
   */
  readonly orderInputs?: ((kinds: readonly InputKind[] | undefined) => void) | undefined;
  /** A store's node is stopped once it is removed, but not while it is kept. Other nodes always keep running. */
  keepRemoved?(node: NodeId, isKept: boolean): Promise<void>;
  /** Empties the disk of a node that is down. */
  wipe(node: NodeId): Promise<void>;
  /** Lets `damage` change the files of a node that is down, and makes the change durable. */
  damage?(node: NodeId, damage: DamageData): ReturnType<DamageData>;

  /** The HTTP endpoint of a node. Usable whether the node runs or not. */
  endpoint(node: NodeId, via: AccessPath): Endpoint;
  /** Calls `listener` each time a node exits, unless the lab caused the exit or it is excused. */
  onExit(listener: (exit: NodeExit) => void): void;
  /** Calls `listener` for each exit that `exits.ts` excuses. */
  onExcusedExit?(listener: (exit: NodeExit, excuse: ExitExcuse) => void): void;
  /**
   * Calls `listener` when the lab wipes the disk of a node that is about to join the cluster. This happens
   * only with systems such as etcd, in which a node is added before it starts.
   */
  onEmptied?(listener: (node: NodeId) => void): void;
  /** Calls `listener` if an adapter's client program is late or crashes, so that the node may only seem unavailable. */
  onClientStall?(listener: (stall: { readonly node: NodeId; readonly message: string }) => void): void;
  /** Resolves if the infrastructure fails, for example if the container engine is stopped. */
  readonly failure?: Promise<LabError>;
  /** Tells whether the machine has run out of memory, disk space, threads or open files during the cluster's life. */
  readonly shortages?: {
    /** Resolves with the description of the first shortage, which names the limit and the remedy. */
    readonly seen: Promise<string>;
    /** Returns that description, after a new reading. */
    check(): string | undefined;
    /** Returns an error that names the limit as the cause of `error`. Undefined without a shortage. */
    explain(error: unknown): LabError | undefined;
  };
  /** The last lines that a node printed, since it was last started. */
  output(node: NodeId): Promise<string>;
  /** Returns all of a node's output with timestamps. A marker line precedes each start of the node. */
  log(node: NodeId): Promise<string>;
  /**
   * Each listener gets every line that a node prints, at once and without colours. A simulator has only
   * `log`.
   */
  readonly printListeners?: Set<(node: NodeId, line: string) => void>;
  /**
   * Waits until the cluster's membership matches the test plan again, or until that has become impossible.
   * Call this after `links.reset()`. The voters are unknown until the promise resolves. Only simulated
   * clusters have this method, because only they make unplanned membership changes.
   */
  atRest?(): Promise<void>;
  /** Suspends or resumes a simulator's own random faults, such as lost messages and stalls. */
  freezeFaults?(isFrozen: boolean): void;
  /**
   * Returns the total time during which at least one process on the nodes' machine was waiting for a CPU.
   * Simulated clusters do not have this method.
   */
  processorWaitMs?(): number;
  /** Returns the load average of that machine, divided by its cores. */
  loadPerCore?(): number;
  /**
   * Starts to measure the CPU time of all nodes, unless this system cannot. Each call of the returned function gives
   * the milliseconds since the previous one, and reads the whole process table.
   */
  measureNodesCpu?(): (() => number) | undefined;
  /**
   * Replaces all peers of `node` with fake peers, as described in `docs/reference/rpc.md`. The real peers must not be
   * running. A cluster without this function cannot run the conformance tests.
   */
  readonly playPeers?: ((node: NodeId, events: PeerEvents) => Promise<PeerSimulator>) | undefined;
  /** What the nodes have sent to each other so far. Only a simulated cluster keeps that in memory. */
  peerTraffic?(): PeerTraffic;
  /** The bytes that each node has sent to its peers since the cluster was created. */
  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>>;
  /** Bytes on disk in a node's data directory; undefined if unknown. */
  diskBytes(node: NodeId): Promise<number | undefined>;
}

/** Prepares networks, links and directories. It does not start any node. */
export type CreateCluster = (options: ClusterOptions) => Promise<Cluster>;

/**
 * Thrown if a node fails to start and the node itself is to blame: it exited, was not ready in time, or
 * returned an invalid status.
 */
export class NodeStartError extends Error {
  override readonly name = 'NodeStartError';
  readonly node: NodeId;
  readonly reason: 'exited' | 'not-ready' | 'bad-status';
  readonly output: string;
  /** Set if the node exited on its own. */
  readonly exit?: NodeExit | undefined;
  /** Set if the node slept for its whole time limit without listening, which no load explains. */
  wasAsleep?: boolean;

  constructor(
    node: NodeId,
    reason: 'exited' | 'not-ready' | 'bad-status',
    message: string,
    output: string,
    exit?: NodeExit,
  ) {
    super(message);
    this.exit = exit;
    this.node = node;
    this.reason = reason;
    this.output = output;
  }
}
