/** Converts a run into an outcome, by the properties that judge its plan. */
import { eventsOn } from '../../../results/report/failure-screen.ts';
import { runFailure } from '../../../results/report/run-failure.ts';
import type { CheckedRun, StageResult } from '../../../stages/result.ts';
import type { PlanEvidence } from '../../../stages/selection/plan-stage.ts';
import type { PlanTest } from '../rubric-tests/rubric-test.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { judgeItem, judgeSearchRun } from './judge-item.ts';
import { clockFields, type JobFinding, type JobOutcome } from './job-outcome.ts';
import { storedLocation } from './stored-location.ts';

export function planOutcome(
  stage: StageResult<PlanEvidence>,
  testbed: SimTestbed,
  test: PlanTest,
  runId?: string,
): JobOutcome {
  const { judgement, info, whyRealTime } = stage.evidence;
  const location = { run: runId ?? info.directory, replay: info.replay };
  const clock = clockFields(simulatorIn(testbed), info.cluster === 'sim', whyRealTime);
  const outcome = {
    ...(test.item === undefined ? judgeSearchRun : judgeItem)(judgement, location),
    ...clock,
  };
  if (outcome.verdict !== 'fail') return outcome;
  return { ...outcome, findings: explained(outcome.findings, stage.evidence) };
}

/** Adds the run's source line, and the events that its report tells, to its first finding. */
export function explained(
  findings: JobFinding[],
  { judgement, info }: Pick<CheckedRun, 'judgement' | 'info'>,
): JobFinding[] {
  const line = info.source?.location;
  const events = eventsOn(runFailure(judgement, info, 'en'));
  return findings.map((finding, at) =>
    at === 0 ? { ...finding, ...storedLocation(line), ...(events.length > 0 && { events }) } : finding,
  );
}
