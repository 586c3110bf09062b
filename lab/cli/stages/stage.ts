/** The types of the staged runner, which `raft-lab verify` and `raft-lab drill` share. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import type { ExitCode } from '../../check/verdict.ts';
import type { NodeChoice } from '../../cluster/choose-cluster.ts';
import type { ChosenNode } from '../../course/choose-node.ts';
import type { NodeUnderTest } from '../../grade/work/node-under-test.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import type { BuiltCourse } from '../../sim/course/build-for-simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';

/** What all stages of one command share. */
export interface StageContext {
  readonly choice: NodeChoice;
  readonly env: NodeUnderTest['env'];
  readonly record: NodeRecord;
  /** Returns the node for real clusters. A student's raft.go is built when a stage first needs it. */
  node(): Promise<NodeUnderTest & ChosenNode>;
  /** The node as the simulator runs it, or the reason why it cannot be simulated. */
  readonly simulated: BuiltCourse | Skip;
  /** The folder for runs, reports and reproducers. */
  readonly out: string;
  /** The command that runs all stages on this node. */
  readonly command: string;
  /** Whether the node may be a student's unfinished work. */
  readonly isCoursework: boolean;
  readonly isThorough: boolean;
  readonly expected: ExpectedFailures | undefined;
  readonly signal: AbortSignal;
}

export type ShowProgress = (text: string) => void;

export interface Stage {
  readonly name: string;
  /** The result is ignored if the context's signal was aborted meanwhile. */
  run(showProgress: ShowProgress): Promise<StageResult>;
}

export type StageOutcome = 'passed' | 'failed' | 'skipped' | 'inconclusive';

export interface NotTested extends Skip {
  /** The name of a stage, a check, a test case or a rubric item. */
  readonly what: string;
}

export interface StageResult {
  readonly outcome: StageOutcome;
  /** What this stage contributes to the exit code of the command. */
  readonly exitCode: ExitCode;
  /** The text of the stage's line. */
  readonly summary: string;
  readonly notTested: readonly NotTested[];
  /** The number of failures that the user's file of expected failures lists. They do not fail the stage. */
  readonly expectedFailures?: number | undefined;
  /** Remarks on a stage that passed, such as a warning about low throughput. */
  readonly notes?: readonly string[] | undefined;
  /** The name of the check, test case or property that failed. */
  readonly failed?: string | undefined;
  /** Explains a failed or inconclusive stage. */
  readonly screen?: FailureScreen | undefined;
  /** The seed of the failed run, if the failure has no reproducer file. */
  readonly seed?: number;
  /** For a part of a rubric, the outcome of each item that was tried. */
  readonly items?: Readonly<Record<string, StageOutcome>>;
  /** Set if the later stages must not run, although this stage has not failed. */
  readonly blocks?: boolean;
}

export const notSimulated: Skip = {
  reason: "the simulator runs only a raft.go of MIT's course or TinyKV",
  remedy: 'The stage cluster injects the same faults in real time.',
};

export function skippedStage(what: string, skip: Skip): StageResult {
  return { outcome: 'skipped', exitCode: 0, summary: skip.reason, notTested: [{ what, ...skip }] };
}

export function inconclusiveStage(screen: FailureScreen, exitCode: ExitCode = 3): StageResult {
  return { outcome: 'inconclusive', exitCode, summary: screen.headline, notTested: [], screen };
}

/** Formats a count and its noun: "1 seed", "2 seeds". */
export function countOf(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;
}
