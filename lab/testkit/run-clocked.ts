/** Runs a scenario file with separate clocks from a user's test, as `replay` does. */
import { describeNode } from '../cluster/node-spec.ts';
import { buildClockedTestbed } from '../prepare/build-testbed.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { screenOf } from '../stages/findings.ts';
import { outcomeOf, skippedChecks } from '../stages/result.ts';
import { describeSkip } from '../support/check-outcome.ts';
import { renderScreen } from './run-history.ts';
import { contextFrom, type NodeSettings, specFrom } from './settings.ts';
import { outOfTime } from './test-time.ts';

export async function runClocked(
  file: string,
  scenario: Scenario,
  settings: NodeSettings,
): Promise<{ readonly outcome: 'passed' | 'failed' | 'inconclusive'; readonly message: string }> {
  using time = outOfTime();
  const [spec, context] = [await specFrom(settings), await contextFrom(settings, time.signal)];
  const { scenarioFileStage } = await import('../sim/index.ts');
  const stage = await scenarioFileStage(await buildClockedTestbed(spec, context), context, {
    file,
    scenario,
  }).finally(() => time.signal.throwIfAborted());
  const [outcome, screen] = [outcomeOf(stage), screenOf(stage)];
  if (outcome === 'passed') return { outcome, message: `${file} passed.\n\nTested: ${describeNode(spec)}` };
  const why = screen === undefined ? skippedChecks(stage).map(describeSkip).join('\n') : renderScreen(screen);
  return outcome === 'failed'
    ? { outcome, message: `${file} failed.\n\n${why}` }
    : { outcome: 'inconclusive', message: `${file} is inconclusive.\n\n${why}` };
}
