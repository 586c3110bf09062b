/**
 * The interface between the lab and a system under test: how to start a node and how to send it requests. The
 * lab always uses the HTTP API of the node contract, `docs/reference/contract.md`. For a system with a different API,
 * an adapter translates the requests. Nodes that implement the contract need no adapter, and are launched by
 * `contract.ts`.
 */
import type { Digest, LocalReads, Membership, Status, NodeId } from '../formats/history/history.ts';
import type { Times } from '../formats/plan/generate/generate-plan.ts';
import type { KnownProtocol } from './protocols/known-protocols.ts';
import type { EndpointRequest, TlsOptions } from './endpoint.ts';
import type { ProblemType } from './problem-types.ts';

/** The addresses, data directory and Raft settings with which a node is started. */
export interface LaunchSettings {
  readonly id: NodeId;
  /** The addresses on which the node listens for peers and for clients, such as `127.0.0.1:7001`. */
  readonly listenPeer: string;
  readonly listenClient: string;
  /** The data directory. It is empty at first, and is the only storage that survives a restart. */
  readonly data: string;
  /** Where the command's folder is mounted, if the command runs in a container. */
  readonly mountedAt?: string | undefined;
  /**
   * The address at which this node reaches each peer. On assigned links these addresses differ from node to
   * node, because each directed link has its own proxy.
   */
  readonly peers: ReadonlyMap<NodeId, string>;
  /** Each node's advertised address, such as `n2:7001`. It is valid on every node, including its owner. */
  readonly names: ReadonlyMap<NodeId, string>;
  /** Each node's IP address. Only transparent links have them. */
  readonly ips?: ReadonlyMap<NodeId, string>;
  /** The address at which the nodes reach each node's client port. Only transparent links have them. */
  readonly clientAddresses?: ReadonlyMap<NodeId, string>;
  /** Whether the node has not been ready since its disk was last empty. */
  readonly isFirstStart?: boolean;
  /** The addresses for each of the adapter's `extraPorts`, by name. */
  readonly extraPorts?: Readonly<Record<string, ExtraPort>>;
  /** Whether this is the only real node, as in a test case. Its fake peers serve only Raft RPCs. */
  readonly hasFakePeers?: boolean;
  /** The node's initial configuration, including the node itself. Empty if the node waits to be added. */
  readonly members: readonly NodeId[];
  /** Whether the node has joined a running cluster, or is joining it. `members` is then the current membership. */
  readonly joins: boolean;
  /** If `joins` is set: the member, usually the leader, that received the latest membership change. */
  readonly leader?: NodeId;
  /** A random secret that identifies this cluster. */
  readonly token: string;
  readonly heartbeatMs: number;
  readonly electionMs: readonly [min: number, max: number];
  /** Compact the log after about this many entries. */
  readonly snapshotEntries: number;
}

/** A further TCP port between the nodes. Network faults affect it like the peer port. */
export interface ExtraPort {
  /** The address on which the node listens. */
  readonly listen: string;
  /** Each node's advertised address. */
  readonly names: ReadonlyMap<NodeId, string>;
}

/** The contents of files, by their paths relative to the data directory. */
export type DataFiles = Readonly<Record<string, string | Uint8Array>>;

/** Arguments and environment variables to add to the user's command. */
export interface Launch {
  readonly arguments?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether the node's working directory is its data directory, for a system that writes to relative paths. */
  readonly startsInData?: boolean;
}

/** A node's HTTP response. `json` is undefined if the body is not JSON. */
export interface HttpResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly json: unknown;
}

