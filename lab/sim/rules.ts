/** Asks the reference node, or a wrong one, the rules of Raft in virtual time: the whole list takes seconds. */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { CaseReport } from '../conformance/runner/run-case.ts';
import { ask, type SuiteOptions } from '../conformance/runner/run-suite.ts';
import { realConditions } from './world/conditions.ts';
import { SimCluster } from './world/sim-cluster.ts';

interface SimulatedNode {
  readonly seed: number;
  readonly mutant?: Mutant | undefined;
}

export interface SimRulesOptions extends Omit<SuiteOptions, 'open'>, SimulatedNode {}

/** Clusters of which one node runs, in virtual time. */
export function loneSimulatedNode({ seed, mutant }: SimulatedNode): SuiteOptions['open'] {
  return ({ nodes, voters, heartbeatMs, electionMs, snapshotEntries }) => {
    const settings = { nodes, voters: nodes.slice(0, voters), heartbeatMs, electionMs, snapshotEntries };
    const conditions = { ...realConditions, snapshotEntries };
    return Promise.resolve(
      new SimCluster({ ...settings, seed, mutant, conditions, checksInvariants: false }),
    );
  };
}

export async function runCasesInVirtualTime({
  seed,
  mutant,
  ...options
}: SimRulesOptions): Promise<readonly CaseReport[]> {
  const answers: CaseReport[] = [];
  for await (const answer of ask({ ...options, open: loneSimulatedNode({ seed, mutant }) }))
    answers.push(answer);
  return answers;
}
