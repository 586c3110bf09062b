/**
 * The stage `cluster`: runs a plan on real nodes, checks the run, and shrinks a failure. `verify`, `test`, `replay`,
 * the rubrics and the testkit differ only in the options that they pass.
 */
import { skippedCheck } from '../../check/check-result.ts';
import { finalOutage } from '../../check/facts/outage.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { copiesOf } from '../../formats/plan/scenario/copies.ts';
import { savedKindOf } from '../../formats/plan/scenario/shrunk.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describeProgress } from '../../run/describe-progress.ts';
import type { ManualDriver } from '../../run/manual-driver.ts';
import { Progress } from '../../run/progress.ts';
import type { RunOutcome } from '../../run/run.ts';
import { openRun, type ClusterEvidence, type OpenRun, type RunOptions } from '../open-run.ts';
import { runCopies } from '../pool/run-copies.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import { interrupted, type StageContext } from '../stage.ts';
import type { Omission } from './plan-request.ts';
import type { RunWatcher } from './run-watcher.ts';

export interface ClusterRun extends RunOptions {
  /** The faults that a generated plan lacks, because the node cannot have them. */
  readonly leftOut?: readonly Omission[];
  /** Injects the faults instead of the plan, until the context's signal aborts. */
  readonly driver?: ManualDriver | undefined;
  readonly watcher?: RunWatcher | undefined;
  /** Whether a scenario runs only once, although it asks for copies. */
  readonly isOneCluster?: boolean | undefined;
  /** Whether a failed run is turned into a scenario file. */
  readonly shrinksFailure?: boolean | undefined;
}

/** After an abort, the result is that of the history so far. */
export async function clusterStage(
  node: BuiltNode,
  context: StageContext,
  { leftOut = [], ...run }: ClusterRun,
): Promise<StageResult<ClusterEvidence>> {
  const omissions = leftOut.map(
    ({ kinds, reason, remedy }) => `The plan has no ${kinds.join(' and no ')}, because ${reason}. ${remedy}`,
  );
  const checked = runsCopies(run)
    ? await runCopies(node, context, run)
    : await runOnce(node, context, { ...run, notes: [...(run.notes ?? []), ...omissions] });
  const result = needsScenario(run, context) ? await withShrunkFailure(node, context, checked) : checked;
  // The run's own reports have the omissions as notes, and the stage has them as skipped checks.
  const skips = leftOut.flatMap(({ kinds, reason, remedy }) =>
    kinds.map((kind) => skippedCheck(kind, 'feature', { reason, remedy })),
  );
  const notes = result.notes?.filter((note) => !omissions.includes(note));
  return { ...result, checks: [...skips, ...result.checks], notes };
}

/** Fixed ports and recorded targets are about a single cluster. */
export function runsCopies({ plan, isOneCluster = false, firstPort, replayed }: ClusterRun): boolean {
  return !isOneCluster && (firstPort ?? replayed) === undefined && copiesOf(plan) > 1;
}

/** For a caller that has no use for half a run, unless it has failed. */
export function unlessInterrupted(
  result: StageResult<ClusterEvidence>,
  context: StageContext,
): StageResult<ClusterEvidence> {
  if (outcomeOf(result) === 'failed' || !context.signal.aborted) return result;
  const { outcome, info } = result.evidence;
  context.onClusterInterrupted?.(finalOutage(outcome.history));
  throw interrupted(`during the run ${info.directory}`);
}

/** A scenario that was saved from a failure is a reproducer already. Only a single run of it is shrunk further. */
function needsScenario(run: ClusterRun, { shrinks = true }: StageContext): boolean {
  if (run.shrinksFailure !== true) return false;
  return savedKindOf(run.plan) === undefined || (shrinks && !runsCopies(run));
}

async function runOnce(
  node: BuiltNode,
  context: StageContext,
  run: ClusterRun,
): Promise<StageResult<ClusterEvidence>> {
  const opened = await openRun(node, context, run);
  const outcome = await runWatched(node, context, run, opened);
  using _ = run.watcher?.onCheck?.();
  return await opened.finish(outcome, run.driver?.executedPlan());
}

async function runWatched(
  node: BuiltNode,
  { signal, onProgress }: StageContext,
  { driver, watcher }: ClusterRun,
  opened: OpenRun,
): Promise<RunOutcome> {
  const { plan, runId, directory } = opened;
  const progress = new Progress();
  progress.isOpenEnded = driver !== undefined;
  // The faults of a driver end normally, so that the recovery phase and the final reads still run.
  using _abort = whenAborted(signal, () => {
    progress.isInterrupted = true;
    driver?.finish();
  });
  using _watch = await watcher?.onStart?.({ node, plan, runId, directory, progress });
  const onEvent = (event: HistoryEvent): void => {
    progress.see(event);
    // Until the faults begin, the set-up says what it waits for.
    if (progress.phase !== 'start' || event.f === 'phase')
      onProgress?.(describeProgress(plan, progress, event.time));
  };
  try {
    return await opened.start(driver === undefined ? signal : new AbortController().signal, driver, {
      onEvent,
    });
  } finally {
    driver?.finish();
  }
}

function whenAborted(signal: AbortSignal, listener: () => void): Disposable {
  if (signal.aborted) listener();
  signal.addEventListener('abort', listener);
  return { [Symbol.dispose]: () => signal.removeEventListener('abort', listener) };
}
