/**
 * The last step of every command that checks a run: the verdict, the report files, the summary and the exit
 * code.
 */
import { realpath } from 'node:fs/promises';
import { basename, relative } from 'node:path';
import type { HistoryEvent } from '../formats/history/history.ts';
import { LabError } from '../support/lab-error.ts';
import { pinsOf, hasReplayableFaults } from '../run/nemesis/pins.ts';
import { renderResults, type Results } from '../results/report/results.ts';
import type { RunInfo, ReproducerInfo } from '../results/report/run-info.ts';
import { renderSummary } from '../results/report/summary.ts';
import { writeReports } from '../results/report/write-reports.ts';
import { describeReports, reportsOfRule } from '../conformance/report/bug-reports.ts';
import { labCommand } from '../support/lab-command.ts';
import { readNodeRecord, testedNode } from '../results/run-store/node-record.ts';
import { readStoredResults } from '../results/run-store/stored-results.ts';
import { judgeStored, type UnjudgedInfo } from '../results/run-store/stored-run.ts';
import { phasesOf, type Run } from '../check/facts/facts.ts';
import { lateLines } from '../check/notes/late-lines.ts';
import { notesOn } from '../check/notes/notes.ts';
import type { Judgement } from '../check/verdict.ts';
import { nsPerMs } from '../check/format.ts';
import { reportedJudgement, withExpectedFailures } from '../check/expected/compare-run.ts';
import type { ExpectedFailures } from '../check/expected/expected-failures.ts';
import type { Row } from '../results/report/failure-screen.ts';
import { runFailure } from '../results/report/run-failure.ts';
import type { Language } from '../results/story/text.ts';
import { updateIfRequested } from './expected-failures.ts';
import { logLine, printLine } from './log-line.ts';
import { printFailure, terminalOptions } from './print-failure.ts';

export interface ReportOptions {
  /** Print `results.json` instead of the summary. */
  readonly json: boolean;
  /**
   * A verdict that the caller has already computed, as the simulator does from the nodes' internal state. If
   * omitted, the verdict is computed from the history.
   */
  readonly judgement?: Judgement;
  readonly info: UnjudgedInfo;
  /** The totals of the runs that this run belongs to. They are printed with a failure. */
  readonly counts?: readonly Row[];
  /** Whether the summary is left out if the run passes. */
  readonly isQuietIfPassed?: boolean | undefined;
  readonly expected?: ExpectedFailures | undefined;
  /**
   * Shrinks a failure to a reproducer. The reports are written before shrinking starts. Afterwards they are
   * rewritten to include the reproducer, or the error that stopped the shrinking.
   */
  readonly shrink?: (
    judgement: Judgement,
    onError: (sentence: string) => void,
  ) => Promise<ReproducerInfo | undefined>;
}

/** Checks a run, writes the reports into its folder, prints the verdict, and returns the exit code. */
export async function report(run: Run, options: ReportOptions): Promise<number> {
  const { json, expected, counts = [], isQuietIfPassed = false } = options;
  const { whole, judgement, info, results } = await recordVerdict(run, options);
  const language = terminalLanguage();
  const failure = runFailure(whole, info, language);
  if (json) printLine(JSON.stringify(results, null, 2));
  else if (failure !== undefined)
    printFailure({ ...failure, counts: [...counts, ...(failure.counts ?? [])] });
  else if (judgement.exitCode !== 0 || !isQuietIfPassed)
    printLine(renderSummary(whole, results, info, { ...terminalOptions(), language }).trimEnd());
  await updateIfRequested(expected, whole.comparison);
  return judgement.exitCode;
}

export function terminalLanguage(): Language {
  return process.env.RAFT_LAB_LANG?.startsWith('zh') === true ? 'zh' : 'en';
}

interface RecordedVerdict {
  /** The verdict with all failures, including the expected ones. */
  readonly whole: Judgement;
  /** The verdict without the expected failures. */
  readonly judgement: Judgement;
  readonly info: RunInfo;
  readonly results: Results;
}

/** Checks a run, shrinks its failure, and writes the reports into its folder. */
export async function recordVerdict(
  run: Run,
  { info, shrink, expected, ...given }: Omit<ReportOptions, 'json'>,
): Promise<RecordedVerdict> {
  const beganMs = performance.now();
  const whole = withExpectedFailures(given.judgement ?? (await judgeStored(run, info.directory)), expected);
  const judgement = reportedJudgement(whole);
  const durationsMs = { ...info.durationsMs, check: Math.round(performance.now() - beganMs) };
  // The report normally warns about a weak run, such as one with low throughput. The warnings are omitted
  // after a failure, which matters more. They are also omitted for the simulator, whose network and disks are
  // slow on purpose.
  const hasNoFailure = judgement.exitCode === 0 || judgement.exitCode === 3;
  const remarks = hasNoFailure && info.cluster !== 'sim' ? notesOn(judgement.facts) : [];
  const late = lateLines(judgement.facts) ?? [];
  // Remove duplicates, because a stored run that is checked a second time already has these notes.
  const notes = [...new Set([...(info.notes ?? []), ...remarks].concat(late))];
  const publicReports = judgement.cause && describeReports(reportsOfRule(judgement.cause.rule));
  let fullInfo: RunInfo = {
    ...info,
    durationsMs,
    notes,
    expectedFailures: expected?.file,
    ...(publicReports && { known: publicReports }),
  };
  let results = await tryWriteReports(whole, fullInfo);
  const errors: string[] = [];
  const reproducer =
    judgement.verdict === 'fail' ? await shrink?.(judgement, (error) => errors.push(error)) : undefined;
  if (reproducer !== undefined || errors.length > 0) {
    fullInfo = { ...fullInfo, notes: [...notes, ...errors], ...(reproducer && { reproducer }) };
    results = await tryWriteReports(whole, fullInfo);
  }
  return { whole, judgement, info: fullInfo, results };
}

/**
 * Writes the reports. If that fails, for example on a full disk, it prints the error and still returns the
 * results.
 */
async function tryWriteReports(judgement: Judgement, info: RunInfo): Promise<Results> {
  try {
    return await writeReports(judgement, info);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    logLine(`raft-lab: ${error.message}`);
    return renderResults(judgement, info);
  }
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
  } = stored;
  return {
    runId,
    cluster,
    node,
    directory,
    command: labCommand,
    durationsMs,
    source,
    search,
    notes,
    ...(replay !== null && { replay }),
    ...(reproducer !== null && { reproducer }),
  };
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
    ...(record !== undefined && hasReplayableFaults(pinsOf(history))
      ? { replay: `${labCommand} replay ${relative(process.cwd(), folder)}` }
      : {}),
  };
}
