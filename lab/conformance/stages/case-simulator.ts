import type { TestCase } from '../harness/test-case.ts';
import type { UnfinishedNode } from '../runner/node-profiles.ts';
import type { SuiteOptions } from '../runner/run-suite.ts';
import type { TestResult } from '../runner/test-result.ts';

/** What the test cases need of a simulator. */
export interface CaseSimulator {
  /** Set if the node has no server or files of its own, so that a real cluster would test no more of its code. */
  readonly replacesCluster?: true;
  /**
   * A result depends only on the node and the test case, so a test case gives the same transcript alone as in a suite.
   * @throws NodeNotTestable if the node does not start or respond
   */
  testCases(cases: readonly TestCase[], options: SimulatedCaseOptions): AsyncIterable<TestResult>;
}

export interface SimulatedCaseOptions extends Pick<SuiteOptions, 'expected'> {
  readonly signal: AbortSignal;
  readonly unfinished?: UnfinishedNode | undefined;
}
