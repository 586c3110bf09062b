import type { NodeId } from '../../../formats/history/history.ts';
import { compactResponse, shortCall } from '../../../formats/history/messages.ts';
import type { Answer, Call } from '../../../formats/history/rpc.ts';
import type { MessageRecord } from './message-record.ts';
import type { Piece } from './spool.ts';

/** Only the last requests may still be answered. Answers to older ones are ignored. */
const callsMax = 2 ** 16;

/** The last heartbeat that was kept, and the last answer to one like it. */
interface Beat {
  /** As JSON, to be compared. */
  readonly call: string;
  readonly id: number;
  answer?: string;
}

/** The way from one node to another, over all its connections. */
export interface Way {
  readonly from: NodeId;
  readonly to: NodeId;
  beat?: Beat;
}

interface RecordedCall {
  readonly id: number;
  readonly beat: Beat | undefined;
}

/** Records calls with the answers to them. Heartbeats that say nothing new are only counted. */
export class CallRecorder {
  readonly #record: MessageRecord;
  readonly #calls = new Map<number, RecordedCall>();

  constructor(record: MessageRecord) {
    this.#record = record;
  }

  /** @param id by which `answers` finds the call */
  asks(way: Way, id: number, call: Call, piece: Piece): void {
    this.#calls.delete(id);
    this.#calls.set(id, this.#idOf(way, call, piece));
    const [oldest] = this.#calls.keys();
    if (this.#calls.size > callsMax && oldest !== undefined) this.#calls.delete(oldest);
  }

  answers(re: number, answer: Answer, piece: Piece): void {
    // Nothing is known of the calls that only these nodes know.
    const request = this.#calls.get(re);
    if (request === undefined) return;
    if (request.beat !== undefined && !isNews(request.beat, answer)) this.#record.beat();
    else this.#record.answer(request.id, answer, piece);
  }

  /** A heartbeat that is like the last one is counted, and that one stands for it. */
  #idOf(way: Way, call: Call, piece: Piece): RecordedCall {
    if (call.type !== 'AppendEntries' || call.entries.length > 0)
      return { id: this.#record.call(way.from, way.to, call, piece), beat: undefined };
    const json = JSON.stringify([piece.lost, shortCall(call)]);
    if (way.beat?.call === json) this.#record.beat();
    else way.beat = { call: json, id: this.#record.call(way.from, way.to, call, piece) };
    return { id: way.beat.id, beat: way.beat };
  }
}

function isNews(beat: Beat, answer: Answer): boolean {
  const json = JSON.stringify(compactResponse(answer));
  if (beat.answer === json) return false;
  beat.answer = json;
  return true;
}
