/** Runs stages one after another until one fails, and prints a line for each and then the verdict. */
import { join, relative } from 'node:path';
import type { FailureScreen, Row } from '../../results/report/failure-screen.ts';
import { firstCause, LabError } from '../../support/lab-error.ts';
import { inconclusiveExitCode } from '../exit-codes.ts';
import { labRoot } from '../lab-root.ts';
import { printerFor, printLine } from '../log-line.ts';
import { printFailure } from '../print-failure.ts';
import { progressLine } from '../progress-line.ts';
import { notTestedLines, stageLine, verdictLine, type EndedStage } from './stage-lines.ts';
import type { Stage, StageResult } from './stage.ts';

export interface RunnerOptions {
  readonly title: string;
  /** Whether standard output is reserved for the results as JSON. */
  readonly json: boolean;
  /** The command that runs the same stages again. */
  readonly rerun: string;
  /** Further commands that are shown below a failure. */
  readonly afterFailure?: readonly Row[];
  /** Lines that are shown if no stage failed. */
  readonly afterPass: readonly string[];
  readonly signal: AbortSignal;
}

export interface StagesResult {
  readonly exitCode: number;
  /** Whether all stages ran, and each passed or was skipped. */
  readonly isComplete: boolean;
}

export async function runStages(stages: readonly Stage[], options: RunnerOptions): Promise<StagesResult> {
  const { title, json, rerun, afterFailure = [], afterPass, signal } = options;
  const print = printerFor(json);
  print(title);
  const ended: EndedStage[] = [];
  for (const stage of stages) {
    const result = await runStage(stage, signal);
    if (result === undefined) break;
    ended.push(result);
    print(stageLine(result));
    if (result.outcome === 'failed' || result.blocks === true) break;
  }
  const worst =
    ended.find(({ outcome }) => outcome === 'failed') ??
    ended.find(({ outcome }) => outcome === 'inconclusive');
  const isInterrupted = signal.aborted && worst?.outcome !== 'failed';
  const exitCode = isInterrupted
    ? inconclusiveExitCode
    : (worst?.exitCode ?? Math.max(0, ...ended.map((stage) => stage.exitCode)));
  const screen: FailureScreen | undefined = worst?.screen && {
    ...worst.screen,
    links: [
      ...worst.screen.links.filter(([, text]) => text !== rerun).map(withDocsPath),
      [worst.outcome === 'failed' ? 'after a fix' : 'rerun', rerun],
      ...afterFailure,
    ],
  };
  const notes = ended.flatMap((stage) => stage.notes ?? []).flatMap((note) => ['', note]);
  if (json) printLine(toJson(exitCode, ended, screen));
  else if (isInterrupted)
    printFailure({
      verdict: 'undecided',
      headline: 'Interrupted before all stages had run.',
      links: [['rerun', rerun]],
    });
  else if (screen !== undefined) printFailure(screen);
  else print(['', verdictLine(exitCode, ended), ...notTestedLines(ended), ...notes, ...afterPass].join('\n'));
  return { exitCode, isComplete: worst === undefined && !signal.aborted };
}

/** Makes a link to the lab's documentation valid in the current folder, which is usually that of the node. */
function withDocsPath([label, text]: Row): Row {
  if (!text.startsWith('docs/')) return [label, text];
  const path = join(labRoot, text);
  const near = relative('.', path);
  return [label, near.length < path.length ? near : path];
}

/** Resolves with undefined if the stage was interrupted before it had found a failure. */
async function runStage(stage: Stage, signal: AbortSignal): Promise<EndedStage | undefined> {
  const { name } = stage;
  const beganMs = performance.now();
  const elapsedMs = (): number => performance.now() - beganMs;
  let summary = '';
  using _ = progressLine(() => stageLine({ name, outcome: 'running', summary, ms: elapsedMs() }));
  let result: StageResult | undefined;
  try {
    if (!signal.aborted) result = await stage.run((text) => (summary = text));
  } catch (error) {
    if (!(signal.aborted && firstCause(error) instanceof LabError)) throw error;
  }
  // Ctrl-C during the search for a reproducer ends only that search.
  if (result === undefined || (signal.aborted && result.outcome !== 'failed')) return undefined;
  return { name, ...result, ms: elapsedMs() };
}

function toJson(exitCode: number, ended: readonly EndedStage[], failure: FailureScreen | undefined): string {
  const stages = ended.map(({ name, outcome, summary, failed, expectedFailures, items, notTested }) => ({
    name,
    outcome,
    summary,
    failed,
    expectedFailures,
    items,
    notTested,
  }));
  return JSON.stringify({ exitCode, stages, failure }, undefined, 2);
}
