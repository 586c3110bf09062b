/** Shrinks a failed run of real nodes. Each candidate gets a cluster of its own. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { withExpectedFailures } from '../../check/expected/compare-run.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { fixedSizeOf } from '../../hosts/cluster-size.ts';
import { temporaryFolder } from '../../raftgo/temporary-folder.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { judgeStored } from '../../results/run-store/stored-run.ts';
import { reportRun } from '../check-run.ts';
import { openRun, withReproducer } from '../cluster-stage.ts';
import type { StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import type { StageContext } from '../stage.ts';
import { withReplayCommand } from './replay-command.ts';
import { describeWait, shrinkScenario, whyUnshrinkable } from './shrink-scenario.ts';
import type { ScenarioRunner } from './trials.ts';

/** A candidate waits for part of its time. One thread drives all clusters, which limits their number. */
const clustersPerCore = { process: 1.5, docker: 1 };
const clustersMax = 4;

/**
 * Searches for a reproducer on a single node and for a scenario, and adds both to the reports of a failed run. The
 * verdict never changes.
 * @param file where the reproducer is written; by default, in the run's folder
 */
export async function withShrunkFailure<Evidence extends CheckedRun>(
  node: BuiltNode,
  context: StageContext,
  checked: StageResult<Evidence>,
  file?: string,
): Promise<StageResult<Evidence>> {
  const { whole, judgement } = checked.evidence;
  if (judgement.verdict !== 'fail' || context.shrinks === false) return checked;
  const { signal, logLine, onProgress } = context;
  const takesTime = whyUnshrinkable(judgement) === undefined && !signal.aborted;
  if (takesTime) logLine?.(`The run failed: ${checked.screen?.headline}\nReport: ${checked.report}`);
  const { evidence } = await withReproducer(node, context, checked, file === undefined ? {} : { file });
  if (takesTime) (onProgress ?? logLine)?.(describeWait(), 'progress');
  const { directory } = evidence.info;
  const shrunk = await shrinkOnClusters(node, { ...context, out: directory }, whole);
  const shrunkScenario = withReplayCommand(shrunk, directory, node.spec, context);
  const reported = await reportRun(whole, { ...evidence.info, shrunkScenario }, context);
  return { ...reported, evidence: { ...evidence, ...reported.evidence } };
}

/** The candidates' files are in `context.out` while they run. */
export async function shrinkOnClusters(
  node: BuiltNode,
  context: StageContext,
  failed: Judgement,
  ms?: number,
): Promise<ShrunkScenario> {
  const size = await fixedSizeOf(node.spec);
  const runner: ScenarioRunner = {
    isExact: false,
    // The services of a Compose file may share files of the host.
    lanes:
      node.program.kind === 'compose'
        ? 1
        : Math.min(clustersMax, Math.floor(clustersPerCore[node.kind] * availableParallelism())),
    run: async (plan, signal) =>
      size === undefined || plan.nodes.length === size
        ? runCandidate(node, { ...context, signal, onProgress: undefined }, plan)
        : undefined,
  };
  return shrinkScenario(failed, runner, { signal: context.signal, ms });
}

async function runCandidate(
  node: BuiltNode,
  context: StageContext,
  wanted: Plan,
): Promise<Judgement | undefined> {
  const { signal, expected, out } = context;
  await using folder = await temporaryFolder(join(out, 'shrinking-'));
  // A second Ctrl-C exits at once.
  const remove = (): void => rmSync(folder.path, { recursive: true, force: true, maxRetries: 3 });
  process.once('exit', remove);
  try {
    const run = await openRun(
      node,
      { ...context, stopsAtFailure: true },
      { plan: wanted, fixed: { runId: basename(folder.path) } },
    );
    const { history, rest, failure } = await run.start(signal);
    if (signal.aborted) return undefined;
    if (failure !== undefined) throw failure;
    return withExpectedFailures(
      await judgeStored({ plan: run.plan, history, rest }, run.directory),
      expected,
    );
  } finally {
    process.off('exit', remove);
  }
}
