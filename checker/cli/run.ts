/** The `check` command: reads a history, checks it, and prints the result. */
import { writeFile } from 'node:fs/promises';
import { checkOperations, checkOperationsVerbose, type CheckOptions } from '../check.ts';
import { catalogue, type CatalogueEntry } from '../formats/catalogue.ts';
import { HistoryError } from '../operation.ts';
import type { CheckResult, Verdict, Wording } from '../result.ts';
import { timeLimit } from '../time-limit.ts';
import { visualizeHistory } from '../visualize/visualize-history.ts';
import { type Arguments, parseArguments, usage, UsageError } from './arguments.ts';
import { readHistory, type ReadHistory, readRequests } from './read-history.ts';
import { hintsOn, timeOrderHint } from './hints.ts';
import { asChecked, asJson, asText, wordingOf } from './result-text.ts';
import type { Chunks } from './read-text.ts';

export interface Streams {
  readonly standardInput: Chunks;
  readonly print: (text: string) => void;
  readonly complain: (text: string) => void;
}

const exitCodes: Readonly<Record<Verdict, number>> = { linearizable: 0, illegal: 1, undecided: 3 };
const exitUsage = 64;
/** Exit code for an internal error, as opposed to a usage error. */
export const exitFailed = 70;
const millisecondsInSecond = 1_000;
const nanosecondsInMillisecond = 1_000_000;
const hint = 'porcupine-ts --help lists all options.';

/** @returns the exit code. */
export async function run(argv: readonly string[], streams: Streams): Promise<number> {
  if (argv.length === 0) {
    streams.complain(usage);
    return exitUsage;
  }
  if (argv.includes('--help') || argv.includes('-h')) {
    streams.print(usage);
    return 0;
  }
  try {
    return await check(parseArguments(argv), streams);
  } catch (error) {
    if (error instanceof UsageError) {
      streams.complain(`${error.message}\n${hint}\n`);
    } else if (isFileError(error)) {
      streams.complain(
        `${error.message}\nThe history must be a file that can be read, such as store/latest/history.edn, or - for standard input.\n`,
      );
    } else if (error instanceof HistoryError) {
      streams.complain(`${error.message}\n`);
    } else {
      streams.complain(failure(error));
      return exitFailed;
    }
    return exitUsage;
  }
}

/** Formats an internal error so that it cannot be confused with a verdict on the history. */
export function failure(error: unknown): string {
  const description = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `The checker itself failed, so the history was not checked. Please report this:\n${description}\n`;
}

async function check(options: Arguments, { standardInput, print, complain }: Streams): Promise<number> {
  const entry = catalogue[options.model]?.(options.initial);
  if (entry === undefined) throw new UsageError(`There is no model ${options.model}.`);
  const read =
    options.model === 'etcd'
      ? await readRequests(options, standardInput)
      : await readHistory(options, entry, standardInput);
  const wording = wordingOf(read);
  const { html } = options;
  // Only the visualization needs the longest linearizable prefix.
  const checkHistory = html === undefined ? checkOperations : checkOperationsVerbose;
  const result = asChecked(checkHistory(entry.model, read.history, limitsOf(options)), read.history);
  if (html !== undefined) await writePicture(html, entry, read, result, wording);
  print(options.json ? `${JSON.stringify(asJson(result, wording), null, 2)}\n` : asText(result, wording));
  for (const warning of read.warnings) complain(`${warning}\n`);
  const checkAgain = (history: ReadHistory['history']) =>
    checkOperations(entry.model, history, limitsOf(options));
  for (const hint of hintsOn(result, options, read, checkAgain)) complain(`${hint}\n`);
  const byTime = timeOrderHint(result, read, checkAgain);
  if (byTime !== undefined) complain(`${byTime}\n`);
  return exitCodes[result.verdict];
}

function limitsOf({ steps, bytes, seconds, first }: Arguments): CheckOptions {
  return {
    budget: { ...(steps !== undefined && { steps }), ...(bytes !== undefined && { bytes }) },
    stopAtIllegal: first,
    ...(seconds !== undefined && { signal: timeLimit(seconds * millisecondsInSecond) }),
  };
}

async function writePicture(
  path: string,
  { model }: CatalogueEntry,
  { history, timeOf }: ReadHistory,
  result: CheckResult,
  wording: Wording,
): Promise<void> {
  const time = (position: number) => (timeOf(position) ?? 0) / nanosecondsInMillisecond;
  const axis = history.every(({ call }) => timeOf(call) !== undefined) ? { time } : {};
  try {
    await writeFile(path, visualizeHistory({ model, history, result, wording, ...axis }));
  } catch (error) {
    if (!isFileError(error)) throw error;
    throw new UsageError(`The visualization cannot be written: ${error.message}.`);
  }
}

function isFileError(error: unknown): error is Error {
  return typeof error === 'object' && error !== null && 'syscall' in error && 'message' in error;
}
