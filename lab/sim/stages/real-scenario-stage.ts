/** The stage `scenarios` on processes or containers. Each run takes real time, so it usually ends at the first harm. */
import { join } from 'node:path';
import { adapterFor } from '../../adapters/load-adapter.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { hasSnapshots } from '../../scenario/topics.ts';
import { searchLoop, type LoopOptions } from '../../search/search-loop.ts';
import { inconclusiveStage, outcomeOf, skippedStage, type StageResult } from '../../stages/result.ts';
import { featureSkip, interrupted, type StageContext } from '../../stages/stage.ts';
import { countOf } from '../../support/count-of.ts';
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import { type CounterexampleResult, resultOfTrial } from '../counterexamples/find-counterexamples.ts';
import { expanded, forRealNodes, usualRealTests } from '../counterexamples/real-tests.ts';
import { scenarioTrial } from '../counterexamples/scenario-trial.ts';
import { type CounterexampleTest, type NamedTest, scenarioOf } from '../counterexamples/tests.ts';
import { SteppedNodes } from '../stepped/stepped-nodes.ts';
import {
  conclude,
  type CounterexampleEvidence,
  realRuns,
  runScenarioFile,
  type ScenarioFile,
} from './counterexample-stage.ts';
import { type Explained, explained } from './report-counterexample.ts';
import { stageName, uncontrolled } from './select-tests.ts';
import type { SimTestbed } from './sim-testbed.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { byArea, KnownBugs } from '../counterexamples/known-bugs.ts';

/** No further test starts this long after the stage's start, unless it is one of those that always run. */
const limitsMs = { usual: 65_000, thorough: 600_000 };
/** A store may take minutes to start, and its search needs the command's time. So its stage ends after this in any case. */
const storeMsMax = 40_000;
/** So many generated tests run even on a slow node. */
const generatedMin = 8;

type RealTestbed = SimTestbed & { readonly node: BuiltNode };

/** Without control of the nodes, the evidence says why. */
export type RealEvidence = CounterexampleEvidence | Skip;

/** @param selected the tests that the user has named. All of them run, however long that takes. */
export async function realScenarioStage(
  testbed: RealTestbed,
  outer: StageContext,
  selected?: readonly NamedTest[],
): Promise<StageResult<RealEvidence>> {
  const { isThorough = false } = outer;
  const isBounded = testbed.node.spec.adapter !== undefined && selected === undefined && !isThorough;
  const signal = isBounded ? AbortSignal.any([outer.signal, AbortSignal.timeout(storeMsMax)]) : outer.signal;
  const endMs = performance.now() + limitsMs[isThorough ? 'thorough' : 'usual'];
  const context = { ...outer, signal, out: join(outer.out, stageName) };
  context.onProgress?.('calibrating');
  const opened = await openNodes(testbed, context);
  if ('reason' in opened) return uncontrolled(stageName, opened);
  await using nodes = opened;
  const wanted = selected?.flatMap(expanded) ?? usualRealTests(isThorough);
  const rounds = Array.from({ length: wanted.length === 1 ? realRuns : 1 }, () => wanted);
  const tests = rounds.flat().filter((test) => suits(nodes, test));
  const handwritten = tests.filter(({ kind }) => kind === 'handwritten').length;
  const results = await runTests(testbed, context, nodes, tests, {
    ...(selected === undefined && { ms: endMs - performance.now(), runsMin: handwritten + generatedMin }),
    findsEachBug: selected !== undefined && outer.stopsAtFailure === false,
  });
  const stage = { ...conclude(results), evidence: { features: nodes.features, results } };
  if (outcomeOf(stage) === 'failed') return stage;
  if (outer.signal.aborted) throw interrupted('while looking for counterexamples');
  if (outcomeOf(stage) === 'inconclusive' || results.length === 0)
    return uncontrolled(stageName, {
      reason:
        results.length === 0 ? 'no scenario had the time to run' : 'most scenarios did not reach their state',
      remedy: 'Some correct designs cannot get into every state.',
    });
  const lacksSnapshots =
    !nodes.features.includes('snapshot') && wanted.some(({ topic }) => hasSnapshots(topic));
  const skipped = lacksSnapshots
    ? skippedStage('snapshots', 'feature', featureSkip(testbed.node, withoutFeatures(['snapshot']))).checks
    : [];
  return { ...stage, checks: [...stage.checks, ...skipped] };
}

interface Budget extends Pick<LoopOptions<unknown>, 'ms' | 'runsMin'> {
  /** Goes on after a harm, with the tests that could show another bug. */
  readonly findsEachBug: boolean;
}

async function runTests(
  testbed: RealTestbed,
  context: StageContext,
  nodes: SteppedNodes,
  tests: readonly CounterexampleTest[],
  { findsEachBug, ...budget }: Budget,
): Promise<Explained<CounterexampleResult>[]> {
  const { signal } = context;
  const bugs = new KnownBugs();
  const trials = searchLoop(
    (findsEachBug ? byArea(tests) : tests).values().filter((test) => !bugs.settles(test)),
    async (test, { cancelled }) => {
      const scenario = forRealNodes(scenarioOf(test));
      return { test, trial: await scenarioTrial(nodes, scenario, AbortSignal.any([signal, cancelled])) };
    },
    { lanes: nodes.lanes, signal, ...budget },
  );
  const results: Explained<CounterexampleResult>[] = [];
  for await (const { test, trial } of trials) {
    if (signal.aborted && trial.harm === undefined) break;
    context.onProgress?.(
      trial.harm === undefined
        ? `${results.length + 1} of ${countOf(tests.length, 'test')}`
        : `shrinking ${test.name}`,
    );
    const result = await resultOfTrial(test, trial, {
      shrinks: context.shrinks !== false,
      isKnown: (found) => bugs.explains(test, found),
    });
    results.push(await explained(testbed, context, result));
    if (result.outcome !== 'failed') continue;
    if (!findsEachBug) break;
    if (!result.counterexample.isRepeat) bugs.add(result.counterexample);
  }
  return results;
}

/** Runs a scenario file as it is. */
export async function realScenarioFileStage(
  testbed: RealTestbed,
  context: StageContext,
  file: ScenarioFile,
): Promise<StageResult> {
  const opened = await openNodes(testbed, context);
  if ('reason' in opened) return inconclusiveStage(file.file, 'node', uncontrolled(file.file, opened).caveat);
  await using nodes = opened;
  return await runScenarioFile(testbed, nodes, context, file);
}

async function openNodes({ node }: RealTestbed, context: StageContext): Promise<SteppedNodes | Skip> {
  const { adapter } = node.spec;
  if (adapter !== undefined && (await adapterFor(adapter)).localReads !== undefined)
    return {
      reason: 'the adapter allows stale reads, so no single read shows a loss',
      remedy: 'Use linearizable reads, and remove "localReads".',
    };
  return SteppedNodes.open(node, context);
}

function suits({ features, fixedSize, survivesRestarts }: SteppedNodes, test: CounterexampleTest): boolean {
  const { nodes, clerks, actions }: Scenario = scenarioOf(test);
  if (clerks !== undefined || nodes !== (fixedSize ?? nodes)) return false;
  if (hasSnapshots(test.topic) && !features.includes('snapshot')) return false;
  return survivesRestarts || actions.every(({ kind }) => kind !== 'restart');
}
