/** The result of a stage, and the exit code that follows from it. Every entry point gets its verdict from here. */
import { skippedCheck, type CheckResult, type Outcome, type SkipCause } from '../check/check-result.ts';
import { exitCodeOfChecks, type ExitCode } from '../check/exit-code.ts';
import type { Comparison } from '../check/expected/expected-failures.ts';
import type { RatedFailure } from '../check/rules/group-failures.ts';
import type { RaftRuleName } from '../check/rules/rules.ts';
import type { Survived } from '../check/survived.ts';
import type { Judgement } from '../check/verdict.ts';
import type { NodeLogs } from '../formats/history/free-form-lines.ts';
import type { LocalReads } from '../formats/history/history.ts';
import type { Recording } from '../formats/recording/recording.ts';
import type { SourceLocation } from '../formats/source-location.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import type { Results } from '../results/report/results.ts';
import type { RunInfo } from '../results/report/run-info.ts';
import type { Skip } from '../support/check-outcome.ts';

/** The failures that violate one rule, or show at one source line. */
export interface Finding extends RatedFailure {
  /** The test case or the seed that shows it best. */
  readonly name: string;
  /** Set if a run of only the node's own code shows the harm. Such findings come first. */
  readonly isCounterexample?: true;
  /** Set if the rule in `symptom` is only the likely cause, because no violation of it was seen. */
  readonly isInferred?: true;
  /** The rule that the evidence proves. `symptom` only groups failures. */
  readonly provenRule?: RaftRuleName | undefined;
  /** All test cases that show it. */
  readonly cases?: readonly string[];
  /** A rule that simulated runs will violate because of this finding, without harm. The search goes on past it. */
  readonly harmlessRule?: RaftRuleName | undefined;
  readonly location?: SourceLocation | undefined;
  /** The folder of the finding's run, and the scenario that was saved there. */
  readonly run?: string;
  readonly scenario?: string | undefined;
  /** Explains this finding alone. */
  readonly screen: FailureScreen;
  /** Its place among the findings of its stage, which the order of the checks does not give. By default, the first. */
  readonly rank?: number;
  /** Set in a verdict: the stage that found it, and the findings of other stages with the same rule or line. */
  readonly stage?: string;
  readonly related?: readonly Finding[];
}

/** What a search on real clusters has done. Only the runs that were decided count. */
export interface SearchWork {
  /** The handwritten scenarios that apply, those that ran, and those that were also seen to reach their state. */
  readonly scenarios: { readonly planned: number; readonly ran: number; readonly reached: number };
  /** The random episodes. */
  readonly episodes: number;
  /** The clusters that were started. */
  readonly clusters: number;
  /** The time until the first of them had formed. */
  readonly setupMs: number;
}

export interface CheckedRun {
  /** The verdict with all failures, including the expected ones. */
  readonly whole: Judgement;
  /** The verdict without the expected failures. */
  readonly judgement: Judgement;
  readonly info: RunInfo;
  readonly results: Results;
  /** Set if the run is not stored in a folder. */
  readonly inMemory?: { readonly logs: NodeLogs; readonly digest: string };
}

/** A check with its explanation. `findings.ts` derives the findings and the screen of a stage from these. */
export type StageCheck = CheckResult & {
  /** The failures of Raft that this check shows best. */
  readonly findings?: readonly Finding[] | undefined;
  /** Explains a check without findings, such as one that is inconclusive or has got a malformed response. */
  readonly screen?: FailureScreen | undefined;
  /** The test that has failed, if the check has the name of a file or of a group of tests. */
  readonly failedTest?: string | undefined;
};

