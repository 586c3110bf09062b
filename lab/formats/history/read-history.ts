/**
 * Reads `history.jsonl` back. Every line is validated by the schema of its kind, so that an error names the
 * line and the field. A run that was cut short may end in half a line: that line is dropped, with a note, and
 * everything before it counts.
 */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { getHeapStatistics } from 'node:v8';
import { registersMonitor, type LiveViolation, type RegistersMonitor } from '@raft-lab/workloads';
import { decodeText, TextError } from 'porcupine-ts';
import type { z } from 'zod';
import { LabError } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { readText } from '../../support/read-text.ts';
import {
  clientEventSchema,
  nemesisEventSchema,
  observerEventSchema,
  operatorEventSchema,
  type HistoryEvent,
} from './history.ts';
import { isClientEvent } from './operations.ts';

export interface StoredHistory {
  readonly events: readonly HistoryEvent[];
  /** Says that the last line was torn and dropped. */
  readonly note?: string;
  readonly rest?: Rest;
}

/** The end of a history that is too long for the memory: only its answers were checked, one after the other. */
export interface Rest {
  /** How many events it has. */
  readonly events: number;
  readonly violation: LiveViolation | undefined;
  /** The value of Node's `--max-old-space-size` with which all events can be judged. */
  readonly mebibytesNeeded: number;
}

/** A piece of a history that is read at once: a text has at most 512 MiB in Node. */
const pieceBytes = 16 * 2 ** 20;
/** To judge a history, and to draw it, takes this many times the memory that its file has bytes. */
const memoryPerByte = 9;
/** The longest lines hold a node's last output, some KiB. */
const lineBytesMax = 64 * 2 ** 20;
const newline = 0x0a;
const carriageReturn = 0x0d;

/**
 * @param memoryBytes that the process may use. A longer history is read up to there, and only looked through from there on
 * @throws LabError `usage` when there is no such file, `store` when a line of it is not a line of a history
 */
export async function readHistory(
  file: string,
  memoryBytes = getHeapStatistics().heap_size_limit,
): Promise<StoredHistory> {
  const parser = new HistoryParser(file);
  let bytesLeft = memoryBytes / memoryPerByte;
  let rest: Buffer = Buffer.alloc(0);
  try {
    const { size } = await stat(file);
    if (size > bytesLeft) parser.looksThrough(size * memoryPerByte);
    for await (const piece of createReadStream(file, { highWaterMark: pieceBytes })) {
      const bytes = Buffer.concat([rest, piece as Buffer]);
      if (parser.isAtStart && isUtf16(bytes))
        return parseHistory(await readText(file, 'the history', 512), file);
      const end = bytes.lastIndexOf(newline) + 1;
      parser.takeLines(bytes.subarray(0, end));
      bytesLeft -= end;
      if (bytesLeft < 0) parser.keepNoMore();
      rest = bytes.subarray(end);
      if (rest.length > lineBytesMax)
        throw parser.broken('the line', `it has more than ${lineBytesMax / 2 ** 20} MiB`);
    }
  } catch (cause) {
    if (cause instanceof LabError) throw cause;
    throw new LabError(
      'usage',
      `Expected a history at ${file}, which cannot be read (${String(cause)}). Name the directory of a run, such as store/latest.`,
      { cause },
    );
  }
  return parser.end(rest);
}

