/**
 * Reads `history.jsonl`. Each line is validated against the schema of its event type, so that errors name the
 * line and the field. An interrupted run can leave an incomplete last line, which is dropped with a warning.
 */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { getHeapStatistics } from 'node:v8';
import type { LiveViolation } from '@raft-lab/workloads';
import type { z } from 'zod';
import { LabError } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { NotText, textDecoderFor, type Decode } from '../../support/text-decoder.ts';
import {
  clientEventSchema,
  nemesisEventSchema,
  observerEventSchema,
  operatorEventSchema,
  type HistoryEvent,
} from './history.ts';
import { historyMonitor, type HistoryMonitor } from './history-monitor.ts';
import { migrateHistory } from '../migrate/history.ts';

export interface StoredHistory {
  readonly events: readonly HistoryEvent[];
  /** A warning for the user. Set if the last line was incomplete and has been dropped. */
  readonly note?: string;
  readonly rest?: HistoryTail;
}

/**
 * The end of a history that was too long to keep in memory. Its events were checked for linearizability as
 * they were read, and then discarded.
 */
export interface HistoryTail {
  /** The number of events in the tail. */
  readonly events: number;
  readonly violation: LiveViolation | undefined;
  /** The value of Node's `--max-old-space-size` that would be enough to check the whole history. */
  readonly mebibytesNeeded: number;
}

/** The file is read in chunks of this size, because a string in Node is limited to 512 MiB. */
const chunkBytes = 16 * 2 ** 20;
/** Bytes of memory needed to check and render a history, per byte of its file. */
export const memoryPerByte = 9;
/**
 * The maximum length of a line. It is generous: the longest valid lines hold a few KiB of a node's output.
 */
const lineLengthMax = 64 * 2 ** 20;
/** A carriage return at the end of a chunk may be the first half of a line ending. */
const lineEnding = /\r?\n|\r(?!$)/;

/**
 * @param memoryBytes the memory available for the history. If the history needs more, its later events are
 * checked only for linearizability and are not returned.
 * @throws LabError `usage` if the file cannot be read, `store` if it has an invalid line
 */
export async function readHistory(
  file: string,
  memoryBytes = getHeapStatistics().heap_size_limit,
): Promise<StoredHistory> {
  const parser = new HistoryParser(file);
  let bytesLeft = memoryBytes / memoryPerByte;
  let decode: Decode | undefined;
  try {
    const { size } = await stat(file);
    if (size > bytesLeft) parser.checkWhileParsing(size * memoryPerByte);
    for await (const bytes of createReadStream(file, {
      highWaterMark: chunkBytes,
    }) as AsyncIterable<Buffer>) {
      decode ??= textDecoderFor(file, bytes);
      parser.add(decode(bytes, { stream: true }));
      bytesLeft -= bytes.length;
      if (bytesLeft < 0) parser.stopLoading();
    }
  } catch (cause) {
    if (cause instanceof LabError) throw cause;
    if (cause instanceof NotText) throw new LabError('store', cause.message, { cause });
    throw new LabError(
      'usage',
      `Expected a history at ${file}, which cannot be read (${String(cause)}). Pass the directory of a run, such as store/latest, with its files unpacked.`,
      { cause },
    );
  }
  return parser.end();
}

/**
 * Reads a history for a use that needs all its events.
 * @throws LabError `usage` if they do not fit in memory
 */
export async function readWholeHistory(file: string, memoryBytes?: number): Promise<readonly HistoryEvent[]> {
  const { events, rest } = await readHistory(file, memoryBytes);
  if (rest === undefined) return events;
  throw new LabError(
    'usage',
    `${file} needs more memory to be replayed or shrunk. Set NODE_OPTIONS=--max-old-space-size=${rest.mebibytesNeeded}`,
  );
}

/**
 * @param name the file name for error messages
 * @throws LabError `store`, naming the line and the field
 */
export function parseHistory(text: string, name = 'history.jsonl'): StoredHistory {
  const parser = new HistoryParser(name);
  parser.add(text);
  return parser.end();
}

