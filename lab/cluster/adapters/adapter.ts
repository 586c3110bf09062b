/**
 * The port behind which the tested systems stand: how a node is started, and how it is spoken to. The lab speaks
 * to every node in the words of `docs/contract.md`. A node of a system that has its own API is given an adapter,
 * which puts them into that API. `contract.ts` is the adapter of nodes that keep the contract themselves.
 */
import type { Membership, Status, NodeId } from '../../formats/history/history.ts';
import type { Times } from '../../formats/plan/draw-plan.ts';
import type { KnownWire } from '../protocols/wire-for.ts';
import type { EndpointRequest } from './endpoint.ts';
import type { ProblemType } from './problem-types.ts';

/** A node's addresses, its directory and its settings. */
export interface LaunchSettings {
  readonly id: NodeId;
  /** The addresses at which it listens to other nodes and to clients, such as `127.0.0.1:7001`. */
  readonly listenPeer: string;
  readonly listenClient: string;
  /** An empty folder at first: the only place that survives a restart. */
  readonly data: string;
  /** By node, the address at which this one reaches it; it differs from node to node. */
  readonly peers: ReadonlyMap<NodeId, string>;
  /** By node, the address at which every node reaches it, such as `n2:7002`: each node looks the name up for itself. */
  readonly names: ReadonlyMap<NodeId, string>;
  /** The nodes of the configuration that it begins with, itself included; empty for one that waits to be added. */
  readonly members: readonly NodeId[];
  /** Whether the others run already, and have added it. */
  readonly joins: boolean;
  /** A secret of this cluster. */
  readonly token: string;
  readonly heartbeatMs: number;
  readonly electionMs: readonly [min: number, max: number];
  /** Compact the log after about this many entries. */
  readonly snapshotEntries: number;
}

/** Additions to the command line of the user. */
export interface Launch {
  readonly arguments?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** The answer of a node that speaks HTTP; `json` is undefined if the body is none. */
export interface HttpAnswer {
  readonly status: number;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly json: unknown;
}

/** One node, while it is asked one thing. */
export interface NodeHandle {
  readonly id: NodeId;
  /** The lab's address for it as a client, over the links: for protocols other than HTTP. */
  readonly address: string;
  /** How much is left of the time for this request. */
  readonly leftMs: number;
  /** The cluster's secret. */
  readonly token: string;
  /**
   * Sends one request, once; a `body` that is no string goes as JSON. If no answer comes it rejects with an error
   * that the lab understands: let it pass.
   */
  http(
    method: EndpointRequest['method'],
    path: string,
    body?: unknown,
    options?: HttpOptions,
  ): Promise<HttpAnswer>;
  /**
   * Ends the request with the promise that it did not happen and never will. Throw another error if that is
   * not certain.
   * @param leader the node to ask instead, if known
   */
  refuse(type: ProblemType, why: string, leader?: NodeId): never;
}

export interface HttpOptions {
  readonly headers?: Readonly<Record<string, string>>;
  /** `client` by default. */
  readonly port?: 'client' | 'peer';
  /** Gives up after this time, even if the request has time left. */
  readonly withinMs?: number;
}

/** For systems that can change their configuration. The node that is asked knows the others by their names. */
export interface Members {
  list(node: NodeHandle): Promise<Membership>;
  /** Adds a node that only receives the log. It is started after that. */
  add(node: NodeHandle, newcomer: NodeId, address: string): Promise<void>;
  /** Makes it a voter. The lab asks when the learner has heard from a leader, and again as long as this is refused. */
  promote(node: NodeHandle, learner: NodeId): Promise<void>;
  /** The removed node may end by itself. */
  remove(node: NodeHandle, member: NodeId): Promise<void>;
}

/** A node's own status. Without a term its last one counts. */
export type OwnStatus = Omit<Status, 'id' | 'features' | 'term'> & Partial<Pick<Status, 'term'>>;

export interface Mismatch {
  readonly found: string | null;
}

export interface Adapter {
  /** The lab's own if not given. */
  readonly times?: Times;
  /**
   * The system acknowledges writes before they are on a disk, and says so. Then the lab takes power from its nodes
   * only if it is asked to by name.
   */
  readonly acknowledgesUnflushed?: boolean;
  launch(seat: LaunchSettings): Launch;
  /** A value is a string; `null` is the value of a key without a write. */
  read(node: NodeHandle, key: string): Promise<string | null>;
  write(node: NodeHandle, key: string, value: string): Promise<void>;
  /** Writes `to` if the value is `from`. Otherwise returns the value, or `false` if it is unknown. */
  compareAndSet(node: NodeHandle, key: string, from: string | null, to: string): Promise<boolean | Mismatch>;
  /** Its role and term, from local state: a node without a leader answers too. */
  status(node: NodeHandle): Promise<OwnStatus>;
  /** Makes another node the leader. */
  transfer?(node: NodeHandle, to: NodeId): Promise<void>;
  readonly members?: Members;
  /** Compacts the log now. */
  snapshot?(node: NodeHandle): Promise<void>;
  /** The protocol between the nodes, if the lab knows it. Then `raft-lab rules` can ask them. */
  readonly wire?: KnownWire;
}
