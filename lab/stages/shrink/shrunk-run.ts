/** A failure is explained by a run of its shrunk scenario, which is stored inside the folder of the original run. */
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import type { StageContext } from '../stage.ts';
import type { CheckedRun, StageResult } from '../result.ts';
import { reportRun } from '../check-run.ts';
import { shrunkRunFolder } from '../../results/report/failed-scenario.ts';
import { withScreenOf } from '../findings.ts';
import { dataLossIn } from '../../check/diagnosis/data-loss.ts';

/** Adds the scenario to the reports of both runs. The result stays that of the original, apart from its screen. */
export async function withShrunkRun<Evidence extends CheckedRun>(
  { evidence }: StageResult<Evidence>,
  shrunkScenario: ShrunkScenario,
  example: CheckedRun | undefined,
  context: StageContext,
): Promise<StageResult<Evidence>> {
  const { whole, info } = evidence;
  const linked = { ...shrunkScenario, ...(example && { report: `${shrunkRunFolder}/report.html` }) };
  const reported = await reportRun(whole, { ...info, shrunkScenario: linked }, context);
  const result = { ...reported, evidence: { ...evidence, ...reported.evidence } };
  if (example === undefined) return result;
  // A run of the scenario may end at its first violation, before it has counted what was lost.
  const hasLoss = dataLossIn(whole.facts) !== undefined && dataLossIn(example.whole.facts) === undefined;
  const notes = hasLoss
    ? [`In the longer run from which the reproducer was made: ${reported.evidence.results.headline}`]
    : [];
  return withScreenOf(
    result,
    await reportRun(example.whole, { ...example.info, shrunkScenario, notes }, context),
  );
}
