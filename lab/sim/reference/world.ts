/** The services and settings that a simulated node gets from its cluster. */
import type { Rules } from '@raft-lab/node/core/rules.ts';
import type { NodeOptions } from '@raft-lab/node/runtime/node.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Leader, ReportViolation } from '../../check/invariants/full-view/cluster-checker.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { SimInvariants } from './invariants/sim-invariants.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { ClusterContext } from '../cluster/sim-program.ts';

/** A mutant, or a combination of variants (`lab/sim/reference/changed-node.ts`). */
export interface ChangedNode extends Mutant {
  /** Rules that describe the reference node's own design, and that are not checked against this node's state. */
  readonly waivedRules?: readonly RaftRuleName[];
}

export interface World extends ClusterContext {
  readonly invariants: SimInvariants;
  /**
   * The names of all nodes that can ever join the cluster, including each name that the spare machine can
   * take.
   */
  readonly nodes: readonly NodeId[];
  readonly settings: Omit<NodeOptions['settings'], 'id'>;
  readonly tickMs: number;
  /** Time that new voters get to catch up before a membership change is abandoned. */
  readonly catchUpTicks: number;
  /** How many entries a node keeps behind its snapshot, unless a variant decides. By default, `snapshotEntries`. */
  readonly keptEntries: number | undefined;
  readonly mutant: ChangedNode | undefined;
  readonly usesRpc: boolean;
  /** Whether the cluster's limits apply to the nodes' requests. */
  readonly countsWork: boolean;
  /** Whether the invariants are checked after every step. */
  readonly checksInvariants: boolean;
  /** Whether the nodes print their traces. */
  readonly isTraced: boolean;
  /** The keys of all registers that have been written. */
  readonly keys: Set<string>;
  /**
   * The Raft rules (decision functions, such as `mayVote`) that all nodes share. Nodes look them up on each
   * use, so a rule can be replaced during a run.
   */
  readonly rules: Rules;
  /** Returns the running nodes that currently consider themselves leader, with their logs. */
  readonly leaders: () => Iterable<Leader>;
  /** Returns whether any node has a membership change in progress. */
  readonly isChanging: () => boolean;
  /** Reports an invariant violation. Throws, and so crashes the node, unless `keepGoing` is set. */
  readonly report: ReportViolation;
  /** Called when a node crashes because of an invariant violation or an internal error. */
  readonly failed: (node: NodeId, error: unknown) => void;
}

/**
 * The number of clock ticks per heartbeat interval. Each tick costs CPU time, so the number is small. With
 * even fewer ticks, the nodes would too often pick the same election timeout.
 */
const ticksPerHeartbeat = 2;
/**
 * Time that new voters get to catch up before a membership change is abandoned. It is shorter than for real
 * nodes, because simulated runs are short.
 */
export const catchUpMs = 5_000;

export function settingsOf(
  { heartbeatMs, electionMs, snapshotEntries }: Omit<World['settings'], 'token' | 'leaseReads'>,
  token: string,
): Pick<World, 'settings' | 'tickMs' | 'catchUpTicks'> {
  const tickMs = heartbeatMs / ticksPerHeartbeat;
  return {
    settings: { token, heartbeatMs, electionMs, snapshotEntries, leaseReads: false },
    tickMs,
    catchUpTicks: Math.round(catchUpMs / tickMs),
  };
}
