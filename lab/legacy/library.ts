/** The library's `run` and `judge`, which also take what programs for earlier releases pass. */
import type { Run } from '../check/facts/facts.ts';
import { releasedJudgement, type ReleasedJudgement } from '../check/released.ts';
import { judge as judgeRun } from '../check/verdict.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import { run as execute, type RunOutcome, type RunnerSettings } from '../run/run.ts';

export interface RunSettings extends RunnerSettings {
  /** @deprecated Use `stopsAtStall`, which this turns on. */
  readonly isStuck?: (history: readonly HistoryEvent[]) => boolean;
  /** @deprecated Use `stopsAtStall`, which this turns on. */
  readonly hasStalled?: (history: readonly HistoryEvent[]) => boolean;
}

/** Executes a plan on a cluster, and records its history. */
export function run(settings: RunSettings): Promise<RunOutcome> {
  return execute({ stopsAtStall: 'isStuck' in settings || 'hasStalled' in settings, ...settings });
}

/** Checks a run. This is a pure function: the same run always gets the same judgement. */
export function judge(recorded: Run): ReleasedJudgement {
  return releasedJudgement(judgeRun(recorded));
}
