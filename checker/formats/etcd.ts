/**
 * Requests as the robustness tests of etcd record them, in `client-*\/operations.json`: one JSON object after
 * the other, each on one line or on many.
 */
import type { EtcdInput, EtcdOutput } from '../models/etcd/requests.ts';
import { HistoryError, type Operation } from '../operation.ts';
import { operationOf, type RequestRecord } from './etcd-words.ts';

/** The requests of one client. */
export interface Recording {
  /** Named in errors. */
  readonly name: string;
  readonly text: string;
}

/** Positions are nanoseconds; ids count through all recordings. */
export function parseEtcd(recordings: readonly Recording[]): Operation<EtcdInput, EtcdOutput>[] {
  const reader = new EtcdReader();
  for (const { name, text } of recordings) {
    reader.begin(name);
    reader.add(text);
  }
  return reader.finish();
}

/** Reads recordings one after the other, each in pieces. */
export class EtcdReader {
  readonly #history: Operation<EtcdInput, EtcdOutput>[] = [];
  #name = '';
  #line = 1;
  /** A request whose end has not come yet. */
  #rest = '';

  begin(name: string): void {
    this.finish();
    this.#name = name;
    this.#line = 1;
  }

  add(piece: string): void {
    // A brace at the beginning of a line begins a request: all others are indented, or in strings.
    const requests = (this.#rest + piece).split(/^(?=\{)/m);
    this.#rest = requests.pop() ?? '';
    for (const request of requests) this.#read(request);
  }

  /** All that was recorded so far. */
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
    const problem = error instanceof Error ? error.message : 'it is no JSON';
    throw new HistoryError('bad-format', `${where}: this is no request as etcd records it: ${problem}.`);
  }
}

/** Leases are numbers of 63 bits, more than those of JavaScript have; so they become strings. */
function withExactLeases(text: string): string {
  return text.replaceAll(/("LeaseID":\s*)(\d+)/g, '$1"$2"');
}