/** Its lines cannot be told apart before it is decoded. PowerShell writes UTF-16. */
function isUtf16([first, second]: Buffer): boolean {
  return (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
}

/**
 * @param name the file's name in messages
 * @throws LabError `store`, naming line and field
 */
export function parseHistory(text: string, name = 'history.jsonl'): StoredHistory {
  const parser = new HistoryParser(name);
  const bytes = Buffer.from(text);
  const end = bytes.lastIndexOf(newline) + 1;
  parser.takeLines(bytes.subarray(0, end));
  return parser.end(bytes.subarray(end));
}

class HistoryParser {
  readonly #name: string;
  readonly #events: HistoryEvent[] = [];
  #lines = 0;
  #count = 0;
  #keeps = true;
  #answers: { readonly monitor: RegistersMonitor; readonly bytesNeeded: number } | undefined;
  #violation: LiveViolation | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  /** Checks all answers, since not all events will be kept. */
  looksThrough(bytesNeeded: number): void {
    this.#answers = { monitor: registersMonitor(), bytesNeeded };
  }

  keepNoMore(): void {
    this.#keeps = this.#answers === undefined;
  }

  get isAtStart(): boolean {
    return this.#lines === 0;
  }

  /** @param bytes whole lines, each with its end */
  takeLines(bytes: Buffer): void {
    for (const line of this.#decoded(bytes)
      .split(/\r\n?|\n/)
      .slice(0, -1)) {
      // An editor may have added empty lines; the index of each event shows that none is missing.
      if (line.trim() !== '') {
        const json = parseJson(line);
        if (json === undefined) throw this.broken('the line', 'expected one JSON object');
        this.#take(json);
      }
      this.#lines += 1;
    }
  }

  /** @param tail the text after the last line feed; if the writer was stopped in the middle, a torn line */
  end(tail: Buffer): StoredHistory {
    // If lines end with a carriage return alone, all of them are here.
    const whole = tail.lastIndexOf(carriageReturn) + 1;
    if (whole > 0) this.takeLines(tail.subarray(0, whole));
    const lastLine = tail.subarray(whole).toString();
    const json = parseJson(lastLine);
    if (json !== undefined) this.#take(json);
    const history = { events: this.#events, ...this.#rest() };
    if (json !== undefined || lastLine.trim() === '') return history;
    const note = `The last line of ${this.#name} (line ${this.#lines + 1}) is torn, as when a run is interrupted: it was dropped.`;
    return { ...history, note };
  }

  /** The error for a mistake in the present line. */
  broken(where: string, what: string): LabError {
    return new LabError(
      'store',
      `${this.#name}, line ${this.#lines + 1}, ${where}: ${what}. The file is not as the lab wrote it; restore it, or run the test again.`,
    );
  }

  #rest(): Pick<StoredHistory, 'rest'> {
    const events = this.#count - this.#events.length;
    if (this.#answers === undefined || events === 0) return {};
    const mebibytesNeeded = Math.ceil(this.#answers.bytesNeeded / 2 ** 20);
    return { rest: { events, violation: this.#violation, mebibytesNeeded } };
  }

  #decoded(bytes: Buffer): string {
    const name = this.#lines === 0 ? this.#name : `${this.#name}, after its line ${this.#lines}`;
    try {
      return decodeText(bytes, name);
    } catch (error) {
      throw error instanceof TextError ? new LabError('store', error.message) : error;
    }
  }

  #take(json: unknown): void {
    const event = this.#validate(json);
    this.#count += 1;
    if (this.#keeps) this.#events.push(event);
    if (this.#answers !== undefined && isClientEvent(event))
      this.#violation ??= this.#answers.monitor.see(event);
  }

  #validate(json: unknown): HistoryEvent {
    const result = schemaFor(json)?.safeParse(json);
    if (result === undefined) {
      const processes = 'a number with f read, write or cas, or "nemesis", "operator" or "observer"';
      throw this.broken('field process', `expected ${processes}`);
    }
    if (!result.success) {
      const issue = result.error.issues[0];
      const path = issue?.path.join('.') ?? '';
      throw this.broken(path === '' ? 'the object' : `field ${path}`, issue?.message ?? 'is not as expected');
    }
    const { index } = result.data;
    if (index === this.#count) return result.data;
    throw this.broken(
      'field index',
      `expected ${this.#count}, since events are numbered from 0 in order, but saw ${index}`,
    );
  }
}

const [readOpen, readOk, write, casOpen, casOk] = clientEventSchema.options;

/** The one schema a line must obey: a union of all of them would only say that none fits. */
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
    case 'cas':
      return type === 'ok' ? casOk : casOpen;
    default:
      return undefined;
  }
}
