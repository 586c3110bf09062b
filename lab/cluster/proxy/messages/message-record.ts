/** Writes the record of messages between nodes; `lab/formats/history/messages.ts` has its lines. */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import type { NodeId } from '../../../formats/history/history.ts';
import { compactResponse, shortCall, type MessageLine } from '../../../formats/history/messages.ts';
import type { Answer, Call } from '../../../formats/history/rpc.ts';
import type { Piece } from './spool.ts';

/** Lines are written together, when they have this many characters. */
const waitingMax = 256 * 1024;

type When = Pick<Piece, 'time' | 'lost'>;

export class MessageRecord implements Disposable {
  readonly #file: number;
  #waiting = '';
  #calls = 0;
  #beats = 0;
  /** A gap before the first message. It is written with that message, if one comes. */
  #missed: MessageLine | undefined;
  #hasGap = false;

  constructor(path: string) {
    this.#file = openSync(path, 'w');
  }

  /** Returns the `id` of the call in the record. */
  call(from: NodeId, to: NodeId, call: Call, { time, lost }: When): number {
    if (this.#missed !== undefined) this.#keep(this.#missed);
    this.#missed = undefined;
    this.#calls += 1;
    this.#keep({ time, from, to, id: this.#calls, call: shortCall(call), ...(lost && { lost }) });
    return this.#calls;
  }

  answer(re: number, answer: Answer, { time, lost }: When): void {
    this.#keep({ time, re, answer: compactResponse(answer), ...(lost && { lost }) });
  }

  /** A heartbeat, or the answer to one, that says nothing new. */
  beat(): void {
    this.#beats += 1;
  }

  /** From here on messages are missing, so that the rest of the record proves nothing. */
  gap(time: number, unheard: string): void {
    if (this.#hasGap) return;
    this.#hasGap = true;
    if (this.#calls > 0) this.#keep({ time, unheard });
    else this.#missed = { time, unheard };
  }

  [Symbol.dispose](): void {
    this.#write();
    closeSync(this.#file);
  }

  #keep(passed: MessageLine): void {
    const { time } = passed;
    if (this.#beats > 0) this.#waiting += `${JSON.stringify({ time, beats: this.#beats })}\n`;
    this.#beats = 0;
    this.#waiting += `${JSON.stringify(passed)}\n`;
    if (this.#waiting.length > waitingMax) this.#write();
  }

  #write(): void {
    const lines = this.#waiting;
    this.#waiting = '';
    writeFileSync(this.#file, lines);
  }
}
