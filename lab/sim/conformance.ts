/**
 * Runs conformance test cases against the reference node or a mutant in virtual time. The whole suite takes
 * seconds.
 */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { allCases } from '../conformance/cases/all-cases.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { runCasesOn, type CaseBatchOptions } from '../conformance/runner/case-batches.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { TestRunner, type TestTarget } from '../conformance/runner/test-runner.ts';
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
  extends SimulatedNode, CaseBatchOptions, RunOptions<TestResult>, Omit<TestTarget, 'open'> {
  /** All test cases by default. */
  readonly cases?: readonly TestCase[];
}

/**
 * Returns a factory for simulated clusters in which only the node under test runs. The harness fakes its
 * peers.
 */
export function simulatedSingleNode({ seed, mutant, wrapCluster }: SimulatedNode): TestTarget['open'] {
  return (settings) => {
    const cluster = referenceCluster({
      ...singleNodeOptions(settings, seed),
      mutant,
      checksInvariants: false,
    });
    return Promise.resolve(wrapCluster?.(cluster) ?? cluster);
  };
}

export async function runCasesInVirtualTime(options: VirtualSuiteOptions): Promise<readonly TestResult[]> {
  const { cases = allCases, labSyncsWrites, stalls } = options;
  await using runner = new TestRunner({ open: simulatedSingleNode(options), labSyncsWrites, stalls });
  return await runCasesOn(runner, cases, options);
}
