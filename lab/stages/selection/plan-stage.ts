/** Runs a given plan, on another host if the first cannot decide it. */
import { asOneCheck } from '../findings.ts';
import { skippedStage, type CheckedRun, type StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import type { Host } from '../testbed/host.ts';
import { isHost, requireHost, type Testbed } from '../testbed/testbed.ts';
import { planResult } from './plan-outcome.ts';
import type { Purpose, SelectedPlan } from './selected-plan.ts';

export interface PlanStageOptions extends Purpose {
  /** Whether a failed run is turned into a scenario file. */
  readonly shrinksFailure?: boolean;
  /** How often a plan runs if the lab or its machine makes it inconclusive. By default, once. */
  readonly attempts?: number;
}

export interface PlanEvidence extends CheckedRun {
  /** Why the plan ran in real time, although the node has a virtual host. */
  readonly whyRealTime?: string | undefined;
}

export async function planStage(
  testbed: Testbed,
  context: StageContext,
  selected: SelectedPlan,
  { attempts = 1, ...options }: PlanStageOptions,
): Promise<StageResult<PlanEvidence>> {
  const result = await decide(testbed, context, selected, options);
  const ended = planResult(result.evidence.judgement);
  if (ended.outcome === 'inconclusive' && ended.cause === 'lab' && attempts > 1)
    return planStage(testbed, context, selected, { ...options, attempts: attempts - 1 });
  const { checkName } = selected;
  if (checkName === undefined) return result;
  if (ended.outcome === 'skipped')
    return { ...skippedStage(checkName, 'machine', ended), evidence: result.evidence };
  return {
    ...result,
    checks: [asOneCheck(checkName, result.checks), ...(ended.unchecked ?? [])],
    survived: undefined,
    notes: [],
  };
}

async function decide(
  testbed: Testbed,
  context: StageContext,
  selected: SelectedPlan,
  options: PlanStageOptions,
): Promise<StageResult<PlanEvidence>> {
  const test = { ...options, kind: 'plan', plan: selected.plan } as const;
  let whyRealTime = isHost(testbed.virtual) ? testbed.virtual.whyNot(test)?.reason : undefined;
  const tried: Host[] = [];
  for (;;) {
    const host = requireHost(testbed, test, tried);
    const result = await host.runPlan(context, selected, options.shrinksFailure === true);
    if (typeof result !== 'string') return { ...result, evidence: { ...result.evidence, whyRealTime } };
    whyRealTime = result;
    tried.push(host);
  }
}
