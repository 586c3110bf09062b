/** A run from the command line, from its folder to its last screen. `test` and `replay` share it. */
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ManualDriver } from '../run/hand-conductor.ts';
import { messageOf } from '../support/lab-error.ts';
import { pinsOf, pinsSomething, type Pins } from '../run/nemesis/pins.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { RunOutcome } from '../run/run.ts';
import type { ChosenCluster, NodeChoice } from '../cluster/choose-cluster.ts';
import { chooseNode } from '../course/choose-node.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { nodeRecord, testedNode } from '../results/run-store/node-record.ts';
import { Progress } from '../run/progress.ts';
import { reproducerOfRun } from '../conformance/shrink/reproducer-of-run.ts';
import { createRunDirectory, keepPlan, type RunDirectory } from '../results/run-store/run-directory.ts';
import { runInto } from '../results/run-store/stored-run.ts';
import { shellWord } from '../support/shell-word.ts';
import { interruptSignal } from './interrupt.ts';
import { replayNotes } from './replay-notes.ts';
import { report } from './report.ts';
import { sameNode, type RunOptions } from './run-options.ts';
import { openScreen } from './screen.ts';
import { say } from './say.ts';

export interface ConductOptions extends RunOptions {
  readonly plan: Plan;
  readonly choice: NodeChoice;
  /** Replaces the plan's schedule if the run is driven from its page until Ctrl-C. */
  readonly conductor?: ManualDriver;
  /** In a replay: the recorded run, and the targets of its steps. */
  readonly replayed?: { readonly run: string; readonly pins: Pins };
  /** Whether the run may pass without its disk faults, because the user did not ask for them by name. */
  readonly diskFaultsOptional?: boolean;
  /** Remarks for the run's reader that are known before it begins. */
  readonly notes?: readonly string[];
}

/** @returns the exit code */
export async function conductRun(options: ConductOptions): Promise<number> {
  const { choice, env, out, json, conductor } = options;
  // From here on a Ctrl-C ends the run in good order; before, there is nothing to put in order.
  using interrupt = interruptSignal();
  const chosen = await chooseNode(choice, say, interrupt.signal);
  if (chosen.reason !== undefined) say(`Using processes: ${chosen.reason}`);
  const record = nodeRecord(choice, chosen, env);
  const directory = await createRunDirectory(out, chosen.name, options.plan, record);
  await showRun(options, directory);
  const outcome = await watched(options, chosen, directory, interrupt.signal);
  const plan = conductor?.played() ?? options.plan;
  if (conductor !== undefined) await keepPlan(directory.path, plan);
  // A command that cannot be run is its user's to mend; there is no run to report on.
  if (outcome.failure?.code === 'usage') throw outcome.failure;
  // The logs of the nodes are whole when nothing is left of them.
  await removedWithin(outcome);
  // Judging blocks the event loop, so a handler would delay a signal until the verdict. Nothing is left to clean up.
  interrupt[Symbol.dispose]();
  const folder = join(out, directory.runId);
  return await report(
    { plan, history: outcome.history, rest: outcome.rest },
    {
      json,
      ...(options.shrink && {
        shrink: async (judgement, onError) => {
          using again = interruptSignal();
          const signal = AbortSignal.any([interrupt.signal, again.signal]);
          const file = join(folder, 'small-test.json');
          return await reproducerOfRun(judgement, { ...chosen, env }, { file, record, signal, say, onError });
        },
      }),
      info: {
        runId: directory.runId,
        cluster: chosen.kind,
        node: testedNode(record),
        directory: folder,
        durationsMs: outcome.durationsMs,
        replay: replayCommand(options, chosen.kind, directory, outcome),
        command: labCommand,
        notes: notesOf(options, outcome),
      },
    },
  );
}

/** The reason why a run is shorter than its plan, and the targets that a replay could not reach. */
function notesOf({ replayed, notes = [] }: ConductOptions, outcome: RunOutcome): string[] {
  return [
    ...notes,
    ...(replayed === undefined ? [] : replayNotes(replayed.run, replayed.pins, outcome.history)),
    ...shortened(outcome),
  ];
}

