/** All that a simulated node needs of its cluster. */
import type { Rules } from '@raft-lab/node/core/rules.ts';
import type { NodeOptions } from '@raft-lab/node/runtime/node.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Leader, ReportViolation } from '../../check/invariants/full-view/cluster-checker.ts';
import type { SimInvariants } from '../invariants/sim-invariants.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { PeerNetwork } from './peer-network.ts';
import type { Surroundings } from './surroundings.ts';

export interface World extends Surroundings {
  readonly invariants: SimInvariants;
  readonly network: PeerNetwork;
  /** Every node that may ever take part. */
  readonly nodes: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly settings: Omit<NodeOptions['settings'], 'id'>;
  readonly tickMs: number;
  /** How long new voters may take to catch up. */
  readonly catchUpTicks: number;
  readonly mutant: Mutant | undefined;
  /** Whether the laws look at every step. */
  readonly checksInvariants: boolean;
  /** Whether the nodes print their traces. */
  readonly isTraced: boolean;
  /** The names of all registers that were ever written. */
  readonly keys: Set<string>;
  /** The rules of every node, looked up whenever one is asked. */
  readonly rules: Rules;
  /** The nodes that lead now, as far as they know, with their logs. */
  readonly leaders: () => Iterable<Leader>;
  /** Whether a change of the configuration is under way anywhere. */
  readonly isChanging: () => boolean;
  /** Takes each broken law; throws if that ends the node. */
  readonly report: ReportViolation;
  /** A node cannot go on: a law is broken, or its core gave up. */
  readonly failed: (node: NodeId, error: unknown) => void;
}
