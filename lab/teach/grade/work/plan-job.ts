/** Runs one plan of a rubric item as a stage, and grades the run by the properties that judge the item's part. */
import { eventsOn } from '../../../results/report/failure-screen.ts';
import { runScreen, type CheckedRun } from '../../../stages/run-result.ts';
import type { StageResult } from '../../../stages/result.ts';
import type { PlanEvidence } from '../../../stages/selection/plan-stage.ts';
import { selectionStage } from '../../stages/selection-stage.ts';
import { selectionOf } from '../../stages/selection.ts';
import type { SelectedPlan } from '../../../stages/selection/selected-plan.ts';
import { interrupted, type StageContext } from '../../../stages/stage.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { judgeItem, judgeSearchRun } from './judge-item.ts';
import { clockFields, type JobFinding, type JobOutcome } from './job-outcome.ts';
import { storedLocation } from './stored-location.ts';

export async function runPlanJob(
  testbed: SimTestbed,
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
  return { stage, outcome: { ...outcome, findings: explained(outcome.findings, stage.evidence) } };
}

/** Adds the run's source line, and the events that its report tells, to its first finding. */
export function explained(
  findings: JobFinding[],
  { judgement, info }: Pick<CheckedRun, 'judgement' | 'info'>,
): JobFinding[] {
  const line = info.source?.location;
  const events = eventsOn(runScreen(judgement, info, 'en'));
  return findings.map((finding, at) =>
    at === 0 ? { ...finding, ...storedLocation(line), ...(events.length > 0 && { events }) } : finding,
  );
}
