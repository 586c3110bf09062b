/** Turns captured messages into the lines of `messages.jsonl`. `lab/formats/history/messages.ts` defines the format. */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import type { NodeId } from '../../../formats/history/history.ts';
import { compactResponse, compactRequest, type MessageLine } from '../../../formats/history/messages.ts';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import type { Chunk } from './spool.ts';
import { redactDocument } from '../../../support/secrets.ts';

/** Output is buffered, and written to the file when it exceeds this many characters. */
const waitingMax = 256 * 1024;

type When = Pick<Chunk, 'time' | 'lost'>;

export class MessageRecord {
  readonly #emit: (line: MessageLine) => void;
  #calls = 0;
  #beats = 0;
  /**
   * A pending line that marks the capture as incomplete. It is set if the gap comes before the first message,
   * and is written only if a message follows.
   */
  #missed: MessageLine | undefined;
  #hasGap = false;

  constructor(emit: (line: MessageLine) => void) {
    this.#emit = emit;
  }

  /** Records an RPC and returns its `id`. */
  call(from: NodeId, to: NodeId, call: Call, { time, lost }: When): number {
    if (this.#missed !== undefined) this.#append(this.#missed);
    this.#missed = undefined;
    this.#calls += 1;
    this.#append({ time, from, to, id: this.#calls, call: compactRequest(call), ...(lost && { lost }) });
    return this.#calls;
  }

  response(re: number, response: RpcResponse, { time, lost }: When): void {
    this.#append({ time, re, answer: compactResponse(response), ...(lost && { lost }) });
  }

  /** Counts a heartbeat or heartbeat response that is identical to the previous one. */
  beat(): void {
    this.#beats += 1;
  }

  /**
   * Records that the capture is incomplete from `time` on, so that later messages are not used as evidence of
   * a violation.
   */
  gap(time: number, reason: string): void {
    if (this.#hasGap) return;
    this.#hasGap = true;
    if (this.#calls > 0) this.#append({ time, unheard: reason });
    else this.#missed = { time, unheard: reason };
  }

  #append(line: MessageLine): void {
    if (this.#beats > 0) this.#emit({ time: line.time, beats: this.#beats });
    this.#beats = 0;
    this.#emit(line);
  }
}

export class MessageFile implements Disposable {
  readonly #file: number;
  #waiting = '';

  constructor(path: string) {
    this.#file = openSync(path, 'w');
  }

  append(line: MessageLine): void {
    this.#waiting += `${JSON.stringify(line)}\n`;
    if (this.#waiting.length > waitingMax) this.#write();
  }

  [Symbol.dispose](): void {
    this.#write();
    closeSync(this.#file);
  }

  #write(): void {
    const lines = this.#waiting;
    this.#waiting = '';
    writeFileSync(this.#file, redactDocument(lines));
  }
}
