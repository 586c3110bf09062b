/** Lists the steps of a plan that led to its failure. After shrinking, these are few. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { StepTimes } from '../../check/facts/steps.ts';
import type { Judgement } from '../../check/verdict.ts';
import { detailsOf } from '../../check/violation-formats.ts';
import { describeEvent, describeFault } from '../../formats/plan/describe-fault.ts';
import { isTriggered } from '../../formats/plan/plan.ts';
import { episodeOf } from '../../formats/plan/scenario/plan-scenarios.ts';
import { failureToExplain } from '../../explain/story/build-story.ts';
import { timeOf } from '../../explain/story/text.ts';

/** Returns the time at which the evidence of the failure was complete. */
export function failureTimeNs(judgement: Judgement): number {
  const { properties, facts } = reportedJudgement(judgement);
  const evidence = failureToExplain(properties)?.evidence[0];
  const lastEvent = facts.history[Math.max(-1, ...(evidence?.events ?? []))];
  return detailsOf(evidence)?.atNs ?? lastEvent?.time ?? facts.endNs;
}

/** Returns the steps that had begun by then. */
function stepsBeforeFailure(judgement: Judgement): StepTimes[] {
  const atNs = failureTimeNs(judgement);
  return judgement.facts.steps.filter(
    ({ times: [beginsNs], last }) => beginsNs <= atNs && last.value.stage !== 'skipped',
  );
}

/** Returns one line for each such step. Only the plans of a search are short enough for a list. */
export function describeFailureFaults(judgement: Judgement): string[] {
  const { plan } = judgement.facts;
  if (!plan.schedule.some(isTriggered) && episodeOf(plan) === undefined) return [];
  return stepsBeforeFailure(judgement).map(({ fault, nodes, times: [beginsNs], last }) => {
    const { trigger } = last.value;
    const when = trigger === undefined ? '' : `, when ${describeEvent(trigger)}`;
    return `${timeOf(beginsNs)}${when}: ${describeFault(fault, nodes)}`;
  });
}
