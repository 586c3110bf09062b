/** Where simulated runs are stored: in files, or nowhere but in their results, as in a browser. */
import type { RunInfo } from '../../results/report/run-info.ts';
import type { RunMode, SimulatedRun } from '../simulator/simulator.ts';
import type { CheckedRun, StageResult } from '../../stages/result.ts';
import type { SelectedPlan } from '../../stages/selection/selected-plan.ts';
import type { StageContext } from '../../stages/stage.ts';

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
  saveRun(context: StageContext, run: SimulatedRun, info: SimulatedInfo): Promise<StageResult<CheckedRun>>;
}
