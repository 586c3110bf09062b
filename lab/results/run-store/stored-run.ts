/** Checks a run together with the files in its folder. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunInfo } from '../report/run-info.ts';
import type { RunOutcome } from '../../run/run.ts';
import type { Run } from '../../check/facts/facts.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { messagesFile, readMessages, type MessageLine } from '../../formats/history/messages.ts';
import { hasFreeFormLines } from '../../formats/history/free-form-lines.ts';
import { readTrace, type TraceEvent } from '../../formats/history/trace.ts';
import { storedLiveness } from '../../formats/migrate/liveness.ts';
import { messageOf } from '../../support/lab-error.ts';
import { propertyFromJson } from '../report/check-json.ts';
import { ifPresent } from './if-present.ts';
import { simulatorViolationIn, readStoredResults } from './stored-results.ts';

/** The `RunInfo` that is available before the history is checked. */
export type UnjudgedInfo = Omit<RunInfo, 'durationsMs'> & Pick<RunOutcome, 'durationsMs'>;

/** Checks a run's history together with the node logs and captured messages in its folder. */
export async function judgeStored(recorded: Run, directory: string): Promise<Judgement> {
  return judge({ ...recorded, ...(await readRecords(directory, recorded.history)) });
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
  for (const file of files) {
    const original = /^(.+\.(?:jsonl|log))\.\w+$/.exec(file)?.[1];
    if (original !== undefined && !files.includes(original))
      unread.push(`nodes/${file} cannot be read: unpack it to ${original}`);
  }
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
  const simViolation = simulatorViolationIn(results, history);
  const recordedResults = storedLiveness(history, results?.properties).map(propertyFromJson);
  return { traces, logs, messages, simViolation, recordedResults, unread };
}
