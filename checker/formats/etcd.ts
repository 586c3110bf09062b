/**
 * Parses the requests that etcd's robustness tests record in `client-*\/operations.json`: a sequence of JSON
 * objects, each on one or more lines.
 */
import type { EtcdInput, EtcdOutput } from '../models/etcd/requests.ts';
import { HistoryError, type Operation } from '../operation.ts';
import { operationOf, type RequestRecord } from './etcd-records.ts';

/** The requests of one client. */
export interface Recording {
  /** The file name, for error messages. */
  readonly name: string;
  readonly text: string;
}

/**
 * Parses the clients' recordings into one history. Call and return times are in nanoseconds, and operation
 * ids are unique across all recordings.
 */
export function parseEtcd(recordings: readonly Recording[]): Operation<EtcdInput, EtcdOutput>[] {
  const reader = new EtcdReader();
  for (const { name, text } of recordings) {
    reader.begin(name);
    reader.add(text);
  }
  return reader.finish();
}

/** Parses several recordings in sequence, each in chunks. */
export class EtcdReader {
  readonly #history: Operation<EtcdInput, EtcdOutput>[] = [];
  #name = '';
  #line = 1;
  /** The buffered start of an incomplete request. */
  #rest = '';

  begin(name: string): void {
    this.finish();
    this.#name = name;
    this.#line = 1;
  }

  add(chunk: string): void {
    // A brace at the start of a line starts a request. All other braces are indented or inside strings.
    const requests = (this.#rest + chunk).split(/^(?=\{)/m);
    this.#rest = requests.pop() ?? '';
    for (const request of requests) this.#read(request);
  }

  /** Returns all operations parsed so far. */
  finish(): Operation<EtcdInput, EtcdOutput>[] {
    this.#read(this.#rest);
    this.#rest = '';
    return this.#history;
  }

  #read(request: string): void {
    if (request.trim() !== '') {
      this.#history.push(parseRequest(request, this.#history.length, `${this.#name}, line ${this.#line}`));
    }
    this.#line += request.split('\n').length - 1;
  }
}

function parseRequest(text: string, id: number, where: string): Operation<EtcdInput, EtcdOutput> {
  try {
    return operationOf(JSON.parse(withExactLeases(text)) as RequestRecord, id);
  } catch (error) {
    const problem = error instanceof Error ? error.message : 'invalid JSON';
    throw new HistoryError(
      'bad-format',
      `${where}: not a request in the format of etcd's robustness tests: ${problem}.`,
    );
  }
}

/** Quotes lease ids, which have 63 bits and would lose precision as JavaScript numbers. */
function withExactLeases(text: string): string {
  return text.replaceAll(/("LeaseID":\s*)(\d+)/g, '$1"$2"');
}
