/**
 * Executes a run for `test`, `replay` and `play`: creates its folder, shows its progress, and reports the
 * verdict.
 */
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ManualDriver } from '../run/manual-driver.ts';
import { messageOf } from '../support/lab-error.ts';
import { pinsOf, hasReplayableFaults, type Pins } from '../run/nemesis/pins.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { RunOutcome } from '../run/run.ts';
import type { ChosenCluster, NodeChoice } from '../cluster/choose-cluster.ts';
import { chooseNode } from '../course/choose-node.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { nodeRecord, testedNode } from '../results/run-store/node-record.ts';
import { Progress } from '../run/progress.ts';
import { reproducerOfRun } from '../conformance/shrink/reproducer-of-run.ts';
import { createRunDirectory, writePlanFile, type RunDirectory } from '../results/run-store/run-directory.ts';
import { runInto } from '../results/run-store/stored-run.ts';
import { shellWord } from '../support/shell-word.ts';
import { interruptSignal } from './interrupt.ts';
import { replayNotes } from './replay-notes.ts';
import { report } from './report.ts';
import { sameNode, type RunOptions } from './run-options.ts';
import { openScreen } from './screen.ts';
import { eraseProgress, logLine } from './log-line.ts';
import { needsWholeRun } from '../check/expected/compare-run.ts';
import {
  openExpectedFailures,
  sameExpectedFailures,
  type ExpectedFailuresOptions,
} from './expected-failures.ts';

export interface ExecuteOptions extends RunOptions, ExpectedFailuresOptions {
  readonly plan: Plan;
  readonly choice: NodeChoice;
  /**
   * Set for `play`: the faults come from the run's web page until Ctrl-C, instead of from the plan's
   * schedule.
   */
  readonly driver?: ManualDriver;
  /**
   * Set only for a replay. Holds the folder of the recorded run, and the nodes that each plan step targeted
   * in that run.
   */
  readonly replayed?: { readonly run: string; readonly pins: Pins };
  /**
   * Whether the run can pass even if its disk faults are skipped. True if the disk faults were included by
   * default, not at the user's request.
   */
  readonly diskFaultsOptional?: boolean;
  /** Notes for the report that are known before the run starts. */
  readonly notes?: readonly string[];
  /** Whether the summary is left out if the run passes. */
  readonly isQuietIfPassed?: boolean;
}

/** @returns the exit code */
export async function executeRun(options: ExecuteOptions): Promise<number> {
  const { choice, env, out, json, driver } = options;
  const expected = await openExpectedFailures(options);
  const keepGoing = options.keepGoing || needsWholeRun(expected);
  // From here on, Ctrl-C stops the run cleanly. Before this point there is nothing to clean up.
  using interrupt = interruptSignal();
  const chosen = await chooseNode(choice, logLine, interrupt.signal);
  if (chosen.reason !== undefined) logLine(`Using processes: ${chosen.reason}`);
  const record = nodeRecord(choice, chosen, env);
  const directory = await createRunDirectory(out, chosen.name, options.plan, record);
  await showRun(options, directory);
  const outcome = await runWithProgress({ ...options, keepGoing }, chosen, directory, interrupt.signal);
  const plan = driver?.executedPlan() ?? options.plan;
  if (driver !== undefined) await writePlanFile(directory.path, plan);
  // A command that cannot be started is a usage error, and there is no run to report.
  if (outcome.failure?.code === 'usage') throw outcome.failure;
  // The nodes' logs are complete only after the cluster is removed.
  await waitForRemoval(outcome);
  // Remove the signal handlers, since nothing is left to clean up. Checking the history blocks the event
  // loop, so a handler could not run and Ctrl-C would seem to do nothing.
  interrupt[Symbol.dispose]();
  const folder = join(out, directory.runId);
  return await report(
    { plan, history: outcome.history, rest: outcome.rest },
    {
      json,
      expected,
      isQuietIfPassed: options.isQuietIfPassed,
      ...(options.shrink && {
        shrink: async (judgement, onError) => {
          using shrinkInterrupt = interruptSignal();
          const signal = AbortSignal.any([interrupt.signal, shrinkInterrupt.signal]);
          const file = join(folder, 'small-test.json');
          return await reproducerOfRun(
            judgement,
            { ...chosen, env },
            { file, record, signal, logLine, onError },
          );
        },
      }),
      info: {
        runId: directory.runId,
        cluster: chosen.kind,
        node: testedNode(record),
        directory: folder,
        durationsMs: outcome.durationsMs,
        replay: [
          replayCommand(options, chosen.kind, directory, outcome),
          ...sameExpectedFailures(expected),
        ].join(' '),
        command: labCommand,
        notes: notesOf(options, outcome),
      },
    },
  );
}

