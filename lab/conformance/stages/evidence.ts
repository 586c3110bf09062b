/** What a run of test cases observes, for callers that show more than the verdict. */
import type { NodeNotTestable } from '../fixture/node-not-testable.ts';
import type { CaseResult } from '../fixture/case-result.ts';
import type { NoFakePeers } from '../../stages/testbed/testbed.ts';

export interface CaseRun {
  /** Incomplete if the run was aborted, stopped at a failure, or has an obstacle. */
  readonly results: readonly CaseResult[];
  /** The names of the test cases that virtual time decided. */
  readonly simulated: ReadonlySet<string>;
  readonly obstacle?: NodeNotTestable | NoFakePeers | undefined;
  readonly ms: number;
}

export interface ConformanceEvidence {
  /** The results of the stage's own test cases, with those that a node which cannot be tested has left. */
  readonly results: readonly CaseResult[];
  readonly run: CaseRun;
}
