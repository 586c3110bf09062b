/**
 * A nemesis implements one kind of fault: it chooses the target nodes when a plan step is due, injects the
 * fault, and heals it. A nemesis uses only the interfaces in this file, so it works with any kind of cluster.
 */
import type { Random } from '@raft-lab/workloads';
import type { MemberLimits } from '../../cluster/cluster.ts';
import type { Membership, NodeId, Status } from '../../formats/history/history.ts';
import type { CorruptFault, DiskFailure, Fault, ProtocolEvent } from '../../formats/plan/plan.ts';
import type { LinkRule, Links } from '../../network/links.ts';
import type { MembershipEdit } from './edit.ts';

/** The state of the cluster, from which a nemesis chooses its target nodes. */
export interface NemesisView {
  /** Every node that the lab has started, in plan order, including those that are down now. */
  readonly nodes: readonly NodeId[];
  /** The nodes that are running and not paused. */
  readonly running: readonly NodeId[];
  /** The running node that claims leadership in the highest term, if any. */
  readonly leader: NodeId | null;
  /**
   * The configurations that could currently be in effect. There are several while a membership change is in
   * progress.
   */
  readonly possible: readonly Membership[];
  /** The nodes that are voters in at least one of the `possible` configurations. */
  readonly voters: readonly NodeId[];
  /**
   * The nodes that are available to join the cluster: they were not initial voters, and are not members now.
   * Nodes that have never been started come first.
   */
  readonly spares: readonly NodeId[];
  /** Spare nodes that a plan step has added to the cluster temporarily. */
  readonly temporaryMembers: readonly NodeId[];
  readonly memberLimits?: MemberLimits | undefined;
  /** Whether an adapter can request a snapshot, even if the status does not report it. */
  readonly takesSnapshots?: boolean | undefined;
  /** For a triggered step, the nodes that `event:node` and `event:peer` refer to. */
  readonly event?: Pick<ProtocolEvent, 'node' | 'peer'> | undefined;
  /** Returns the target nodes of a plan step, or undefined if the step has not started. */
  targetsOfStep(step: string): readonly NodeId[] | undefined;
  /** Returns the latest status of a running node. */
  status(node: NodeId): Status | undefined;
}

/** Starts, kills and pauses nodes. Starts and kills are recorded in the history. */
export interface NodeControl {
  kill(node: NodeId): Promise<void>;
  stop(node: NodeId): Promise<void>;
  cutPower(node: NodeId): Promise<void>;
  /** Stalls the disk until `resumeDisk` is called or the node exits. */
  stallDisk(node: NodeId): Promise<void>;
  resumeDisk(node: NodeId): Promise<void>;
  /**
   * Makes the node's disk reject writes until the node restarts. If the node exits during that time, the exit
   * does not count as a crash.
   */
  failDisk(node: NodeId, how: DiskFailure): Promise<void>;
  start(node: NodeId, lacksMajority?: () => boolean): Promise<void>;
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
  /** See `Cluster.keepRemoved`. */
  keepRemoved(node: NodeId, isKept: boolean): Promise<void>;
}

/** The outcome of an administrative request, including its retries. */
export type RequestOutcome =
  | { readonly kind: 'done' }
  | { readonly kind: 'given-up'; readonly reason: string };

/** Sends administrative requests to the cluster, and records them in the history. */
export interface ClusterOperator {
  /**
   * Retries a membership change until it is accepted or times out. Only one change runs at a time.
   * @param choose is called before an attempt, and returns the change to request. It receives the current
   * leader and `isFree`, which is true if all earlier attempts were definitely rejected. If `isFree` is
   * false, `choose` must return the same change as before.
   * @param owed a change that is made up for after the schedule, even if no leader responds now
   */
  change(
    step: string,
    choose: (leader: NodeId, isFree: boolean) => MembershipEdit,
    owed?: MembershipEdit,
  ): Promise<RequestOutcome>;
  /** Requests a change in its turn, and abandons it if that fails. */
  changeOnce(step: string, edit: MembershipEdit): Promise<RequestOutcome>;
  takeSnapshot(step: string, node: NodeId): Promise<void>;
  /** Calls the adapter's `maintain` once. */
  maintain(step: string, node: NodeId): Promise<{ readonly tookMs: number } | { readonly error: string }>;
  /** @param once whether any response ends the request */
  transferLeadership(step: string, to: NodeId, once?: boolean): Promise<RequestOutcome>;
}

