/** Executes a run for `test` and `replay`: creates its folder, shows its progress, and reports the verdict. */
import { resolve } from 'node:path';
import { copiesOf } from '../formats/plan/scenario/copies.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { requireSize } from '../hosts/cluster-size.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { buildNode } from '../prepare/build-node.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import type { ManualDriver } from '../run/manual-driver.ts';
import { Progress } from '../run/progress.ts';
import type { RunOutcome } from '../run/run.ts';
import {
  openRun,
  type ClusterEvidence,
  type OpenRun,
  type RunOptions as StageOptions,
} from '../stages/cluster-stage.ts';
import { runCopies } from '../stages/pool/run-copies.ts';
import { exitCodeOf, type StageResult } from '../stages/result.ts';
import { savedKindOf } from '../formats/plan/scenario/shrunk.ts';
import { withShrunkFailure } from '../stages/shrink/shrink-on-clusters.ts';
import { messageOf } from '../support/lab-error.ts';
import { openExpectedFailures } from './expected-failures.ts';
import type { ExpectedFailuresOptions, RunFlags } from './run-options.ts';
import { interruptSignal } from './interrupt.ts';
import { eraseProgress, logLine } from './log-line.ts';
import { logFailure } from './print-failure.ts';
import { printRun } from './report.ts';
import { openScreen } from './screen.ts';

export interface ExecuteOptions
  extends
    RunFlags,
    ExpectedFailuresOptions,
    Pick<StageOptions, 'plan' | 'replayed' | 'diskFaultsOptional' | 'notes'> {
  /**
   * Set for `--manual`: the faults come from the run's web page until Ctrl-C, instead of from the plan's
   * schedule.
   */
  readonly driver?: ManualDriver;
  /** Whether the summary is left out if the run passes. */
  readonly isQuietIfPassed?: boolean;
  readonly onInterrupt?: () => void;
}

/** @returns the exit code */
export async function executeRun(spec: NodeSpec, options: ExecuteOptions): Promise<number> {
  return exitCodeOf(await runAndPrint(spec, options));
}

export async function runAndPrint(
  spec: NodeSpec,
  options: ExecuteOptions,
): Promise<StageResult<ClusterEvidence>> {
  await requireSize(spec, options.plan.nodes.length);
  const expected = await openExpectedFailures(options);
  const out = await openResultsFolder(options.out);
  // From here on, Ctrl-C stops the run cleanly. Before this point there is nothing to clean up.
  using interrupt = interruptSignal();
  const context = {
    out,
    expected,
    logLine,
    shrinks: options.shrink,
    onFailureFound: logFailure,
    signal: interrupt.signal,
  };
  const node = await buildNode(spec, { ...context, prefersContainers: true });
  if (node.whyProcesses !== undefined) logLine(`Using processes: ${node.whyProcesses}`);
  // A scenario that was saved from a failure is a reproducer already.
  const isNew = savedKindOf(options.plan) === undefined;
  if (runsCopies(options)) {
    logLine(`Running ${copiesOf(options.plan)} copies of the scenario, until one fails.`);
    const copy = await runCopies(
      node,
      { ...context, onProgress: (text) => logLine(text, 'progress') },
      options,
    );
    const result = isNew ? await withShrunkFailure(node, context, copy) : copy;
    await printRun(result, { ...options, expected });
    if (interrupt.signal.aborted) options.onInterrupt?.();
    return result;
  }
  const run = await openRun(node, context, options);
  await showRun(options, out, run);
  const outcome = await runWithProgress(options, node, run, interrupt.signal);
  // Remove the signal handlers, since nothing is left to clean up. Checking the history blocks the event
  // loop, so a handler could not run and Ctrl-C would seem to do nothing.
  interrupt[Symbol.dispose]();
  if (process.stderr.isTTY) logLine('Checking the history…', 'progress');
  const checked = await run.finish(outcome, options.driver?.executedPlan());
  using shrinking = interruptSignal();
  const signal = AbortSignal.any([interrupt.signal, shrinking.signal]);
  const result =
    isNew || options.shrink ? await withShrunkFailure(node, { ...context, signal }, checked) : checked;
  await printRun(result, { ...options, expected });
  if (signal.aborted) options.onInterrupt?.();
  return result;
}

/** A live page, fixed ports and recorded targets are about a single cluster. */
function runsCopies({ plan, open, firstPort, replayed }: ExecuteOptions): boolean {
  return !open && (firstPort ?? replayed) === undefined && copiesOf(plan) > 1;
}

async function runWithProgress(
  { plan, driver, json }: ExecuteOptions,
  { name, kind }: BuiltNode,
  run: OpenRun,
  signal: AbortSignal,
): Promise<RunOutcome> {
  const progress = new Progress();
  progress.isOpenEnded = driver !== undefined;
  // Redrawing the live screen erases the message printed on Ctrl-C, so show the interruption on the screen
  // too.
  signal.addEventListener('abort', () => (progress.isInterrupted = true), { once: true });
  const beganNs = process.hrtime.bigint();
  eraseProgress();
  const screen = openScreen({
    plan,
    title: `raft-lab  ${plan.voters.length} × ${name} in ${kind === 'docker' ? 'containers' : 'processes'}, seed ${plan.seed}  →  ${run.directory}`,
    progress,
    stream: json ? process.stderr : process.stdout,
    nowNs: () => Number(process.hrtime.bigint() - beganNs),
  });
  try {
    const stop = driver === undefined ? signal : finishOnInterrupt(driver, signal);
    return await run.start(stop, driver, { onEvent: (event) => progress.see(event) });
  } finally {
    driver?.finish();
    screen.close();
  }
}

/**
 * Makes Ctrl-C end a manually driven run normally, so that the recovery phase and the final reads still run.
 * @returns a signal that never aborts, so that the run does not count as interrupted
 */
function finishOnInterrupt(driver: ManualDriver, signal: AbortSignal): AbortSignal {
  if (signal.aborted) driver.finish();
  signal.addEventListener('abort', () => driver.finish(), { once: true });
  return new AbortController().signal;
}

/** Serves the run's live page, for `--open` and `--manual`. If that fails, the run continues without it. */
async function showRun({ open, driver }: ExecuteOptions, out: string, { runId }: OpenRun): Promise<void> {
  if (!open && driver === undefined) return;
  try {
    // Loaded lazily, because these modules are slow to load and most runs do not need them.
    const { startServerProcess } = await import('../results/serve/server-process.ts');
    const { performAction } = await import('../results/serve/perform-action.ts');
    const { openBrowser } = await import('../results/serve/open-browser.ts');
    const drive = driver && ((act: Parameters<typeof performAction>[1]) => performAction(driver, act));
    const { link, oneTimeLink } = await startServerProcess(resolve(out), runId, drive);
    logLine(`Live: ${link}`);
    const problem = open ? await openBrowser(oneTimeLink) : undefined;
    if (problem !== undefined)
      logLine(`Could not open a browser because ${problem}. Open the link above instead.`);
  } catch (error) {
    logLine(`The run continues without its live page: ${messageOf(error)}`);
  }
}
