/**
 * A kind of node says how a program is built, and whether it can run in virtual time. The core builds commands, images,
 * Compose files and projects itself. It knows all else only through this interface, and `lab/prepare/node-kinds.ts`
 * lists the kinds.
 */
import type { NodeSpec } from '../../cluster/node-spec.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { BuildOptions } from '../../hosts/project/build-runnable.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { VirtualHost } from './host.ts';
import type { TestedNode } from './testbed.ts';

export interface NodeKind<Simulator = unknown> {
  /** Decides without loading the part that implements the kind. */
  readonly matches: (program: NodeSpec['program']) => boolean;
  /** Absent if the core can build the program. */
  readonly build?: (spec: NodeSpec, options: BuildOptions) => Promise<BuiltNode>;
  readonly simulate: Simulate<Simulator>;
}

/** @param built builds the node for real time, at most once. A kind calls it only if its simulator needs that build */
export type Simulate<Simulator> = (
  spec: NodeSpec,
  options: BuildOptions,
  built: () => Promise<BuiltNode>,
) => Promise<((node: TestedNode) => VirtualHost<Simulator>) | NoSimulation>;

export interface NoSimulation extends Skip {
  /** Set if nodes of this kind are usually simulated. A command that needs virtual time throws it. */
  readonly error?: Error;
}
