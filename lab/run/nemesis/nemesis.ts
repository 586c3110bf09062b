/**
 * A nemesis implements one fault kind: it resolves the target when the step is due, injects the fault, and
 * heals it. It uses only the interfaces below, and so works with any cluster.
 */
import type { Random } from '@raft-lab/workloads';
import type { Membership, Status, NodeId } from '../../formats/history/history.ts';
import type { LinkRule, Links } from '../../cluster/network/links.ts';
import type { DiskFailure, Fault } from '../../formats/plan/plan.ts';
import type { Edit } from './edit.ts';

/** The state of the cluster when a step starts. */
export interface View {
  /** Every node that the lab has started, in plan order, including those that are down now. */
  readonly nodes: readonly NodeId[];
  /** The nodes that are running and not paused. */
  readonly running: readonly NodeId[];
  /** The running node that claims leadership in the highest term, if any. */
  readonly leader: NodeId | null;
  /** The configurations that may be active. There are several while a change is in progress. */
  readonly possible: readonly Membership[];
  /** The nodes that vote in at least one possible configuration. */
  readonly voters: readonly NodeId[];
  /**
   * Nodes that are in neither the initial configuration nor any possible one. Never-started nodes come first.
   */
  readonly spares: readonly NodeId[];
  /** Members that another step has added temporarily. */
  readonly temporaryMembers: readonly NodeId[];
  /** Returns the target nodes of a step, or undefined if the step has not started. */
  targetsOfStep(step: string): readonly NodeId[] | undefined;
  /** Returns the latest status of a running node. */
  status(node: NodeId): Status | undefined;
}

/** Starts, kills and pauses nodes, and records that in the history. */
export interface NodeControl {
  kill(node: NodeId): Promise<void>;
  cutPower(node: NodeId): Promise<void>;
  /** Stalls the disk until `resumeDisk` is called or the node exits. */
  stallDisk(node: NodeId): Promise<void>;
  resumeDisk(node: NodeId): Promise<void>;
  /** Makes the disk reject writes until the node restarts. The node is allowed to exit meanwhile. */
  failDisk(node: NodeId, how: DiskFailure): Promise<void>;
  start(node: NodeId): Promise<void>;
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
}

/** The outcome of an administrative request, including its retries. */
export type RequestOutcome =
  { readonly kind: 'done' } | { readonly kind: 'given-up'; readonly reason: string };

/** Sends administrative requests to the cluster, and records them in the history. */
export interface ClusterOperator {
  /**
   * Requests a membership change until it is accepted or times out. Changes run one at a time.
   * @param choose returns the change, given the current leader. It may return a different change than before
   * only while `isFree` is true, which means that all earlier requests were definitely rejected.
   */
  change(step: string, choose: (leader: NodeId, isFree: boolean) => Edit): Promise<RequestOutcome>;
  takeSnapshot(step: string, node: NodeId): Promise<void>;
  transferLeadership(step: string, to: NodeId): Promise<RequestOutcome>;
}

/** Lets a nemesis add client load or direct it away from a node. */
export interface ClientControl {
  /**
   * Starts `count` extra clients that each send one request to `node`.
   * @param name the prefix of the values that they write
   */
  sendBurst(node: NodeId, f: 'read' | 'write', count: number, name: string): void;
  /** Stops the workload from sending requests to `node`, until `stopAvoiding` is called. */
  avoid(node: NodeId): void;
  stopAvoiding(node: NodeId): void;
}

export interface Context {
  readonly links: Links;
  readonly control: NodeControl;
  readonly operator: ClusterOperator;
  readonly clients: ClientControl;
  readonly view: () => View;
  /** The approximate number of entries after which nodes compact their logs. */
  readonly snapshotEntries: number;
  readonly random: Random;
  /** Resolves after `ms`, or earlier if the run is stopping. */
  readonly sleep: (ms: number) => Promise<void>;
}

export type SkipCode =
  | 'no-leader'
  | 'no-spare'
  | 'no-voter-left'
  | 'no-other-side'
  | 'no-earlier-targets'
  | 'no-status'
  | 'not-running'
  | 'missing-feature'
  | 'skipped-in-recording';

/** Why a fault cannot be injected now. */
export interface Skip {
  readonly kind: 'skipped';
  readonly code?: SkipCode;
  readonly reason: string;
  /** Waiting will not help. */
  readonly isFinal?: true;
}

export const skipped = (code: SkipCode, reason: string): Skip => ({ kind: 'skipped', code, reason });

export const noLeader = skipped('no-leader', 'there is no leader');
export const noSpare = skipped('no-spare', 'there is no spare node outside the configuration');
export const noOtherSide = skipped('no-other-side', 'no node is left on the other side');

/** The nodes and link rules that a fault's target resolved to, or why the fault is skipped. */
export type Resolution =
  | { readonly kind: 'resolved'; readonly nodes: readonly NodeId[]; readonly rules: readonly LinkRule[] }
  | Skip;

export interface ResolvedFault<F extends Fault = Fault> {
  readonly step: string;
  readonly fault: F;
  readonly nodes: readonly NodeId[];
  readonly rules: readonly LinkRule[];
}

/**
 * The result of injecting a fault that depends on the cluster's cooperation: the final target nodes and, if
 * the fault did not become active, the reason.
 */
export interface Onset {
  readonly nodes: readonly NodeId[];
  readonly givenUp?: string;
}

export interface Nemesis<F extends Fault = Fault> {
  resolve(fault: F, view: View, random: Random): Resolution;
  begin(resolved: ResolvedFault<F>, context: Context): Promise<Onset | undefined>;
  /** Returns whether the fault has had its effect, so that the step can end early. */
  isDone?(resolved: ResolvedFault<F>, context: Context): boolean;
  end(resolved: ResolvedFault<F>, context: Context): Promise<void>;
}
