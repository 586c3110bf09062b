/** Prints the verdict of a run, and reads the metadata of a stored one. */
import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import type { ExpectedFailures } from '../check/expected/expected-failures.ts';
import { phasesOf } from '../check/facts/facts.ts';
import { nsPerMs } from '../check/format.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import { interruptLines, passLines } from '../results/report/outcome-screen.ts';
import { interruptedNote } from '../results/report/run-info.ts';
import { readNodeRecord, testedNode } from '../results/run-store/node-record.ts';
import { readRecording } from '../results/report/stored-recording.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import { runInterruptScreen } from '../results/report/run-interrupt.ts';
import { savedTestFile } from '../results/run-store/saved-test.ts';
import { readStoredResults } from '../results/run-store/stored-results.ts';
import type { UnjudgedInfo } from '../results/run-store/stored-run.ts';
import { screenOf } from '../stages/findings.ts';
import { terminalLanguage } from '../stages/run-result.ts';
import { exitCodeOf, type CheckedRun, type StageResult } from '../stages/result.ts';
import { runPassScreen } from '../stages/verdict-screen.ts';
import { labCommand, replayCommand } from '../support/lab-command.ts';
import { updateIfRequested } from './expected-failures.ts';
import { printLine } from './log-line.ts';
import { printFailure, printOutcome } from './print-failure.ts';

interface PrintOptions {
  /** Print `results.json` instead of the summary. */
  readonly json: boolean;
  /** Whether the summary is left out if the run passes. */
  readonly isQuietIfPassed?: boolean | undefined;
  readonly expected?: ExpectedFailures | undefined;
}

/** @returns the exit code */
export async function printRun(stage: StageResult<CheckedRun>, options: PrintOptions): Promise<number> {
  const { json, expected, isQuietIfPassed = false } = options;
  const { whole, judgement, info, results } = stage.evidence;
  const screen = screenOf(stage);
  const exitCode = exitCodeOf(stage);
  if (json) printLine(JSON.stringify(results, null, 2));
  else if (judgement.verdict === 'undecided' && info.isInterrupted === true)
    printOutcome(runInterruptScreen(judgement, info, terminalLanguage()), interruptLines);
  else if (screen !== undefined) printFailure(screen);
  else if (exitCode !== 0 || !isQuietIfPassed)
    printOutcome(runPassScreen(stage, terminalLanguage()), passLines - 1);
  await updateIfRequested(expected, whole.comparison);
  return exitCode;
}

/**
 * Returns the metadata of a stored run from its `results.json`. If the run was killed before it wrote that
 * file, the metadata is reconstructed from its other files.
 */
export async function storedInfo(directory: string, history: readonly HistoryEvent[]): Promise<UnjudgedInfo> {
  const stored = await readStoredResults(directory);
  if (stored === undefined) return killedRunInfo(directory, history);
  const {
    run: runId,
    cluster,
    node,
    durationsMs,
    replay,
    notes,
    smallTest: reproducer,
    source,
    search,
    shrunkScenario,
  } = stored;
  return {
    runId,
    cluster,
    node,
    directory,
    command: labCommand,
    durationsMs,
    source: source && { ...source, recording: await readRecording(directory) },
    search,
    shrunkScenario,
    notes,
    isInterrupted: notes.includes(interruptedNote),
    firstReproducer: await reproducerIn(directory),
    ...(replay !== null && { replay }),
    ...(reproducer !== null && { reproducer }),
  };
}

async function reproducerIn(directory: string): Promise<string | undefined> {
  const folder = relative(process.cwd(), await realpath(directory));
  const file = [savedTestFile, failedScenarioFile].map((name) => join(folder, name)).find(existsSync);
  return file && replayCommand(file);
}

async function killedRunInfo(directory: string, history: readonly HistoryEvent[]): Promise<UnjudgedInfo> {
  // Resolve the `store/latest` symlink, because the next run will point it elsewhere.
  const folder = await realpath(directory);
  const record = await readNodeRecord(folder);
  const phases = phasesOf(history);
  const startMs = Math.round((phases.get('start')?.toNs ?? 0) / nsPerMs);
  const endNs = phases.get('stop')?.fromNs ?? history.at(-1)?.time ?? 0;
  return {
    runId: basename(folder),
    cluster: record?.cluster ?? 'process',
    node: record === undefined ? 'unknown' : testedNode(record),
    directory,
    command: labCommand,
    durationsMs: { start: startMs, run: Math.round(endNs / nsPerMs) - startMs },
    notes: ['The run was aborted before it was checked. The verdict covers the history up to that point.'],
    ...(record !== undefined && { replay: replayCommand(relative(process.cwd(), folder)) }),
  };
}
