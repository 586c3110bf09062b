/** Where the stages put their evidence: into files, or nowhere but their results, as in a browser. */
import type { PageOptions } from '../../conformance/report/html.ts';
import type { SuiteOutcome } from '../../conformance/report/suite-failure.ts';
import type { FailedResult, TestResult } from '../../conformance/runner/test-result.ts';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { NodeOutput } from '../../results/report/node-output.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import type { RunMode, SimulatedRun } from '../simulator/simulator.ts';
import type { ApiEvidence, ConformanceEvidence } from '../../conformance/stages/evidence.ts';
import type { StageResult } from '../../stages/result.ts';
import type { CheckedRun } from '../../stages/run-result.ts';
import type { EndedStage } from '../../stages/run-stages.ts';
import type { SelectedPlan } from '../../teach/stages/selection.ts';
import type { StageContext } from '../../stages/stage.ts';

export interface CaseFiles {
  /** The folder for the reports, such as `rules.html`. */
  readonly folder: string;
  /** Where to save the worst failure as a reproducer. Failed crash points are always saved, next to the reports. */
  readonly reproducerFile?: string | undefined;
  /** Saves further pages into the folder, and returns the links from the test cases to them. */
  readonly saveLinked?:
    | ((folder: string, results: readonly TestResult[]) => Promise<PageOptions['linkOf']>)
    | undefined;
}

export interface SavedCases extends ConformanceEvidence {
  /** How many test cases were selected. */
  readonly selected: number;
  readonly screen: PageOptions['screen'];
  readonly worst: FailedResult | undefined;
}

/** What the sink cannot tell from a simulated run itself. */
export interface SimulatedInfo extends Pick<SelectedPlan, 'name' | 'fixed'> {
  readonly mode: RunMode;
  readonly details: Partial<
    Pick<RunInfo, 'source' | 'search' | 'notes' | 'node' | 'playground' | 'shrunkScenario'>
  >;
}

export interface EvidenceSink {
  /** Returns the command that runs `verify` on the node. Empty where there is no command line. */
  verifyCommand(...flags: readonly string[]): string;
  saveApiLogs(context: StageContext, logs: NodeLogs): Promise<NodeOutput>;
  /** Resolves with the path of the report. */
  saveApi(context: StageContext, stage: EndedStage & StageResult<ApiEvidence>): Promise<string | undefined>;
  /** Resolves with what the screens of the test cases refer to. */
  saveCases(files: CaseFiles, cases: SavedCases): Promise<Pick<SuiteOutcome, 'report' | 'replays'>>;
  saveCaseVerdict(files: CaseFiles, stage: EndedStage, headline: string): Promise<void>;
  saveRun(context: StageContext, run: SimulatedRun, info: SimulatedInfo): Promise<StageResult<CheckedRun>>;
}
