import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { UnfinishedNode } from '../fixture/node-profiles.ts';
import type { CaseResult } from '../fixture/case-result.ts';

/** What the test cases need of a simulator. */
export interface CaseSimulator {
  /** Set if the node has no server or files of its own, so that a real cluster would test no more of its code. */
  readonly replacesCluster?: true;
  openCases(options: SimulatedCaseOptions): RunSimulatedCase;
}

/**
 * A result depends only on the node and the test case, so a test case gives the same transcript alone as in a suite.
 * Resolves with undefined if it is interrupted.
 * @throws NodeNotTestable if the node does not start or respond
 */
export type RunSimulatedCase = (testCase: TestCase) => Promise<CaseResult | undefined>;

export interface SimulatedCaseOptions {
  readonly signal: AbortSignal;
  readonly expected?: ExpectedFailures | undefined;
  readonly unfinished?: UnfinishedNode | undefined;
}
