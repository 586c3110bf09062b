/** Runs a plan, stores the run in a folder, and writes its reports. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { ChosenCluster } from '../../cluster/choose-cluster.ts';
import type { RunInfo } from '../report/run-info.ts';
import { writeReports } from '../report/write-reports.ts';
import { historyFile } from '../../run/history-file.ts';
import { run, type RunOutcome, type RunSettings } from '../../run/run.ts';
import { checkNeeds } from './check-needs.ts';
import { isStuck } from '../../check/properties/available.ts';
import { unmetRequirements } from '../../check/properties/coverage.ts';
import { factsOf, type Run } from '../../check/facts/facts.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { messagesFile, readMessages, type MessageLine } from '../../formats/history/messages.ts';
import { hasFreeFormLines } from '../../formats/history/free-form-lines.ts';
import { readTrace, type TraceEvent } from '../../formats/history/trace.ts';
import { messageOf } from '../../support/lab-error.ts';
import { requireValidPlan } from '../../formats/plan/read-plan.ts';
import { ifPresent } from './if-present.ts';
import { simulatorViolationIn, readStoredResults } from './stored-results.ts';
import { withExpectedFailures } from '../../check/expected/compare-run.ts';
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';

type OwnSettings = 'createCluster' | 'clusterOptions' | 'lacking' | 'isStuck' | 'checkNeeds' | 'openHistory';

export interface StoredRunSettings extends Omit<RunSettings, OwnSettings> {
  /** Overrides of the default cluster options. */
  readonly clusterOptions?: Partial<RunSettings['clusterOptions']>;
}

/** The `RunInfo` that is available before the history is checked. */
export type UnjudgedInfo = Omit<RunInfo, 'durationsMs'> & Pick<RunOutcome, 'durationsMs'>;

/** Runs a plan on the chosen cluster, and writes the history and the node logs to `directory`. */
export async function runInto(
  directory: string,
  { create, source }: ChosenCluster,
  { clusterOptions, ...settings }: StoredRunSettings,
): Promise<RunOutcome> {
  const { plan } = settings;
  // Do not validate the plan of a replay, for which `pins` is set. That plan may come from the simulator, or
  // from an earlier release that validated less strictly.
  if (settings.pins === undefined) requireValidPlan(plan);
  return run({
    ...settings,
    createCluster: create,
    clusterOptions: {
      // Append the process id, because runs in different output folders on one host can have the same name.
      runId: `${basename(directory)}-${process.pid}`,
      source,
      logDirectory: join(directory, 'nodes'),
      env: {},
      readyTimeoutMs: 10_000,
      ...clusterOptions,
    },
    lacking: (history) => unmetRequirements({ plan, history }),
    checkNeeds: (history) => checkNeeds({ plan, history }),
    ...(settings.keepGoing === true ? {} : { isStuck: (history) => isStuck(factsOf({ plan, history })) }),
    openHistory: (onFailure) => historyFile(join(directory, 'history.jsonl'), onFailure),
  });
}

/** Checks a run's history together with the node logs and captured messages in its folder. */
export async function judgeStored(recorded: Run, directory: string): Promise<Judgement> {
  return judge({ ...recorded, ...(await readRecords(directory, recorded.history)) });
}

/** Checks a run whose cluster has been torn down, and writes the reports to its folder. */
export async function judgeAndReport(
  recorded: Run,
  { durationsMs, ...info }: UnjudgedInfo,
  expected?: ExpectedFailures,
): Promise<{ readonly judgement: Judgement; readonly info: RunInfo }> {
  const beganMs = performance.now();
  const judgement = withExpectedFailures(await judgeStored(recorded, info.directory), expected);
  const check = Math.round(performance.now() - beganMs);
  const whole = { ...info, expectedFailures: expected?.file, durationsMs: { ...durationsMs, check } };
  await writeReports(judgement, whole);
  return { judgement, info: whole };
}

const suffix = '.log';

/**
 * Reads a run's node logs, traces and captured messages. A file that exists but cannot be read is listed in
 * `unread`, which makes the run inconclusive. Treating such a file as missing could hide a violation.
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
    if (hasFreeFormLines(log)) logs.set(node, log);
  }
  let messages: readonly MessageLine[] | undefined;
  if (files.includes(messagesFile)) {
    const { passed, problem } = readMessages((await textOf(messagesFile)) ?? '');
    // Parsing stops at a corrupt line, so the later messages are missing. Mark this as a gap in the message
    // capture.
    const time = passed.at(-1)?.time ?? 0;
    messages = problem === undefined ? passed : [...passed, { time, unheard: 'the line is corrupt' }];
    if (problem !== undefined) unread.push(`nodes/${problem}`);
  }
  const results = await readStoredResults(directory);
  return { traces, logs, messages, simViolation: simulatorViolationIn(results, history), unread };
}
