/**
 * Runs conformance test cases against the reference node or a mutant in virtual time. The whole suite takes
 * seconds.
 */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { allCases } from '../conformance/cases/all-cases.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { runCasesOn, type CaseBatchOptions } from '../conformance/fixture/case-batches.ts';
import type { CaseResult } from '../conformance/fixture/case-result.ts';
import { CaseFixture, type CaseTarget } from '../conformance/fixture/case-fixture.ts';
import type { RunOptions } from '../stages/checks/run-checks.ts';
import { singleNodeOptions } from './cluster/sim-cluster.ts';
import { referenceCluster } from './reference/reference-program.ts';

interface SimulatedNode {
  readonly seed: number;
  readonly mutant?: Mutant | undefined;
  /** Lets a test change each cluster before it is used. */
  readonly wrapCluster?: ((cluster: Cluster) => Cluster) | undefined;
}

interface VirtualSuiteOptions
  extends SimulatedNode, CaseBatchOptions, RunOptions<CaseResult>, Omit<CaseTarget, 'open'> {
  /** All test cases by default. */
  readonly cases?: readonly TestCase[];
}

/**
 * Returns a factory for simulated clusters in which only the node under test runs. The harness fakes its
 * peers.
 */
export function simulatedSingleNode({ seed, mutant, wrapCluster }: SimulatedNode): CaseTarget['open'] {
  return (settings) => {
    const cluster = referenceCluster({
      ...singleNodeOptions(settings, seed),
      mutant,
      usesRpc: true,
      checksInvariants: false,
    });
    return Promise.resolve(wrapCluster?.(cluster) ?? cluster);
  };
}

export async function runCasesInVirtualTime(options: VirtualSuiteOptions): Promise<readonly CaseResult[]> {
  const { cases = allCases, labSyncsWrites, stalls } = options;
  await using fixture = new CaseFixture({ open: simulatedSingleNode(options), labSyncsWrites, stalls });
  return await runCasesOn(fixture, cases, options);
}
