/** How a kind of node is installed in a simulated cluster. */
import type { Random } from '@raft-lab/workloads';
import type { Clock, Cluster, ClusterOptions, NodeExit } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import type { ExceededLimit, Print } from '../../formats/recording/program-run.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';
import type { Place } from '../clocked/clocked-cluster.ts';
import type { SimContext } from '../world/sim-context.ts';
import type { ProcessState } from '../world/world-event.ts';
import type { Usage } from './limits.ts';
import type { NodeHost, NodeProcess } from './node-process.ts';
import type { Observations } from './observations.ts';

export const clusterToken = 'simulated';

export type NodeSettings = Pick<
  ClusterOptions,
  'nodes' | 'voters' | 'heartbeatMs' | 'electionMs' | 'snapshotEntries'
>;

/** What the nodes of a cluster share. With separate clocks, each node has a copy with its own `time`. */
export interface ClusterContext extends SimContext, NodeSettings {
  /** Whether to record stacks. That takes several times longer, and does not change the run. */
  readonly recordsStacks: boolean;
  readonly usage: Usage;
  readonly observed: Observations;
  /** Reports that a node has exited by itself. */
  readonly exited: (exit: NodeExit) => void;
  /** Stops all nodes. */
  readonly exceeded: (limit: ExceededLimit) => void;
}

/**
 * How nodes reach each other. Both are needed, because a node may rely on what its own network promises.
 * - `connections` is TCP with reconnection. A sender notices at once that a peer is down, and when it is back. Links can
 *   clog, a message can arrive twice, and a call has no timeout.
 * - `calls` is MIT's network. Nothing is duplicated, and a sender learns of a loss only when its call fails after a while.
 */
export type Transport = 'connections' | 'calls';

/** What a program sees of the node on which it is installed. */
export interface NodeHandle {
  readonly id: NodeId;
  readonly context: ClusterContext;
  readonly state: ProcessState;
  /** With separate clocks: whether the goroutine that has reached this place stops until the scenario resumes it. */
  readonly holds: ((place: Place) => boolean) | undefined;
  start(): void;
  end(): void;
}

/** The program that all nodes of one cluster run. The cluster offers the optional methods of `Cluster` that it has. */
export interface SimProgram extends Pick<Cluster, 'timingSkipped' | 'damage' | 'orderInputs'> {
  readonly transport: Transport;
  /** Whether the nodes send the RPCs of `docs/reference/rpc.md`. Fake peers and `message` faults need that. */
  readonly usesRpc: boolean;
  /** Set if a process takes its own time to start, and reports a failed start as an exit. */
  readonly startsItself?: boolean;
  /** The nodes that no plan or scenario names. */
  readonly extraNodes?: readonly NodeId[];
  /** Set if the observations have every command that a node applies, so that reading would show nothing more. */
  readonly reportsCommands?: boolean;
  readonly hasGoroutines?: boolean;
  /** Set if the nodes are a key-value service. The extra node `clerks` then runs its clerks. */
  readonly api?: ServiceApi | undefined;
  install(node: NodeHandle): Machine;
  /** Called once all nodes are installed. */
  begin?(): void;
  /** Called when the test runner heals all links, so that the rest of the run tests recovery. */
  stopFaults?(): void;
  /** See `Cluster.atRest`. */
  atRest?(clock: Clock): Promise<void>;
}

export type CreateProgram<Program extends SimProgram = SimProgram> = (context: ClusterContext) => Program;

export interface MachineDisk {
  readonly bytes: number;
  /** Whether the disk rejects writes. A node may then exit. */
  readonly isFailing: boolean;
  stall(nowNs: number): void;
  resume(): void;
  fail(how: DiskFailure): void;
  /** Called at each start of the node. */
  repair(): void;
  /** Called at each end of the node. */
  crash(isPowerCut: boolean): void;
  wipe(): void;
}

/** What a node keeps across its incarnations. */
export interface Machine {
  readonly disk: MachineDisk;
  /** All that the node has printed, and the end of it. `prints` has the lines of a student's own code. */
  readonly output: { readonly log: string; readonly tail: string; readonly prints?: readonly Print[] };
  /** @param incarnation 1 for the node's first start */
  spawn(host: NodeHost, incarnation: number): NodeProcess;
  /**
   * Decides whether a kill waits for a moment at which it interrupts the node, such as a write. If so, calls `kill` at
   * that moment, and returns true.
   */
  aimKill?(random: Random, kill: () => void): boolean;
}
