/**
 * A nemesis carries out one kind of fault. It resolves its target when the step's time has come, puts the fault in
 * force, and takes it back. It knows the cluster's ports and nothing behind them.
 */
import type { Random } from '@raft-lab/workloads';
import type { Membership, Status, NodeId } from '../../formats/history/history.ts';
import type { LinkRule, Links } from '../../cluster/network/links.ts';
import type { DiskFailure, Fault } from '../../formats/plan/plan.ts';
import type { Edit } from './edit.ts';

/** The state of the cluster at the moment a step begins. */
export interface View {
  /** Every node the lab has started, in the plan's order, whether it runs or not. */
  readonly nodes: readonly NodeId[];
  /** The nodes that run and are not paused. */
  readonly running: readonly NodeId[];
  /** The leader of the highest term that a running node reports, if any. */
  readonly leader: NodeId | null;
  /** Each configuration that may be in force; more than one while a change is under way. */
  readonly possible: readonly Membership[];
  /** The nodes with a vote in a configuration that may be in force. */
  readonly voters: readonly NodeId[];
  /**
   * Nodes outside the first configuration and every one that may be in force. Those never started come first.
   */
  readonly spares: readonly NodeId[];
  /** Members that another step has added, and will remove again. */
  readonly guests: readonly NodeId[];
  /** The nodes of a step that began, by its id; undefined if it did not begin. */
  struckBy(step: string): readonly NodeId[] | undefined;
  /** The last status of a running node. */
  status(node: NodeId): Status | undefined;
}

/** Starting, killing and pausing nodes, with the history kept; the runner implements it. */
export interface NodeControl {
  kill(node: NodeId): Promise<void>;
  cutPower(node: NodeId): Promise<void>;
  /** Until `resumeDisk`, or until the node ends. */
  stallDisk(node: NodeId): Promise<void>;
  resumeDisk(node: NodeId): Promise<void>;
  /** Until the node is started again; meanwhile it may end. */
  failDisk(node: NodeId, how: DiskFailure): Promise<void>;
  start(node: NodeId): Promise<void>;
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
}

/** The outcome of a request to the leader: done, or given up for a reason. */
export type RequestOutcome =
  { readonly kind: 'done' } | { readonly kind: 'given-up'; readonly reason: string };

/** The lab as the operator of the cluster, with every request on record; the runner implements it. */
export interface ClusterOperator {
  /**
   * Asks for a configuration until it is in force, or until a limit. One change after another.
   * @param choose the change, given the leader. It may choose anew as long as `isFree`: all earlier choices
   * were refused.
   */
  change(step: string, choose: (leader: NodeId, isFree: boolean) => Edit): Promise<RequestOutcome>;
  takeSnapshot(step: string, node: NodeId): Promise<void>;
  transferLeadership(step: string, to: NodeId): Promise<RequestOutcome>;
}

/** The clients of the cluster; the runner implements it. */
export interface Users {
  /**
   * Clients beside those of the workload come for one request each.
   * @param name the beginning of the values that they write
   */
  ask(node: NodeId, f: 'read' | 'write', count: number, name: string): void;
  /** The clients of the workload go elsewhere from now on, or wait; until `welcome`. */
  avoid(node: NodeId): void;
  welcome(node: NodeId): void;
}

export interface Context {
  readonly links: Links;
  readonly control: NodeControl;
  readonly operator: ClusterOperator;
  readonly clients: Users;
  readonly view: () => View;
  /** After about how many entries nodes compact. */
  readonly snapshotEntries: number;
  readonly random: Random;
  /** Resolves after this time, or earlier if the run is to end. */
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

/** The nodes and rules of a fault. */
export type Resolution =
  | { readonly kind: 'resolved'; readonly nodes: readonly NodeId[]; readonly rules: readonly LinkRule[] }
  | Skip;

export interface AimedFault<F extends Fault = Fault> {
  readonly step: string;
  readonly fault: F;
  readonly nodes: readonly NodeId[];
  readonly rules: readonly LinkRule[];
}

/**
 * The outcome of a fault that the cluster has to grant: its nodes in the end, and why it is not in force, if
 * it is not.
 */
export interface Onset {
  readonly nodes: readonly NodeId[];
  readonly givenUp?: string;
}

export interface Nemesis<F extends Fault = Fault> {
  resolve(fault: F, view: View, random: Random): Resolution;
  begin(resolved: AimedFault<F>, context: Context): Promise<Onset | undefined>;
  /** Whether the fault has had its effect, and can end before its time is up. */
  isDone?(resolved: AimedFault<F>, context: Context): boolean;
  end(resolved: AimedFault<F>, context: Context): Promise<void>;
}
