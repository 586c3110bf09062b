/** The last step of every command that judges a run: verdict, files, last screen, exit code. */
import { realpath } from 'node:fs/promises';
import { basename, relative } from 'node:path';
import type { HistoryEvent } from '../formats/history/history.ts';
import { LabError } from '../support/lab-error.ts';
import { pinsOf, pinsSomething } from '../run/nemesis/pins.ts';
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
import { isPowerEstimate } from '../check/notes/worth.ts';
import type { Judgement } from '../check/verdict.ts';
import { nsPerMs } from '../check/words.ts';

export interface ReportOptions {
  /** Print `results.json` instead of the last screen. */
  readonly json: boolean;
  /** Given if more is known of a run than its history shows; otherwise the history is judged. */
  readonly judgement?: Judgement;
  readonly info: UnjudgedInfo;
  /** Makes a small test of a failure. The reports are written before, and once more with it or with its error. */
  readonly shrink?: (
    judgement: Judgement,
    onError: (sentence: string) => void,
  ) => Promise<ReproducerInfo | undefined>;
}

/** Judges a run, writes its reports beside its history, prints the verdict, and returns the exit code. */
export async function report(run: Run, { json, info, shrink, ...given }: ReportOptions): Promise<number> {
  const beganMs = performance.now();
  const judgement = given.judgement ?? (await judgeStored(run, info.directory));
  const durationsMs = { ...info.durationsMs, check: Math.round(performance.now() - beganMs) };
  // A failure is enough to look at, and in virtual time the network and the disks are bad by themselves.
  const isRemarkable = judgement.exitCode === 0 || judgement.exitCode === 3;
  const remarks = isRemarkable && info.cluster !== 'sim' ? notesOn(judgement.facts) : [];
  const late = lateLines(judgement.facts) ?? [];
  // A run that is judged again has its notes already.
  const notes = [...new Set([...(info.notes ?? []), ...remarks].concat(late))];
  const publicReports = judgement.cause && describeReports(reportsOfRule(judgement.cause.rule));
  let whole: RunInfo = { ...info, durationsMs, notes, ...(publicReports && { known: publicReports }) };
  let results = await writeOrSay(judgement, whole);
  const errors: string[] = [];
  const smallTest =
    judgement.verdict === 'fail' ? await shrink?.(judgement, (error) => errors.push(error)) : undefined;
  if (smallTest !== undefined || errors.length > 0) {
    whole = { ...whole, notes: [...notes, ...errors], ...(smallTest && { smallTest }) };
    results = await writeOrSay(judgement, whole);
  }
  const { columns, isTTY } = process.stdout;
  // `hasColors` respects NO_COLOR.
  const colour = isTTY && process.stdout.hasColors();
  process.stdout.write(
    json
      ? `${JSON.stringify(results, null, 2)}\n`
      : renderSummary(judgement, results, whole, {
          colour,
          language: process.env.RAFT_LAB_LANG?.startsWith('zh') === true ? 'zh' : 'en',
          ...(isTTY ? { columns } : {}),
        }),
  );
  return judgement.exitCode;
}

/**
 * The verdict does not depend on the disk. If the disk is full, only the last screen is left, and says so.
 */
async function writeOrSay(judgement: Judgement, info: RunInfo): Promise<Results> {
  try {
    return await writeReports(judgement, info);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    process.stderr.write(`raft-lab: ${error.message}\n`);
    return renderResults(judgement, info);
  }
}

/**
 * Everything known about a stored run beside its history. It comes from an earlier report or, if the run was
 * broken off, from the files written at its start.
 */
export async function storedInfo(directory: string, history: readonly HistoryEvent[]): Promise<UnjudgedInfo> {
  const stored = await readStoredResults(directory);
  if (stored === undefined) return brokenOffInfo(directory, history);
  const { run: runId, cluster, node, durationsMs, replay, notes, smallTest } = stored;
  return {
    ...{ runId, cluster, node, directory, command: labCommand, durationsMs },
    notes: notes.filter((note) => !isPowerEstimate(note)),
    ...(replay !== null && { replay }),
    ...(smallTest !== null && { smallTest }),
  };
}

async function brokenOffInfo(directory: string, history: readonly HistoryEvent[]): Promise<UnjudgedInfo> {
  // Resolve `latest`: the next run will point it elsewhere.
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
    notes: ['The run was broken off before it was judged; it is judged by what it had.'],
    ...(record !== undefined && pinsSomething(pinsOf(history))
      ? { replay: `${labCommand} replay ${relative(process.cwd(), folder)}` }
      : {}),
  };
}
