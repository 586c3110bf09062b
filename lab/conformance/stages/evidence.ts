/** What each kind of test observes, for callers that show more than the verdict. */
import type { CheckFinding } from '../api/finding.ts';
import type { SuiteOutcome } from '../report/suite-failure.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { Feature } from '../../formats/plan/features.ts';
import type { NodeOutput } from '../../results/report/node-output.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { LabError } from '../../support/lab-error.ts';

export interface ApiEvidence {
  /** Only the exits if the machine was overloaded in every attempt. */
  readonly findings: readonly CheckFinding[];
  /** The features that all nodes list in their status. */
  readonly features: readonly Feature[];
  /** What the nodes printed. */
  readonly output: NodeOutput;
}

/** Why fake peers cannot talk to a node. A command that runs only test cases throws `error`; `verify` goes on. */
export interface NoFakePeers extends Skip {
  readonly error: LabError;
}

export interface CaseRun {
  /** Incomplete if the run was aborted, stopped at a failure, or has an obstacle. */
  readonly results: readonly TestResult[];
  /** The names of the test cases that virtual time decided. */
  readonly simulated: ReadonlySet<string>;
  readonly obstacle?: NodeNotTestable | NoFakePeers | undefined;
  readonly ms: number;
}

export interface ConformanceEvidence extends SuiteOutcome {
  readonly run: CaseRun;
}
