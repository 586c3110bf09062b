/** Shrinks a failed run of real nodes. Each candidate gets a cluster of the pool. */
import type { Judgement } from '../../check/verdict.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { fixedSizeOf } from '../../hosts/cluster-size.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { reportRun } from '../check-run.ts';
import { withReproducer } from '../cluster-stage.ts';
import { ClusterPool } from '../pool/cluster-pool.ts';
import { ensureProbed } from '../pool/probe.ts';
import type { StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import type { StageContext } from '../stage.ts';
import { withReplayCommand } from './replay-command.ts';
import {
  describeWait,
  shrinkMs,
  shrinkScenario,
  unshrunkScenario,
  whyUnshrinkable,
} from './shrink-scenario.ts';
import type { ScenarioRunner } from './trials.ts';

/** Even at the end of a command's time, one round of copies runs. */
const shrinkMsMin = 45_000;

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
  const { whole, judgement, info } = checked.evidence;
  if (judgement.verdict !== 'fail') return checked;
  const { signal, logLine, onProgress, endMs = Infinity } = context;
  const save = async (evidence: Evidence, scenario: ShrunkScenario): Promise<StageResult<Evidence>> => {
    const shrunkScenario = withReplayCommand(scenario, info.directory, node.spec, context);
    const reported = await reportRun(whole, { ...evidence.info, shrunkScenario }, context);
    return { ...reported, evidence: { ...evidence, ...reported.evidence } };
  };
  // A job that is killed while it shrinks still leaves a regression test.
  const unshrunk = unshrunkScenario(whole);
  const saved = unshrunk === undefined ? checked : await save(checked.evidence, unshrunk);
  if (context.shrinks === false) return saved;
  const takesTime = whyUnshrinkable(judgement) === undefined && !signal.aborted;
  if (takesTime) logLine?.(`The run failed: ${checked.screen?.headline}\nReport: ${checked.report}`);
  const { evidence } = await withReproducer(node, context, saved, file === undefined ? {} : { file });
  const ms = Math.min(
    shrinkMs,
    Math.max(shrinkMsMin, 1_000 * Math.floor((endMs - performance.now()) / 1_000)),
  );
  if (takesTime) (onProgress ?? logLine)?.(describeWait(ms), 'progress');
  const shrunk = await shrinkOnClusters(node, { ...context, out: info.directory }, whole, ms);
  return save(evidence, 'reason' in shrunk ? (unshrunk ?? shrunk) : shrunk);
}

/** The candidates' files are in `context.out` while they run. */
export async function shrinkOnClusters(
  node: BuiltNode,
  context: StageContext,
  failed: Judgement,
  ms?: number,
): Promise<ShrunkScenario> {
  const size = await fixedSizeOf(node.spec);
  using pool = new ClusterPool(node, context);
  let probing: Promise<boolean> | undefined;
  let forms = false;
  const runner: ScenarioRunner = {
    isExact: false,
    lanes: () => forms && pool.admits(),
    async run(plan, signal) {
      if (size !== undefined && plan.nodes.length !== size) return undefined;
      forms = await (probing ??= ensureProbed(node, pool, plan, { adapterCheck: 'operations' }));
      const run = await pool.run(plan, signal);
      await using _ = { [Symbol.asyncDispose]: () => run.discard() };
      if (signal.aborted) return undefined;
      if (run.outcome.failure !== undefined) throw run.outcome.failure;
      return await run.judge();
    },
  };
  return await shrinkScenario(failed, runner, { signal: context.signal, ms });
}