export interface CommandResult {
  /** Null if a signal ended the command. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command in a node's container or network. Rejects if it has not exited in time. */
export type Exec = (argv: readonly [string, ...string[]], timeoutMs: number) => Promise<CommandResult>;

/** An adapter's handle on a node, valid for the duration of one request. */
export interface NodeHandle {
  readonly id: NodeId;
  /** The node's client address, through the fault-injecting proxy. Use it for protocols other than HTTP. */
  readonly address: string;
  /** The time left until this request times out. */
  readonly leftMs: number;
  /** The cluster's secret. */
  readonly token: string;
  /**
   * Sends one HTTP request without retries. A `body` that is not a string is sent as JSON. Rejects if no
   * response arrives. Do not catch that error: the lab uses it to decide whether the request may have taken
   * effect.
   */
  http(
    method: EndpointRequest['method'],
    path: string,
    body?: unknown,
    options?: HttpOptions,
  ): Promise<HttpResponse>;
  /** Runs a command in the node's container or network, without a shell. Rejects after `leftMs`. */
  exec?(argv: readonly [string, ...string[]]): Promise<CommandResult>;
  /**
   * Fails the request, with the guarantee that it has not taken effect and never will. If the request may
   * have taken effect, throw an ordinary error instead. Use the type `unsupported` for an operation that the
   * system's API lacks.
   * @param leader the node to send the request to instead, if known
   */
  refuse(type: ProblemType, why: string, leader?: NodeId): never;
}

export interface HttpOptions {
  readonly headers?: Readonly<Record<string, string>>;
  /** Which of the node's ports receives the request. Defaults to `client`. */
  readonly port?: 'client' | 'peer';
  /** The timeout for this HTTP call. The call never waits longer than `NodeHandle.leftMs`. */
  readonly withinMs?: number;
}

/** One step of a membership change. `voters` and `learners` are the members after this step. */
export interface MemberChange extends Membership {
  /** The node that joins or leaves, for a system in which that node receives the request. */
  readonly subject: NodeHandle;
  /** The settings of `subject`, which may not have started yet. */
  readonly settings: LaunchSettings;
}

/**
 * Membership changes, one node at a time. `node` is the leader, as far as the lab knows. Without `list`, a method must
 * resolve only after its change is committed. The lab repeats a call that fails. `remove` or `set` is required.
 */
export interface Members {
  /** Whether a new node starts before `add` is called. It always does if there is no `add`. */
  readonly startsFirst?: boolean;
  /**
   * How a removed node may be added again under its name: with an `empty` disk (the default), `with-data`, or
   * `never`. In a cluster of fixed size, it always keeps its data.
   */
  readonly rejoin?: 'empty' | 'with-data' | 'never';
  /**
   * The nodes that the lab must not remove, each with the reason: `{ n1: 'new nodes join through it' }`. By default,
   * that is the first node of an ordered start, and otherwise none.
   */
  readonly needs?: Readonly<Record<NodeId, string>>;
  /** Without this method, the lab derives the members from the outcomes of its requests. */
  list?(node: NodeHandle): Promise<Membership>;
  /** Adds a learner if there is `promote` or `set`, and otherwise a voter. Omit it if new nodes add themselves. */
  add?(node: NodeHandle, newNode: NodeId, address: string, change: MemberChange): Promise<void>;
  /** Promotes a learner to voter, after a leader has contacted it. */
  promote?(node: NodeHandle, learner: NodeId, change: MemberChange): Promise<void>;
  /** Removes a member. The removed node may shut down, but must not crash. */
  remove?(node: NodeHandle, member: NodeId, change: MemberChange): Promise<void>;
  /** Replaces the voters with `change.voters`. It stands in for a missing `promote` or `remove`. */
  set?(node: NodeHandle, change: MemberChange): Promise<void>;
}

/** The membership changes of a system such as etcd, which lists its members and has learners. */
export interface FullMembers extends Members {
  list(node: NodeHandle): Promise<Membership>;
  add(node: NodeHandle, newNode: NodeId, address: string): Promise<void>;
  promote(node: NodeHandle, learner: NodeId): Promise<void>;
  remove(node: NodeHandle, member: NodeId): Promise<void>;
}

/** The status that a node reports about itself. The checks that need a missing field are skipped. */
export type AdapterStatus = Partial<Omit<Status, 'id' | 'features'>>;
export type StatusWithRole = AdapterStatus & Pick<Status, 'role' | 'leader'>;

export interface CasMismatch {
  readonly found: string | null;
}

export interface Adapter {
  /** The heartbeat interval and election timeout. Defaults to those of the lab. */
  readonly times?: Times;
  /** How long a node may take to start, if it needs more than 20 s. A restart gets three times as long. */
  readonly startMs?: number;
  /**
   * Set this if the system's documentation says that it acknowledges writes before flushing them to disk. The
   * lab then injects power cuts and disk failures only if the user selects these faults explicitly.
   */
  readonly acknowledgesUnflushed?: boolean;
  /** Set this if the system keeps no data across restarts. Default runs then never restart a node. */
  readonly inMemory?: boolean;
  /**
   * Declares that the store has pre-vote and check-quorum. A stall under a lasting partial partition then fails the
   * run. Otherwise it is advice.
   */
  readonly survivesPartialPartitions?: boolean;
  /**
   * Declares that `all` nodes, or the `followers`, serve reads from their own state, which may be behind. The lab
   * then allows stale reads there, and still checks everything else.
   */
  readonly localReads?: LocalReads;
  /**
   * With `transparent` links, each node has one address in a private network, and may use any port. With
   * `assigned` links, it must use the addresses in its settings, and a process stays in this machine's network.
   * By default, clusters have transparent links if the machine supports them.
   */
  readonly links?: 'transparent' | 'assigned';
  /** Returns the ports on which a node listens, if the lab cannot choose them. */
  ports?(node: NodeId): { readonly client: number; readonly peer?: number | undefined };
  /** Set this if the nodes dial each other as `localhost:PORT`. A port then leads to the node that listens on it. */
  readonly localhost?: boolean;
  /** The number of nodes, if the system supports only one cluster size. */
  readonly nodes?: number;
  /** Whether the nodes of a new cluster start one by one, each after the cluster has accepted a write. */
  readonly startsInOrder?: boolean;
  /**
   * Adds a node to a new cluster, once that node has started. The lab repeats the call until it succeeds. This
   * method implies `startsInOrder`.
   * @param first the node that started the cluster
   * @param settings those of `joiner`
   */
  join?(first: NodeHandle, settings: LaunchSettings, joiner: NodeHandle): Promise<void>;
  /** Releases what the adapter holds for a cluster that has ended. */
  dispose?(token: string): Promise<void> | void;
  /** Names for further ports, whose addresses the lab adds to the settings. Nodes may also choose their own. */
  readonly extraPorts?: readonly string[];
  /** Returns the files to put into the data directory whenever a node starts with an empty disk. */
  prepareNode?(settings: LaunchSettings): DataFiles | Promise<DataFiles>;
  /**
   * Sets up the running cluster, for example by creating a table. The lab calls this method before each
   * operation until one call succeeds, so the method must be idempotent. It is not called for a node with
   * fake peers, whose leaders replicate only the entries of writes.
   */
  prepareCluster?(node: NodeHandle): Promise<void>;
  /**
   * Prepares a node after each of its starts, for example by unsealing it. The lab repeats the call, with the same
   * `settings` object, until it succeeds or the node goes down.
   */
  afterStart?(node: NodeHandle, settings: LaunchSettings): Promise<void>;
  /** If set, `node.http` uses HTTPS on the client port. */
  readonly tls?: TlsOptions;
  launch(settings: LaunchSettings): Launch;
  /** Returns the key's value, or `null` if the key was never written. */
  read(node: NodeHandle, key: string): Promise<string | null>;
  write(node: NodeHandle, key: string, value: string): Promise<void>;
  /**
   * If the key's value is `from`, writes `to` and returns `true`. Otherwise returns `{ found }` with the
   * current value, or `false` if the system does not report that value.
   */
  compareAndSet?(
    node: NodeHandle,
    key: string,
    from: string | null,
    to: string,
  ): Promise<boolean | CasMismatch>;
  /**
   * Adds `value` to the end of the key's value in one atomic operation, and creates a missing key. `read` must
   * return the concatenation.
   */
  append?(node: NodeHandle, key: string, value: string): Promise<void>;
  /** Returns the node's role and term from its local state. This must also work while there is no leader. */
  status?(node: NodeHandle): Promise<AdapterStatus>;
  /** Transfers leadership to the node `to`, whose handle is `subject`. */
  transfer?(node: NodeHandle, to: NodeId, subject?: NodeHandle): Promise<void>;
  readonly members?: Members;
  /**
   * Matches the line that a node prints when it has installed a snapshot from the leader. It must not match when a
   * node takes a snapshot, or loads its own at a start. Not needed if the status has `snapshotsInstalled`.
   */
  readonly snapshotInstallLine?: RegExp;
  /** Compacts the log now. */
  snapshot?(node: NodeHandle): Promise<void>;
  /**
   * Runs the node's own storage maintenance, such as a defragmentation, and resolves when it is done. It must not
   * change any value. Default runs kill nodes during this call.
   */
  maintain?(node: NodeHandle): Promise<void>;
  /**
   * Returns a hash of the node's local state, and the log index of exactly that state. Correct replicas must have
   * equal hashes at equal indexes. Throw if the state changed during the call: the lab then calls again.
   */
  digest?(node: NodeHandle): Promise<Digest>;
  /**
   * The protocol that the nodes use among themselves, if the lab supports it. The test cases need this
   * field to run the conformance tests.
   */
  readonly wire?: KnownProtocol;
}

/** An adapter that has a compare-and-set and a status. The package exports this type as `Adapter`. */
export interface FullAdapter extends Adapter {
  compareAndSet(
    node: NodeHandle,
    key: string,
    from: string | null,
    to: string,
  ): Promise<boolean | CasMismatch>;
  status(node: NodeHandle): Promise<StatusWithRole>;
  readonly members?: FullMembers;
}
