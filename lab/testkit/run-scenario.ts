/** Runs a scenario on a cluster of its own, and derives the scenario's outcome. */
import { isFailure } from '../check/check-result.ts';
import { withoutFeature } from '../check/properties/skips.ts';
import { readClocked } from '../prepare/read-clocked.ts';
import { PreconditionError } from '../run/precondition-error.ts';
import { RunOver } from '../run/run-over.ts';
import { describeSkip, type Skip } from '../support/check-outcome.ts';
import { describeRun, type RunHistory } from './run-history.ts';
import { runPlan } from './run-plan.ts';
import type { ScriptedScenario } from './scenario.ts';
import type { NodeSettings } from './settings.ts';
import { startCluster, type ClusterSettings } from './start-cluster.ts';
import type { TestCluster } from './test-cluster.ts';
import { warnOnce } from './warn-once.ts';

/** The result of `runScenario`, for `assertPassed` and `toPassScenario`. Only `passed` satisfies them. */
export class ScenarioResult {
  readonly outcome: 'passed' | 'failed' | 'inconclusive' | 'skipped';
  /** Undefined if the scenario was skipped, or has separate clocks. */
  readonly history: RunHistory | undefined;
  readonly #message: string;

  constructor(outcome: ScenarioResult['outcome'], message: string, history?: RunHistory) {
    this.outcome = outcome;
    this.history = history;
    this.#message = message;
  }

  toString(): string {
    return this.#message;
  }
}

/**
 * Starts a cluster, runs the scenario, and checks every property of the history. The scenario is skipped if the
 * node lacks a feature that it needs, and inconclusive if it throws a `PreconditionError` and no property failed.
 * @param scenario an object, or the path of a scenario file (docs/reference/scenario-files.md)
 */
export async function runScenario(
  scenario: ScriptedScenario | string,
  settings: NodeSettings = {},
): Promise<ScenarioResult> {
  if (typeof scenario === 'string') {
    const clocked = await readClocked(scenario);
    if (clocked === undefined) return resultOf(scenario, await runPlan(scenario, settings));
    const { outcome, message } = await (
      await import('./run-clocked.ts')
    ).runClocked(scenario, clocked, settings);
    return new ScenarioResult(outcome, message);
  }
  const { nodes } = settings as ClusterSettings;
  if (nodes !== undefined && nodes !== scenario.nodes)
    warnOnce(`runScenario ignores nodes: ${nodes}, because ${scenario.name} sets its own number of nodes.`);
  await using cluster = await startCluster({ ...settings, nodes: scenario.nodes });
  return await runScenarioOn(cluster, scenario);
}

export async function runScenarioOn(
  cluster: TestCluster,
  scenario: ScriptedScenario,
): Promise<ScenarioResult> {
  const { name } = scenario;
  let unreached: Error | undefined;
  try {
    const skip = await skipOf(cluster, scenario);
    if (skip !== undefined)
      return new ScenarioResult('skipped', `${name} was skipped: ${describeSkip(skip)}`);
    await scenario.run(cluster);
  } catch (error) {
    if (!(error instanceof PreconditionError || error instanceof RunOver)) throw error;
    unreached = error;
  }
  return resultOf(name, await cluster.history(), unreached);
}

function resultOf(name: string, history: RunHistory, unreached?: Error): ScenarioResult {
  const judged = history.withoutExpectedFailures();
  const { properties } = judged.judgement;
  if (judged.verdict === 'fail') {
    const failed = properties.filter(isFailure);
    return new ScenarioResult('failed', `${name} failed.\n\n${describeRun(judged, failed)}`, history);
  }
  if (judged.verdict === 'pass' && unreached === undefined)
    return new ScenarioResult('passed', `${name} passed.\n\n${describeRun(judged, [])}`, history);
  const reason = unreached instanceof PreconditionError ? `: ${unreached.message}` : '.';
  return new ScenarioResult(
    'inconclusive',
    `${name} is inconclusive${reason}\n\n${describeRun(judged, properties)}`,
    history,
  );
}

async function skipOf(cluster: TestCluster, { features = [] }: ScriptedScenario): Promise<Skip | undefined> {
  if (features.length === 0) return undefined;
  const status = await cluster.waitFor('the status of the leader', async () =>
    cluster.status(await cluster.leader()),
  );
  const missing = features.find((feature) => !status.features.includes(feature));
  return missing === undefined ? undefined : withoutFeature(missing);
}
