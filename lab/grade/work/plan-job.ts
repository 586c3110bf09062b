/** Runs one plan of a rubric item as a stage, and grades the run by the properties that judge the item's part. */
import type { RunInfo } from '../../results/report/run-info.ts';
import { describeLocation } from '../../results/story/source-story.ts';
import type { StageResult } from '../../stages/result.ts';
import type { PlanEvidence } from '../../stages/selection/plan-stage.ts';
import { selectionStage } from '../../stages/selection/selection-stage.ts';
import { selectionOf, type SelectedPlan } from '../../stages/selection/selection.ts';
import { interrupted, type StageContext } from '../../stages/stage.ts';
import { simulatorIn, type Testbed } from '../../stages/testbed/testbed.ts';
import { judgeItem, judgeSearchRun } from '../score/judge-item.ts';
import { clockFields, type JobFinding, type JobOutcome } from './job.ts';

export async function runPlanJob(
  testbed: Testbed,
  context: StageContext,
  run: SelectedPlan,
): Promise<{ readonly outcome: JobOutcome; readonly stage: StageResult<PlanEvidence> }> {
  // A grade depends on all properties that the run violates.
  const toTheEnd = { ...context, stopsAtFailure: false };
  const { run: stage } = (
    await selectionStage(testbed)(toTheEnd, selectionOf({ plans: [run] }), { name: 'plan' })
  ).evidence;
  // A part of a run is never graded, even if it has a verdict.
  if (stage === undefined || context.signal.aborted) throw interrupted('during a run');
  const { judgement, info, whyRealTime } = stage.evidence;
  const location = { run: run.fixed?.runId ?? info.directory, replay: info.replay };
  const clock = clockFields(simulatorIn(testbed), info.cluster === 'sim', whyRealTime);
  const outcome = {
    ...(run.plan.judgedBy === undefined ? judgeSearchRun : judgeItem)(judgement, location),
    ...clock,
  };
  if (outcome.verdict !== 'fail') return { stage, outcome };
  return { stage, outcome: { ...outcome, findings: located(outcome.findings, info) } };
}

/** Adds the run's source line to its first finding. */
export function located(findings: JobFinding[], { source }: Pick<RunInfo, 'source'>): JobFinding[] {
  const line = source?.location;
  return findings.map((finding, at) =>
    at === 0 && line !== undefined ? { ...finding, source: describeLocation(line) } : finding,
  );
}
