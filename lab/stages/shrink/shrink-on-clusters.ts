/** Shrinks a failed run of real nodes. Each candidate gets a cluster of the pool. */
import { availableParallelism } from 'node:os';
import { nsPerMs } from '../../check/format.ts';
import type { Judgement } from '../../check/verdict.ts';
import { storeStallMs } from '../../formats/history/limits.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { fixedSizeOf } from '../../hosts/cluster-size.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { ClusterPool, type PooledRun } from '../pool/cluster-pool.ts';
import type { CheckedRun, StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { withReplayCommand } from './replay-command.ts';
import { describeWait, shrinkMs, shrinkScenario, unshrunkScenario } from './shrink-scenario.ts';
import type { ScenarioRunner } from './trials.ts';
import { shrunkRunFolder } from '../../results/report/failed-scenario.ts';
import { withShrunkRun } from './shrunk-run.ts';
import { messageOf } from '../../support/lab-error.ts';
import { screenOf } from '../findings.ts';

/** A slow store gets the time for this many runs one after another, each with its start and so many election timeouts. */
const slowStore = { runs: 5, timeouts: 15, msMax: 360_000 };

/** The pool starts a dozen clusters at once, but a few with this many requests per second can keep a core busy. */
const heavy = { rate: 200, perCore: 2 };

/** Shrinks a failed run to a scenario, and adds that to its reports. The verdict never changes. */
export async function withShrunkFailure<Evidence extends CheckedRun>(
  node: BuiltNode,
  context: StageContext,
  checked: StageResult<Evidence>,
): Promise<StageResult<Evidence>> {
  const { whole, judgement, info } = checked.evidence;
  if (judgement.verdict !== 'fail') return checked;
  const { signal, logLine, onProgress, onFailureFound } = context;
  const save = (
    result: StageResult<Evidence>,
    scenario: ShrunkScenario,
    example?: CheckedRun,
  ): Promise<StageResult<Evidence>> =>
    withShrunkRun(result, withReplayCommand(scenario, info.directory, node.spec, context), example, context);
  // A job that is killed while it shrinks still leaves a regression test.
  const unshrunk = unshrunkScenario(whole);
  const saved = unshrunk === undefined ? checked : await save(checked, unshrunk);
  if (context.shrinks === false) return saved;
  const ms = timeLimitOf(judgement);
  if (unshrunk !== undefined && !signal.aborted) {
    const screen = screenOf(saved);
    if (screen !== undefined) onFailureFound?.(screen);
    (onProgress ?? logLine)?.(describeWait(ms), 'progress');
  }
  const { shrunk, example } = await shrinkOnClusters(node, { ...context, out: info.directory }, whole, ms);
  return save(saved, 'reason' in shrunk ? (unshrunk ?? shrunk) : shrunk, example);
}

function timeLimitOf({ facts: { history, phases, plan } }: Judgement): number {
  const lossMs = history.some(({ f }) => f === 'read-again') ? storeStallMs : 0;
  const runMs = (phases.get('start')?.toNs ?? 0) / nsPerMs + slowStore.timeouts * plan.electionMs[1] + lossMs;
  return Math.min(slowStore.msMax, Math.max(shrinkMs, 1_000 * Math.round((slowStore.runs * runMs) / 1_000)));
}

/** The candidates' files are in `context.out` while they run. One failed run of the result stays there. */
export async function shrinkOnClusters(
  node: BuiltNode,
  context: StageContext,
  failed: Judgement,
  ms?: number,
): Promise<{ readonly shrunk: ShrunkScenario; readonly example: CheckedRun | undefined }> {
  const size = await fixedSizeOf(node.spec);
  using pool = new ClusterPool(node, context);
  let heavyRuns = 0;
  let example: CheckedRun | undefined;
  const failures = new WeakMap<Judgement, PooledRun>();
  const runner: ScenarioRunner = {
    isExact: false,
    isSizeFixed: size !== undefined,
    lanes: () => heavyRuns < heavy.perCore * availableParallelism() && pool.admits(),
    async run(plan, signal) {
      if (size !== undefined && plan.nodes.length !== size) return undefined;
      const weight = Number(plan.workload.rate >= heavy.rate);
      heavyRuns += weight;
      using _ = { [Symbol.dispose]: () => (heavyRuns -= weight) };
      const run = await pool.run(plan, signal);
      await using cleanup = new AsyncDisposableStack();
      cleanup.defer(() => run.discard());
      // A run that had to make room in the pool, or that a shortage has ended, says nothing about its candidate.
      if (signal.aborted || run.wasCancelled) return undefined;
      if (run.outcome.failure !== undefined && run.outcome.history.some(({ f }) => f === 'shortage'))
        return undefined;
      if (run.outcome.failure !== undefined) throw run.outcome.failure;
      const judgement = await run.judge();
      if (judgement.verdict !== 'fail') return judgement;
      failures.set(judgement, run);
      cleanup.move();
      return judgement;
    },
    async onShrunk(judgement) {
      try {
        example = (await failures.get(judgement)?.report({ fixed: { runId: shrunkRunFolder } }))?.evidence;
      } catch (error) {
        // The original run has its verdict and its report, even if the disk is full by now.
        context.logLine?.(`The run of the shrunk scenario was not stored: ${messageOf(error)}`);
      }
    },
  };
  const shrunk = await shrinkScenario(failed, runner, { signal: context.signal, ms });
  return { shrunk, example };
}