/** The checks of a stage, and what only the stage knows. */
export interface StageResult<Evidence = unknown> {
  readonly checks: readonly StageCheck[];
  /** The text of the stage's line. */
  readonly summary: string;
  /** What a pass of the stage shows, as a plain sentence. */
  readonly shows?: string | undefined;
  /** The path of the stage's own page, which a later stage may overwrite. */
  readonly report?: string | undefined;
  /** Set if the stage was one run, or has reported one. */
  readonly run?: CheckedRun | undefined;
  /** What the node's code did, if the failure is neither a test case's nor a run's, whose evidence has that. */
  readonly recording?: Recording | undefined;
  /** What the clusters of a stage that passed went through. `text` is for the reports. */
  readonly survived?: { readonly counts: Survived; readonly text: string } | undefined;
  readonly work?: SearchWork;
  /** Why a pass of the whole command says less than usual, with the remedy. Its screen begins with this. */
  readonly caveat?: string | undefined;
  /** Remarks on a stage that passed, such as a warning about low throughput. */
  readonly notes?: readonly string[] | undefined;
  /** For runs that passed: what none of them tested, and the lines that show how a YAML adapter can add it. */
  readonly untested?:
    | { readonly topics: readonly string[]; readonly additions: readonly string[] }
    | undefined;
  /** The tests that the user's selection has left out. */
  readonly unselected?: readonly string[];
  /** Set if the stage allowed stale reads. */
  readonly localReads?: LocalReads | undefined;
  /** Set if the user gave a file of expected failures. */
  readonly comparison?: Comparison | undefined;
  /** The seed of the run, if the stage was one. */
  readonly seed?: number;
  /** Set if the later stages must not run, although this stage has not failed. */
  readonly blocks?: boolean;
  /** What the stage observed, for commands that show more than the verdict. */
  readonly evidence: Evidence;
}

export type Checks = Pick<StageResult, 'checks'>;

export function countExpected({ checks }: Checks): number {
  return checks.filter((check) => check.outcome === 'failed' && check.isExpected === true).length;
}

export function skippedChecks({ checks }: Checks): CheckResult<'skipped'>[] {
  return checks.filter((check) => check.outcome === 'skipped');
}

export function reportedNotes({ survived, notes = [] }: StageResult): readonly string[] {
  return survived === undefined ? notes : [survived.text, ...notes];
}

/** Returns the run of a stage that says what its cluster has survived. The reports then show what held in it. */
export function passedRun({ run, survived }: StageResult): CheckedRun | undefined {
  return survived && run;
}

export function exitCodeOf({ checks }: Checks): ExitCode {
  return exitCodeOfChecks(checks);
}

export function outcomeOf(result: Checks): Outcome {
  const { checks } = result;
  const exitCode = exitCodeOf(result);
  if (exitCode === 1 || exitCode === 2) return 'failed';
  if (checks.some(({ outcome }) => outcome === 'inconclusive')) return 'inconclusive';
  return checks.every(({ outcome }) => outcome === 'skipped') ? 'skipped' : 'passed';
}

export function isUnmet(result: Checks): boolean {
  return outcomeOf(result) === 'failed' || outcomeOf(result) === 'inconclusive';
}

/** Marks a stage as one that the user asked for, which is no pass if all of it was skipped. */
export function asRequired<Result extends Checks>(result: Result): Result {
  if (outcomeOf(result) !== 'skipped') return result;
  return { ...result, checks: skippedChecks(result).map((check) => ({ ...check, isRequired: true })) };
}

export function skippedStage(name: string, cause: SkipCause, skip: Skip): StageResult<undefined> {
  return { checks: [skippedCheck(name, cause, skip)], summary: skip.reason, evidence: undefined };
}

export function inconclusiveStage(
  name: string,
  cause: CheckResult<'inconclusive'>['cause'],
  reason: string,
  details: Partial<FailureScreen> = {},
): StageResult<undefined> {
  const verdict = cause === 'lab' ? 'error' : 'undecided';
  const screen: FailureScreen = { verdict, headline: reason, links: [], ...details };
  return {
    checks: [{ name, outcome: 'inconclusive', cause, reason, screen }],
    summary: reason,
    evidence: undefined,
  };
}