/** Returns the notes for the report, including how a replay differed and why the run ended early. */
function notesOf({ replayed, notes = [] }: ExecuteOptions, outcome: RunOutcome): string[] {
  return [
    ...notes,
    ...(replayed === undefined ? [] : replayNotes(replayed.run, replayed.pins, outcome.history)),
    ...earlyEndNotes(outcome),
  ];
}

function earlyEndNotes({ interrupted, stoppedBy, endedSince }: RunOutcome): string[] {
  if (stoppedBy !== undefined) {
    return [
      `The run was stopped at line ${stoppedBy.event} of its history, at a linearizability violation on key ${stoppedBy.key}. Use --keep-going to continue after a violation.`,
    ];
  }
  if (endedSince !== undefined) return [`The run ended early because ${endedSince}.`];
  return interrupted ? ['The run was interrupted. The verdict covers the history up to that point.'] : [];
}

async function runWithProgress(
  options: ExecuteOptions,
  chosen: ChosenCluster,
  directory: RunDirectory,
  signal: AbortSignal,
): Promise<RunOutcome> {
  const { plan, env, firstPort, keepGoing, replayed, driver, diskFaultsOptional = false } = options;
  const progress = new Progress();
  progress.isOpenEnded = driver !== undefined;
  // Redrawing the live screen erases the message printed on Ctrl-C, so show the interruption on the screen
  // too.
  signal.addEventListener('abort', () => (progress.isInterrupted = true), { once: true });
  const beganNs = process.hrtime.bigint();
  eraseProgress();
  const screen = openScreen({
    plan,
    title: `raft-lab  ${plan.voters.length} × ${chosen.name} in ${chosen.kind === 'docker' ? 'containers' : 'processes'}, seed ${plan.seed}  →  ${join(options.out, directory.runId)}`,
    progress,
    stream: options.json ? process.stderr : process.stdout,
    nowNs: () => Number(process.hrtime.bigint() - beganNs),
  });
  try {
    return await runInto(directory.path, chosen, {
      plan,
      clusterOptions: { env, ...(firstPort === undefined ? {} : { firstPort }) },
      signal: driver === undefined ? signal : finishOnInterrupt(driver, signal),
      keepGoing,
      diskFaultsOptional,
      ...(driver === undefined ? {} : { conductor: driver }),
      ...(replayed === undefined ? {} : { pins: replayed.pins }),
      onEvent: (event) => progress.see(event),
    });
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

/**
 * Returns the command that reruns the same plan on the same node, with the same fault targets if any were
 * recorded.
 */
function replayCommand(
  { choice, env, out, keepGoing }: ExecuteOptions,
  cluster: ChosenCluster['kind'],
  { runId }: RunDirectory,
  { history }: RunOutcome,
): string {
  const keepGoingFlag = keepGoing ? ['--keep-going'] : [];
  const folder = join(out, runId);
  if (hasReplayableFaults(pinsOf(history)))
    return [`${labCommand} replay`, shellWord(folder), ...keepGoingFlag].join(' ');
  return [
    `${labCommand} test`,
    ...flag('--plan', join(folder, 'plan.json')),
    ...flag('--cluster', cluster),
    ...sameNode(choice, env),
    ...keepGoingFlag,
  ].join(' ');
}

const removalTimeoutMs = 30_000;

/**
 * Waits until the cluster is removed. A failure or timeout does not affect the verdict: the watchdog removes
 * what is left after the lab exits.
 */
async function waitForRemoval({ removed }: RunOutcome): Promise<void> {
  const late = sleep(removalTimeoutMs, `the cluster was not removed within ${removalTimeoutMs / 1_000} s`, {
    ref: false,
  });
  const problem = await Promise.race([removed.then(() => undefined, messageOf), late]);
  if (problem !== undefined) logLine(`Cleanup failed: ${problem}`);
}

/** Serves the run's live page, for `--open` and `play`. If that fails, the run continues without it. */
async function showRun({ out, open, driver }: ExecuteOptions, { runId }: RunDirectory): Promise<void> {
  if (!open && driver === undefined) return;
  try {
    // Loaded lazily, because these modules are slow to load and most runs do not need them.
    const { startServerProcess } = await import('../results/serve/server-process.ts');
    const { performAction } = await import('../results/serve/perform-action.ts');
    const { openBrowser } = await import('../results/serve/open-browser.ts');
    const drive = driver && ((act: Parameters<typeof performAction>[1]) => performAction(driver, act));
    const link = await startServerProcess(resolve(out), runId, drive);
    logLine(`Live: ${link}`);
    const problem = open ? await openBrowser(link) : undefined;
    if (problem !== undefined)
      logLine(`Could not open a browser because ${problem}. Open the link above instead.`);
  } catch (error) {
    logLine(`The run continues without its live page: ${messageOf(error)}`);
  }
}
