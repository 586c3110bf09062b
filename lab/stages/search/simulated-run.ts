/** Runs one plan in virtual time, stores the run, and checks it. */
import type { Plan } from '../../formats/plan/plan.ts';
import { explainRun, type ExplainRunOptions } from '../../sim/search/explain-run.ts';
import type { SearchSubject } from '../../sim/search/subject.ts';
import { checkRun } from '../check-run.ts';
import type { CheckedRun } from '../run-result.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';

export interface SimulatedRunOptions extends Omit<ExplainRunOptions, keyof StageContext> {
  /** Receives a line with the run's digest, which is the same in every replay. */
  readonly onDigest?: ((line: string) => void) | undefined;
}

export async function simulatedRunStage(
  subject: SearchSubject,
  context: StageContext,
  plan: Plan,
  options: SimulatedRunOptions,
): Promise<StageResult<CheckedRun>> {
  const { run, info } = await explainRun(subject, plan, { ...options, ...context });
  options.onDigest?.(`seed ${plan.seed}, digest ${run.digest}: ${run.judgement.verdict}`);
  return checkRun(run, info, context, run.judgement);
}
