/** Runs one plan of a rubric item as a stage, and grades the run by the properties that judge the item's part. */
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import { describeLocation } from '../../results/story/source-story.ts';
import { planStage, type PlanEvidence, type PlanOptions } from '../../stages/plan-stage.ts';
import type { StageResult } from '../../stages/result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { judgeItem } from '../score/judge-item.ts';
import { clockFields, type JobOutcome } from './job.ts';

export interface PlanJob extends Pick<PlanOptions, 'plan' | 'realPlan' | 'name' | 'fixed'> {
  readonly judgedBy: readonly string[];
}

export async function runPlanJob(
  node: BuiltNode,
  context: StageContext,
  { judgedBy, ...run }: PlanJob,
): Promise<{ readonly outcome: JobOutcome; readonly stage: StageResult<PlanEvidence> }> {
  const stage = await planStage(node, context, {
    ...run,
    // If this rubric item does not grade reads, the run continues after a stale read. Otherwise the run would
    // stop before its later faults are injected.
    keepGoing: !judgedBy.includes('linearizable'),
    isDecided: (judgement) => isDecided(judgeItem(judgement, judgedBy, {})),
  });
  const { judgement, info, whyRealTime } = stage.evidence;
  const location = { run: run.fixed?.runId ?? info.directory, replay: info.replay };
  const clock = clockFields(info.cluster === 'sim' ? context.virtual : undefined, whyRealTime);
  const outcome = { ...judgeItem(judgement, judgedBy, location), ...clock };
  const line = info.source?.location;
  if (outcome.verdict !== 'fail' || line === undefined) return { stage, outcome };
  const findings = outcome.findings.map((finding, at) =>
    at === 0 ? { ...finding, source: describeLocation(line) } : finding,
  );
  return { stage, outcome: { ...outcome, findings } };
}

/**
 * A second simulation would end in the same way, so the retries of an inconclusive run need real time. So does a
 * pass with remarks: a simulation stops at a violation even if this part of the rubric ignores it.
 */
function isDecided(outcome: JobOutcome): boolean {
  if (outcome.verdict !== 'pass') return outcome.verdict === 'fail';
  return outcome.unchecked === undefined && outcome.remarks.length === 0;
}
