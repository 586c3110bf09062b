/** The front of the stage `cluster` for `test` and `replay`: builds the node, shows each run, and prints its verdict. */
import { resolve } from 'node:path';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { copiesOf } from '../formats/plan/scenario/copies.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { requireSize } from '../hosts/cluster-size.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import { buildNode } from '../prepare/build-node.ts';
import { clusterStage, runsCopies, type ClusterRun } from '../stages/cluster/cluster-stage.ts';
import type { RunWatcher } from '../stages/cluster/run-watcher.ts';
import type { ClusterEvidence } from '../stages/open-run.ts';
import { exitCodeOf, type StageResult } from '../stages/result.ts';
import type { StageContext } from '../stages/stage.ts';
import { messageOf } from '../support/lab-error.ts';
import { openExpectedFailures } from './expected-failures.ts';
import { interruptSignal } from './interrupt.ts';
import { eraseProgress, logLine } from './log-line.ts';
import { openBrowser } from './open-browser.ts';
import { logFailure } from './print-failure.ts';
import { printRun } from './report.ts';
import type { ExpectedFailuresOptions, RunFlags } from './run-options.ts';
import { openScreen } from './screen.ts';

type Flags = RunFlags & ExpectedFailuresOptions;

/** @returns the exit code */
export async function executeRun(spec: NodeSpec, flags: Flags, run: ClusterRun): Promise<number> {
  using front = new ClusterFront(spec, flags);
  return exitCodeOf(await front.run(run));
}

/** Until it is disposed of, Ctrl-C stops a run cleanly. */
export class ClusterFront implements Disposable {
  readonly #spec: NodeSpec;
  readonly #flags: Flags;
  readonly #interrupt = interruptSignal();
  #node: BuiltNode | undefined;

  constructor(spec: NodeSpec, flags: Flags) {
    this.#spec = spec;
    this.#flags = flags;
  }

  get signal(): AbortSignal {
    return this.#interrupt.signal;
  }

  /** @param isQuietIfPassed whether the summary is left out if the run passes */
  async run(planned: ClusterRun, isQuietIfPassed = false): Promise<StageResult<ClusterEvidence>> {
    const { json, keepGoing, firstPort, shrink: shrinks } = this.#flags;
    // The user can still restart with other flags.
    for (const note of planned.notes ?? []) logLine(note);
    await requireSize(this.#spec, planned.plan.nodes.length);
    // An earlier run may have updated the file.
    const expected = await openExpectedFailures(this.#flags);
    const out = await openResultsFolder(this.#flags.out);
    const context = { out, expected, shrinks, logLine, onFailureFound: logFailure, signal: this.signal };
    // The browser opens only once. The page of the first run links to the others.
    const opens = this.#flags.open && this.#node === undefined;
    const node = (this.#node ??= await this.#build(context));
    const watcher = this.#watcher(out, opens, planned.driver);
    const run = { ...planned, keepGoing, firstPort, watcher, isOneCluster: opens, shrinksFailure: true };
    // A single run has its screen instead.
    const onProgress = runsCopies(run) ? (text: string) => logLine(text, 'progress') : undefined;
    if (runsCopies(run)) logLine(`Running ${copiesOf(run.plan)} copies of the scenario, until one fails.`);
    const result = await clusterStage(node, { ...context, onProgress }, run);
    await printRun(result, { json, expected, isQuietIfPassed });
    return result;
  }

  [Symbol.dispose](): void {
    this.#interrupt[Symbol.dispose]();
  }

  async #build(context: StageContext): Promise<BuiltNode> {
    const node = await buildNode(this.#spec, { ...context, prefersContainers: true });
    if (node.whyProcesses !== undefined) logLine(`Using processes: ${node.whyProcesses}`);
    return node;
  }

  #watcher(out: string, opens: boolean, driver: ClusterRun['driver']): RunWatcher {
    return {
      onStart: async (run) => {
        if (opens || driver !== undefined) await serveLivePage(out, run.runId, opens, driver);
        eraseProgress();
        return openScreen(run, this.#flags.json ? process.stderr : process.stdout);
      },
      onCheck: () => {
        if (process.stderr.isTTY) logLine('Checking the history…', 'progress');
        // Nothing is left to clean up. A handler could not run during the check, so Ctrl-C would seem to do nothing.
        return this.#interrupt.suspend();
      },
    };
  }
}

/** If the page cannot be served, the run continues without it. */
async function serveLivePage(
  out: string,
  runId: string,
  opens: boolean,
  driver: ClusterRun['driver'],
): Promise<void> {
  try {
    // Loaded lazily, because these modules are slow to load and most runs do not need them.
    const { startServerProcess } = await import('../results/serve/server-process.ts');
    const { performAction } = await import('../results/serve/perform-action.ts');
    const drive = driver && ((act: Parameters<typeof performAction>[1]) => performAction(driver, act));
    const { link, oneTimeLink } = await startServerProcess(resolve(out), runId, drive);
    logLine(`Live: ${link}`);
    if (opens) await openBrowser(oneTimeLink);
  } catch (error) {
    logLine(`The run continues without its live page: ${messageOf(error)}`);
  }
}
