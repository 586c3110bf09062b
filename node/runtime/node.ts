/**
 * The reference node without I/O. A process (`start-node.ts`) or the simulator provides its clock, network,
 * disk and HTTP server.
 */
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';
import { createRoutes, type Respond } from '../http/routes.ts';
import type { Settings } from '../settings.ts';
import type { OpenedStorage } from '../storage/storage.ts';
import { ClusterRequests } from './cluster-requests.ts';
import type { Composition, Tuning } from './composition.ts';
import type { Core, Driver, DriverOptions, StateMachine } from './driver.ts';
import { membershipOf, nodeStatus, type NodeStatus } from './node-status.ts';
import { Requests } from './requests.ts';

export interface NodeOptions extends Pick<DriverOptions, 'transport' | 'nowMs' | 'nextTurn' | 'onFailure'> {
  readonly settings: Pick<Settings, 'id' | 'token'> & Tuning;
  /** The names of all nodes that may ever join the cluster. */
  readonly names: readonly NodeId[];
  readonly composition: Composition;
  /** Identifies this start of the node. Unique within the cluster. */
  readonly incarnation: number;
  /** The interval at which `tick` is called. */
  readonly tickMs: number;
  readonly storage: OpenedStorage;
  /** Returns a uniformly distributed number in [0, 1). */
  readonly random: () => number;
  /** Called on a non-fatal error that affects only one request or one snapshot. */
  readonly onError: (what: string, error: unknown) => void;
}

/** The time limit for new voters to catch up. After it, the membership change is rolled back. */
const catchUpMs = 28_000;

export class Node {
  /** Handles an HTTP request from a client or an operator. */
  readonly respond: Respond;
  /** Membership changes and leadership transfers. */
  readonly cluster: ClusterRequests;
  readonly #raft: Core;
  readonly #registers: StateMachine;
  readonly #requests: Requests;
  readonly #driver: Driver;
  readonly #omittedFeatures: Composition['omittedFeatures'];

  constructor(options: NodeOptions) {
    const { names, composition, incarnation, tickMs, storage, nowMs, onError } = options;
    const settings = { ...options.settings, ...composition.tune?.(options.settings) };
    const ticks = (ms: number): number => Math.max(1, Math.round(ms / tickMs));
    const raft = composition.createRaft({
      id: settings.id,
      incarnation,
      timing: {
        heartbeatTicks: ticks(settings.heartbeatMs),
        electionTicksMin: ticks(settings.electionMs[0]),
        electionTicksMax: ticks(settings.electionMs[1]),
        catchUpTicks: ticks(catchUpMs),
      },
      recovered: storage.recovered,
      keptEntries: settings.snapshotEntries,
      leaseMs: settings.leaseReads ? leaseMsFor(settings.electionMs[0], tickMs) : 0,
      rules: composition.rules,
      random: options.random,
    });
    const registers = composition.createRegisters();
    this.#raft = raft;
    this.#omittedFeatures = composition.omittedFeatures;
    this.#registers = registers;
    this.#requests = new Requests({
      incarnation,
      acknowledgeAt: composition.acknowledgeAt,
      atDeadline: composition.atDeadline,
      nowMs,
      propose: (request, command) => this.#driver.step({ kind: 'propose', request, command }),
      read: (request) => this.#driver.step({ kind: 'read', request }),
      role: () => {
        const { role, leader } = raft.status;
        if (role === 'leader') return 'leader';
        return leader === null ? 'alone' : 'led';
      },
    });
    this.cluster = new ClusterRequests({
      nowMs,
      status: () => raft.status,
      change: (request, target, onTopOf) => this.#driver.step({ kind: 'change', request, target, onTopOf }),
      transfer: (to) => this.#driver.step({ kind: 'transfer', to }),
      transferResponseMs: composition.transferResponseMs,
    });
    this.#driver = composition.createDriver({
      raft,
      registers,
      log: storage.log,
      requests: this.#requests,
      transport: options.transport,
      nowMs,
      nextTurn: options.nextTurn,
      snapshotEntries: settings.snapshotEntries,
      onChange: (change) => this.cluster.changed(change),
      onSnapshotFailure: (error) => onError('failed to save a snapshot', error),
      onFailure: options.onFailure,
    });
    this.respond = createRoutes({
      token: settings.token,
      names,
      requests: this.#requests,
      cluster: this.cluster,
      status: () => this.status,
      membership: () => membershipOf(raft),
      askForSnapshot: () => this.askForSnapshot(),
      onError: (error) => onError('failed to handle a request', error),
    });
  }

  /** The node's status. Still available after a fatal error. */
  get status(): NodeStatus {
    return nodeStatus(this.#raft, this.#registers, this.#omittedFeatures);
  }

  /** Restores the state machine from the persisted state. Call this before any other method. */
  begin(): void {
    this.#driver.begin();
  }

  /** Advances time by one tick. Returns whether the tick completed a request, for example by a timeout. */
  tick(missed: number): boolean {
    this.#driver.step({ kind: 'tick', missed });
    const completed = this.#requests.beat();
    return this.cluster.beat() || completed;
  }

  receive(from: NodeId, messages: readonly Message[]): void {
    for (const message of messages) this.#driver.step({ kind: 'message', from, message });
  }

  peerRestarted(peer: NodeId): void {
    this.#driver.step({ kind: 'peer-restarted', peer });
  }

  storageIsFull(full: boolean): void {
    this.#driver.step({ kind: 'storage', full });
  }

  /** Schedules a snapshot, regardless of the log's length. */
  askForSnapshot(): void {
    this.#driver.askForSnapshot();
  }

  /** If this node is the leader, transfers leadership to the most up-to-date voter. */
  handOver(): void {
    this.#driver.step({ kind: 'transfer', to: null });
  }

  /** Completes all pending requests, each as either refused or "outcome unknown". */
  completeAllRequests(): void {
    this.#requests.close();
    this.cluster.close();
  }

  stop(): void {
    this.#driver.stop();
  }
}

/**
 * Lease duration as a fraction of the minimum election timeout. The remainder is the margin for clock drift.
 */
const leaseShare = 0.8;

function leaseMsFor(electionMsMin: number, tickMs: number): number {
  // Subtract one tick: voters measure the election timeout in whole ticks, and their first tick can come
  // right after the heartbeat arrives.
  return Math.max(0, Math.floor(electionMsMin / tickMs) - 1) * tickMs * leaseShare;
}