/** Lets a nemesis add client load or direct it away from a node. */
export interface ClientControl {
  /**
   * Starts `count` extra clients that each send one request to `node`.
   * @param name the prefix of the values that these clients write
   */
  sendBurst(node: NodeId, f: 'read' | 'write', count: number, name: string): void;
  /** Sends one write to `node`, and resolves when it has completed or timed out. */
  write(node: NodeId, value: string): Promise<void>;
  /** Sends `count` writes, which the history omits, to `nodes` as fast as they accept them. */
  fillLog(nodes: readonly NodeId[], count: number, mayGoOn: () => boolean): Promise<void>;
  /** Stops the workload from sending requests to `node`, until `stopAvoiding` is called. */
  avoid(node: NodeId): void;
  stopAvoiding(node: NodeId): void;
}

export interface Context {
  readonly links: Links;
  readonly control: NodeControl;
  readonly operator: ClusterOperator;
  readonly clients: ClientControl;
  readonly view: () => NemesisView;
  /** Whether the faults keep a node from a majority, for which a store may wait before it is ready. */
  readonly lacksMajority?: (node: NodeId) => boolean;
  /** Kills the targets, and damages their files once that is safe. Returns the reason if it did not. */
  readonly damage: (resolved: ResolvedFault<CorruptFault>) => Promise<string | undefined>;
  /** The approximate number of entries after which nodes compact their logs. */
  readonly snapshotEntries: number;
  /** Whether the step must act at once, because the next steps wait for its effect. */
  readonly isTriggered?: boolean;
  readonly random: Random;
  /** Resolves after `ms`, or earlier if the run is stopping. */
  readonly sleep: (ms: number) => Promise<void>;
  /** Awaits the start of a node, and lets the other steps of the plan wait for it. */
  readonly delaySchedule: <T>(work: Promise<T>) => Promise<T>;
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
export interface FaultSkip {
  readonly kind: 'skipped';
  readonly code?: SkipCode;
  readonly reason: string;
  /** Set if the reason is permanent, so that the plan step is skipped without waiting for a target. */
  readonly isFinal?: true;
}

export const skipped = (code: SkipCode, reason: string): FaultSkip => ({ kind: 'skipped', code, reason });

export const noLeader = skipped('no-leader', 'there is no leader');
export const noSpare = skipped('no-spare', 'there is no spare node outside the configuration');
export const noOtherSide = skipped('no-other-side', 'no node is left on the other side');

/** The nodes and link rules that a fault will affect, or the reason why the fault is skipped. */
export type Resolution =
  | {
      readonly kind: 'resolved';
      readonly nodes: readonly NodeId[];
      readonly rules: readonly LinkRule[];
      /** Set if these are not the nodes that the target asked for. */
      readonly remark?: string;
    }
  | FaultSkip;

export interface ResolvedFault<F extends Fault = Fault> {
  readonly step: string;
  readonly fault: F;
  readonly trigger?: ProtocolEvent | undefined;
  readonly nodes: readonly NodeId[];
  readonly rules: readonly LinkRule[];
}

/**
 * The result of injecting a fault that the cluster can refuse, such as a membership change. `nodes` are the
 * nodes that were actually targeted. If the fault never became active, `givenUp` is the reason.
 */
export interface Onset {
  readonly nodes: readonly NodeId[];
  readonly givenUp?: string;
}

export interface Nemesis<F extends Fault = Fault> {
  resolve(fault: F, view: NemesisView, random: Random): Resolution;
  begin(resolved: ResolvedFault<F>, context: Context): Promise<Onset | undefined>;
  /** Returns whether the fault has had its intended effect, so that it can be healed early. */
  isDone?(resolved: ResolvedFault<F>, context: Context): boolean;
  end(resolved: ResolvedFault<F>, context: Context): Promise<void>;
}
