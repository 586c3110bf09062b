/** The stage `scenarios`: looks for runs of only the node's own code in which its users would see harm. */
import { basename, join } from 'node:path';
import type { Outcome } from '../../check/check-result.ts';
import { worstFirst } from '../../check/rules/impacts.ts';
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import {
  findCounterexamples,
  resultOfHarm,
  resultWithoutHarm,
  type CounterexampleResult,
} from '../counterexamples/find-counterexamples.ts';
import { counterexampleOf } from '../counterexamples/scenario-trial.ts';
import type { NamedTest } from '../counterexamples/tests.ts';
import { countOf } from '../../support/count-of.ts';
import { findingsIn, withFindings } from '../../stages/findings.ts';
import { inconclusiveStage, skippedStage, type StageResult } from '../../stages/result.ts';
import { featureSkip, interrupted, type StageContext } from '../../stages/stage.ts';
import { type SimTestbed, clockedSimulator } from './sim-testbed.ts';
import { explained, type Explained } from './report-counterexample.ts';
import { stageName } from './select-tests.ts';
import { featuresOf, takesNoSnapshots } from '../counterexamples/features.ts';
import { hasSnapshots } from '../../scenario/topics.ts';
import type { ClockedRun } from '../clocked/run-clocked.ts';
import { layerOf } from '../counterexamples/layer.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';

export interface CounterexampleEvidence {
  readonly features: readonly string[];
  readonly results: readonly Explained<CounterexampleResult>[];
}

export async function counterexampleStage(
  testbed: SimTestbed,
  outer: StageContext,
  selected: readonly NamedTest[],
): Promise<StageResult<CounterexampleEvidence | undefined>> {
  const simulator = clockedSimulator(testbed);
  if ('reason' in simulator) return skippedStage(stageName, 'feature', simulator);
  const context = { ...outer, out: join(outer.out, stageName) };
  const features = await featuresOf(simulator);
  const lacksFeature = ({ topic }: NamedTest): boolean =>
    hasSnapshots(topic) && !features.includes('snapshot');
  const tests = selected.filter(
    (test) => !lacksFeature(test) && (test.kind !== 'search' || simulator.stallable !== undefined),
  );
  const results: Explained<CounterexampleResult>[] = [];
  const count = tests.reduce((sum, test) => sum + (test.kind === 'neighbours' ? test.count : 1), 0);
  let done = 0;
  for await (const [, result] of findCounterexamples(simulator, tests, context.signal)) {
    done += 1;
    context.onProgress?.(`${done} of ${countOf(count, 'test')}`);
    if (result !== undefined) results.push(await explained(testbed, context, result));
  }
  const stage = conclude(results);
  if (context.signal.aborted && findingsIn(stage).length === 0)
    throw interrupted('while looking for counterexamples');
  const skipped = selected.some(lacksFeature)
    ? skippedStage(
        'snapshots',
        'feature',
        testbed.service === undefined
          ? featureSkip(testbed.node, withoutFeatures(['snapshot']))
          : takesNoSnapshots,
      ).checks
    : [];
  return { ...stage, checks: [...stage.checks, ...skipped], evidence: { features, results } };
}

export interface ScenarioFile {
  readonly file: string;
  readonly scenario: Scenario;
}

/** The timeouts of real nodes differ between runs, so a single scenario that shows no harm runs this often. */
export const realRuns = 5;

/** Runs a scenario file as it is. */
export async function runScenarioFile(
  testbed: SimTestbed,
  simulator: ClockedSimulator,
  context: StageContext,
  { file, scenario }: ScenarioFile,
): Promise<StageResult> {
  const attempt = (): Promise<ClockedRun> => simulator.runClocked(scenario, { signal: context.signal });
  let run = await attempt();
  for (
    let runs = 1;
    simulator.isRepeatable === false && runs < realRuns && (run.harm ?? run.unsupported) === undefined;
    runs++
  ) {
    const next = await attempt();
    if (next.harm !== undefined || (next.unsupported ?? run.miss ?? run.limit) !== undefined) run = next;
  }
  if (context.signal.aborted) throw interrupted(`while running ${file}`);
  const name = `replay-${basename(file, '.scenario')}`;
  const blame = run.harm && (await layerOf(simulator, scenario, run.harm));
  const result =
    run.harm === undefined
      ? resultWithoutHarm(name, run)
      : resultOfHarm(name, {
          ...(await counterexampleOf(simulator, { ...run, harm: run.harm }, blame?.layer)),
          ...blame,
        });
  return conclude([await explained(testbed, context, result)]);
}

export function conclude(checks: readonly Explained<CounterexampleResult>[]): StageResult<undefined> {
  const findings = checks
    .flatMap(({ finding }) => (finding?.isRepeat === false ? finding : []))
    .toSorted(worstFirst);
  const count = (outcome: Outcome): number => checks.filter((check) => check.outcome === outcome).length;
  if (findings.length > 0) {
    const summary = `${count('failed')} of ${countOf(checks.length, 'run')} showed harm`;
    return { checks: withFindings(checks, findings), summary, evidence: undefined };
  }
  const open = checks
    .filter((check) => check.outcome === 'skipped')
    .filter(({ cause }) => cause === 'no-evidence');
  if (open[0] === undefined || open.length < count('passed'))
    return { checks, summary: `no harm in ${countOf(count('passed'), 'run')}`, evidence: undefined };
  const reason = `${open.length} of ${countOf(checks.length, 'run')} proved nothing. In ${open[0].name}, ${open[0].reason}.`;
  const stage = inconclusiveStage(stageName, 'node', reason);
  return { ...stage, checks: [...checks, ...stage.checks] };
}
