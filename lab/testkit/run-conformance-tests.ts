/** Runs the Raft conformance tests from a user's test, against one real node with simulated peers. */
import { join } from 'node:path';
import { describeNode } from '../cluster/node-spec.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { comparisonLines } from '../results/report/comparison.ts';
import { notTestedIn } from '../stages/stage-lines.ts';
import { NodeNotTestable } from '../conformance/fixture/node-not-testable.ts';
import { conformanceStage } from '../conformance/stages/conformance-stage.ts';
import type { CaseRun } from '../conformance/stages/evidence.ts';
import type { StageResult } from '../stages/result.ts';
import { requireFakePeers } from '../conformance/stages/run-cases.ts';
import type { StageContext } from '../stages/stage.ts';
import { buildTestbed } from '../prepare/build-testbed.ts';
import type { LocalTestbed } from '../stages/testbed/testbed.ts';
import { usage } from '../support/lab-error.ts';
import { removePass } from '../support/results-folder.ts';
import { nameOfTest } from './open-run.ts';
import { printComparison } from './print-comparison.ts';
import { renderScreen } from './run-history.ts';
import { contextFrom, specFrom, type NodeSettings } from './settings.ts';
import { outOfTime } from './test-time.ts';
import type { Simulator } from '../sim/index.ts';
import { screenOf } from '../stages/findings.ts';
import { ConformanceResults } from './case-results.ts';

export interface ConformanceSettings extends Omit<NodeSettings, 'seed' | 'keepGoing'> {
  /** Runs only one section of the Raft paper ("5.4"), one Raft rule or one test case. By default, all run. */
  readonly only?: string;
  /** Tries every crash point (docs/reference/crash-points.md), instead of the few that are most likely to fail. */
  readonly thorough?: boolean;
}

/**
 * Runs the conformance tests against the node, which must list the feature `rpc` (docs/reference/rpc.md). The whole
 * suite takes about a minute.
 */
export async function runConformanceTests({
  only,
  thorough: isThorough,
  ...settings
}: ConformanceSettings = {}): Promise<ConformanceResults> {
  const cases = selectCases(only);
  return withNode(settings, async (testbed, context) => {
    const { node } = testbed;
    const folder = join(context.out, `rules-${nameOfTest() ?? node.name}`);
    await removePass(folder);
    const stage = await conformanceStage(testbed, { ...context, isThorough }, { cases, folder });
    const { run, results } = stage.evidence;
    requireTestable(stage, run);
    const checks = stage.checks.slice(0, results.length);
    const notTested = notTestedIn({ ...stage, checks, name: 'conformance', ms: run.ms }).map(
      (line) => `Not tested: ${line}`,
    );
    // Print the skipped test cases, because a test runner shows no message for a passing test.
    for (const line of notTested) process.stderr.write(`runConformanceTests: ${line}\n`);
    printComparison(stage.comparison);
    const summary = [
      stage.summary,
      ...notTested,
      ...comparisonLines(stage.comparison),
      `Tested: ${describeNode(node.spec)}`,
      `Report: ${stage.report}`,
    ];
    const screen = screenOf(stage);
    return new ConformanceResults({ checks }, screen ? renderScreen(screen) : summary.join('\n'));
  });
}

/** Like `startCluster`, the functions that run test cases reject with the verdict if the node does not start. */
export function requireTestable(stage: StageResult, run: Pick<CaseRun, 'obstacle'>): void {
  requireFakePeers(run);
  const screen = screenOf(stage);
  if (run.obstacle instanceof NodeNotTestable)
    throw usage(screen ? renderScreen(screen) : run.obstacle.message);
}

/** Builds the node and passes it to `work`, with a signal that aborts shortly before the test times out. */
export async function withNode<Result>(
  settings: NodeSettings,
  work: (testbed: LocalTestbed<Simulator>, context: StageContext) => Promise<Result>,
): Promise<Result> {
  using time = outOfTime();
  const spec = await specFrom(settings);
  const context = await contextFrom(settings, time.signal);
  try {
    return await work(await buildTestbed(spec, context), context);
  } finally {
    time.signal.throwIfAborted();
  }
}