class HistoryParser {
  readonly #name: string;
  readonly #events: HistoryEvent[] = [];
  #lines = 0;
  /** The text after the last line ending. At the end, it is an incomplete line if the writer was interrupted. */
  #lastLine = '';
  #count = 0;
  #isLoading = true;
  #streamingCheck: { readonly monitor: HistoryMonitor; readonly bytesNeeded: number } | undefined;
  #violation: LiveViolation | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  /**
   * Turns on a linearizability check during parsing. Used if the history is too long to keep all events in
   * memory.
   */
  checkWhileParsing(bytesNeeded: number): void {
    this.#streamingCheck = { monitor: historyMonitor(), bytesNeeded };
  }

  stopLoading(): void {
    this.#isLoading = this.#streamingCheck === undefined;
  }

  /** Parses the lines that this text completes. */
  add(text: string): void {
    const lines = (this.#lastLine + text).split(lineEnding);
    this.#lastLine = lines.pop() ?? '';
    for (const line of lines) {
      // An editor may have added blank lines. Skipping them is safe, since the event indices reveal a missing
      // line.
      if (line.trim() !== '') {
        const json = parseJson(line);
        if (json === undefined) throw this.#errorAt('the line', 'expected one JSON object');
        this.#take(json);
      }
      this.#lines += 1;
    }
    if (this.#lastLine.length > lineLengthMax)
      throw this.#errorAt('the line', `it is longer than ${lineLengthMax / 2 ** 20} MiB`);
  }

  end(): StoredHistory {
    const lastLine = this.#lastLine;
    const json = parseJson(lastLine);
    if (json !== undefined) this.#take(json);
    const history = { events: migrateHistory(this.#events), ...this.#rest() };
    if (json !== undefined || lastLine.trim() === '') return history;
    const note = `The last line of ${this.#name} (line ${this.#lines + 1}) is incomplete and was ignored. The run was probably interrupted.`;
    return { ...history, note };
  }

  /** Returns an error that reports the current line as invalid. */
  #errorAt(where: string, what: string): LabError {
    return new LabError(
      'store',
      `${this.#name}, line ${this.#lines + 1}, ${where}: ${what}. The file is corrupt; restore it, or run the test again.`,
    );
  }

  #rest(): Pick<StoredHistory, 'rest'> {
    const events = this.#count - this.#events.length;
    if (this.#streamingCheck === undefined || events === 0) return {};
    const mebibytesNeeded = Math.ceil(this.#streamingCheck.bytesNeeded / 2 ** 20);
    return { rest: { events, violation: this.#violation, mebibytesNeeded } };
  }

  #take(json: unknown): void {
    const event = this.#validate(json);
    this.#count += 1;
    if (this.#isLoading) this.#events.push(event);
    this.#violation ??= this.#streamingCheck?.monitor(event);
  }

  #validate(json: unknown): HistoryEvent {
    const result = schemaFor(json)?.safeParse(json);
    if (result === undefined) {
      const processes = 'a number with f read, write, cas or append, or "nemesis", "operator" or "observer"';
      throw this.#errorAt('field process', `expected ${processes}`);
    }
    if (!result.success) {
      const issue = result.error.issues[0];
      const path = issue?.path.join('.') ?? '';
      throw this.#errorAt(path === '' ? 'the object' : `field ${path}`, issue?.message ?? 'is invalid');
    }
    const { index } = result.data;
    if (index === this.#count) return result.data;
    throw this.#errorAt(
      'field index',
      `expected ${this.#count}, since events are numbered from 0 in order, but found ${index}`,
    );
  }
}

const [readOpen, readOk, write, casOpen, casOk, append] = clientEventSchema.options;

/**
 * Returns the schema for this line's event type. Validating against the union of all schemas would only
 * report that none of them matches, without naming the invalid field.
 */
function schemaFor(json: unknown): z.ZodType<HistoryEvent> | undefined {
  if (typeof json !== 'object' || json === null) return undefined;
  const { process, f, type } = json as Partial<Record<string, unknown>>;
  if (process === 'nemesis') return nemesisEventSchema;
  if (process === 'operator') return operatorEventSchema;
  if (process === 'observer') return observerEventSchema;
  if (typeof process !== 'number') return undefined;
  switch (f) {
    case 'read':
      return type === 'ok' ? readOk : readOpen;
    case 'write':
      return write;
    case 'append':
      return append;
    case 'cas':
      return type === 'ok' ? casOk : casOpen;
    default:
      return undefined;
  }
}