function shortened({ interrupted, stoppedBy, endedSince }: RunOutcome): string[] {
  if (stoppedBy !== undefined) {
    return [
      `The run was stopped at line ${stoppedBy.event} of its history, when no order was left that explains the answers on key ${stoppedBy.key}; with --keep-going it goes on.`,
    ];
  }
  if (endedSince !== undefined) return [`The run ended early, since ${endedSince}.`];
  return interrupted ? ['The run was interrupted; it is judged by what it had.'] : [];
}

async function watched(
  options: ConductOptions,
  chosen: ChosenCluster,
  directory: RunDirectory,
  signal: AbortSignal,
): Promise<RunOutcome> {
  const { plan, env, firstPort, keepGoing, replayed, conductor, diskFaultsOptional = false } = options;
  const progress = new Progress();
  progress.isOpenEnded = conductor !== undefined;
  // The screen covers the message about the interrupt, so it shows the interrupt itself.
  signal.addEventListener('abort', () => (progress.isInterrupted = true), { once: true });
  const beganNs = process.hrtime.bigint();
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
      signal: conductor === undefined ? signal : finishing(conductor, signal),
      keepGoing,
      diskFaultsOptional,
      ...(conductor === undefined ? {} : { conductor }),
      ...(replayed === undefined ? {} : { pins: replayed.pins }),
      onEvent: (event) => progress.see(event),
    });
  } finally {
    conductor?.finish();
    screen.close();
  }
}

/**
 * A run that is driven by hand has no end of its own. Its user's Ctrl-C is no interruption but this end, with recovery and
 * final reads.
 * @returns a signal that is never given
 */
function finishing(conductor: ManualDriver, signal: AbortSignal): AbortSignal {
  if (signal.aborted) conductor.finish();
  signal.addEventListener('abort', () => conductor.finish(), { once: true });
  return new AbortController().signal;
}

/**
 * The command that runs the same plan on the same node. If any fault had a target, it has the same one again.
 */
function replayCommand(
  { choice, env, out, keepGoing }: ConductOptions,
  cluster: ChosenCluster['kind'],
  { runId }: RunDirectory,
  { history }: RunOutcome,
): string {
  const goesOn = keepGoing ? ['--keep-going'] : [];
  const folder = join(out, runId);
  if (pinsSomething(pinsOf(history))) return [`${labCommand} replay`, shellWord(folder), ...goesOn].join(' ');
  return [
    `${labCommand} test`,
    ...flag('--plan', join(folder, 'plan.json')),
    ...flag('--cluster', cluster),
    ...sameNode(choice, env),
    ...goesOn,
  ].join(' ');
}

const removeWithinMs = 30_000;

/**
 * Waits until nothing of the cluster is left. The verdict stands even if removal fails or takes long; then the
 * watchdog removes the rest after the lab has ended.
 */
async function removedWithin({ removed }: RunOutcome): Promise<void> {
  const late = sleep(removeWithinMs, `the cluster was not removed within ${removeWithinMs / 1_000} s`, {
    ref: false,
  });
  const problem = await Promise.race([removed.then(() => undefined, messageOf), late]);
  if (problem !== undefined) say(`Cleaning up went wrong: ${problem}`);
}

/** Puts the run on a page if the user asked for one. No run fails for want of it. */
async function showRun({ out, open, conductor }: ConductOptions, { runId }: RunDirectory): Promise<void> {
  if (!open && conductor === undefined) return;
  try {
    // Pages take their time to load, and most runs need none.
    const { startCompanion } = await import('../results/serve/companion.ts');
    const { driveByHand } = await import('../results/serve/drive-by-hand.ts');
    const { openBrowser } = await import('../results/serve/open-browser.ts');
    const drive = conductor && ((act: Parameters<typeof driveByHand>[1]) => driveByHand(conductor, act));
    const link = await startCompanion(resolve(out), runId, drive);
    say(`Live: ${link}`);
    const problem = open ? await openBrowser(link) : undefined;
    if (problem !== undefined)
      say(`No browser was opened, since ${problem}. The link above leads to the page.`);
  } catch (error) {
    say(`The run goes on without its page: ${messageOf(error)}`);
  }
}
