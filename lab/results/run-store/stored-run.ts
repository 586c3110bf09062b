/** Carries out a plan, keeps the run in a folder, and writes its reports. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { ChosenCluster } from '../../cluster/choose-cluster.ts';
import type { RunInfo } from '../report/run-info.ts';
import { writeReports } from '../report/write-reports.ts';
import { historyFile } from '../../run/history-file.ts';
import { run, type RunOutcome, type RunSettings } from '../../run/run.ts';
import { isStuck } from '../../check/properties/available.ts';
import { unseenNeeds } from '../../check/properties/coverage.ts';
import { factsOf, type Run } from '../../check/facts/facts.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { messagesFile, readMessages, type MessageLine } from '../../formats/history/messages.ts';
import { hasOwnLines } from '../../formats/history/own-lines.ts';
import { readTrace, type TraceEvent } from '../../formats/history/trace.ts';
import { messageOf } from '../../support/lab-error.ts';
import { requireValidPlan } from '../../formats/plan/read-plan.ts';
import { ifPresent } from './if-present.ts';
import { brokenLawIn, readStoredResults } from './stored-results.ts';

type OwnSettings = 'createCluster' | 'clusterOptions' | 'lacking' | 'isStuck' | 'openHistory';

export interface StoredRunSettings extends Omit<RunSettings, OwnSettings> {
  /** Differences from an ordinary run's cluster. */
  readonly clusterOptions?: Partial<RunSettings['clusterOptions']>;
}

/** The facts about a run before it is judged. */
export type UnjudgedInfo = Omit<RunInfo, 'durationsMs'> & Pick<RunOutcome, 'durationsMs'>;

/** Runs a plan on the chosen cluster; the history and the output of the nodes go into the run's folder. */
export async function runInto(
  directory: string,
  { create, source }: ChosenCluster,
  { clusterOptions, ...settings }: StoredRunSettings,
): Promise<RunOutcome> {
  const { plan } = settings;
  // A replay follows its recording, also one of the simulator or of a release with fewer checks.
  if (settings.pins === undefined) requireValidPlan(plan);
  return run({
    ...settings,
    createCluster: create,
    clusterOptions: {
      // Two stores on one host may have runs of the same name.
      runId: `${basename(directory)}-${process.pid}`,
      source,
      logDirectory: join(directory, 'nodes'),
      env: {},
      readyTimeoutMs: 10_000,
      ...clusterOptions,
    },
    lacking: (history) => unseenNeeds({ plan, history }),
    ...(settings.keepGoing === true ? {} : { isStuck: (history) => isStuck(factsOf({ plan, history })) }),
    openHistory: (onFailure) => historyFile(join(directory, 'history.jsonl'), onFailure),
  });
}

/** Judges a run by its history, and by what it recorded beside it. */
export async function judgeStored(recorded: Run, directory: string): Promise<Judgement> {
  return judge({ ...recorded, ...(await readRecords(directory, recorded.history)) });
}

/** Judges a run that is over and removed, and writes the reports into its folder. */
export async function judgeAndReport(
  recorded: Run,
  { durationsMs, ...info }: UnjudgedInfo,
): Promise<{ readonly judgement: Judgement; readonly info: RunInfo }> {
  const beganMs = performance.now();
  const judgement = await judgeStored(recorded, info.directory);
  const check = Math.round(performance.now() - beganMs);
  const whole = { ...info, durationsMs: { ...durationsMs, check } };
  await writeReports(judgement, whole);
  return { judgement, info: whole };
}

const suffix = '.log';

/**
 * Everything that a run recorded beside its history. A record that is there and cannot be read leaves the run open: if
 * it counted as none, a broken rule would pass without a word.
 */
async function readRecords(directory: string, history: readonly HistoryEvent[]) {
  const folder = join(directory, 'nodes');
  const unread: string[] = [];
  const within = async <T>(name: string, reading: Promise<T>): Promise<T | undefined> => {
    try {
      return await ifPresent(reading);
    } catch (error) {
      unread.push(`${name} cannot be read: ${messageOf(error)}`);
      return undefined;
    }
  };
  const files = (await within('nodes', readdir(folder))) ?? [];
  const textOf = (file: string): Promise<string | undefined> =>
    within(`nodes/${file}`, readFile(join(folder, file), 'utf8'));
  const traces = new Map<NodeId, readonly TraceEvent[]>();
  const logs = new Map<NodeId, string>();
  for (const file of files.filter((name) => name.endsWith(suffix)).toSorted()) {
    const log = (await textOf(file)) ?? '';
    const node = file.slice(0, -suffix.length);
    const trace = readTrace(log);
    if (trace.length > 0) traces.set(node, trace);
    if (hasOwnLines(log)) logs.set(node, log);
  }
  let messages: readonly MessageLine[] | undefined;
  if (files.includes(messagesFile)) {
    const { passed, problem } = readMessages((await textOf(messagesFile)) ?? '');
    // The lines after a damaged one are missing like those after a gap.
    const time = passed.at(-1)?.time ?? 0;
    messages = problem === undefined ? passed : [...passed, { time, unheard: 'the line is damaged' }];
    if (problem !== undefined) unread.push(`nodes/${problem}`);
  }
  const results = await readStoredResults(directory);
  return { traces, logs, messages, brokenLaw: brokenLawIn(results, history), unread };
}
