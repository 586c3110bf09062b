/** Runs one plan of a rubric item as a stage, and grades the run by the properties that judge the item's part. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describeLocation } from '../../results/story/source-story.ts';
import type { StageResult } from '../../stages/result.ts';
import type { PlanEvidence } from '../../stages/selection/plan-stage.ts';
import { selectionStage } from '../../stages/selection/selection-stage.ts';
import { selectionOf, type SelectedPlan } from '../../stages/selection/selection.ts';
import { interrupted, type StageContext } from '../../stages/stage.ts';
import { judgeItem } from '../score/judge-item.ts';
import { clockFields, type JobOutcome } from './job.ts';

export async function runPlanJob(
  node: BuiltNode,
  context: StageContext,
  run: SelectedPlan,
): Promise<{ readonly outcome: JobOutcome; readonly stage: StageResult<PlanEvidence> }> {
  // A deduction depends on all properties that the run violates.
  const toTheEnd = { ...context, stopsAtFailure: false };
  const { run: stage } = (
    await selectionStage(node)(toTheEnd, selectionOf({ plans: [run] }), { name: 'plan' })
  ).evidence;
  // A part of a run is never graded, even if it has a verdict.
  if (stage === undefined || context.signal.aborted) throw interrupted('during a run');
  const { judgement, info, whyRealTime } = stage.evidence;
  const location = { run: run.fixed?.runId ?? info.directory, replay: info.replay };
  const clock = clockFields(info.cluster === 'sim' ? context.virtual : undefined, whyRealTime);
  const outcome = { ...judgeItem(judgement, location), ...clock };
  const line = info.source?.location;
  if (outcome.verdict !== 'fail' || line === undefined) return { stage, outcome };
  const findings = outcome.findings.map((finding, at) =>
    at === 0 ? { ...finding, source: describeLocation(line) } : finding,
  );
  return { stage, outcome: { ...outcome, findings } };
}
