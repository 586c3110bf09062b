import type { NodeId } from '../../../history/history.ts';
import { shortAnswer, shortCall } from '../../../history/messages.ts';
import type { Answer, Call } from '../../../history/rpc.ts';
import type { MessageRecord } from './message-record.ts';
import type { Heard } from './spool.ts';

/** Only the last requests may still be answered. Answers to older ones are ignored. */
const askedMax = 2 ** 16;

/** The last heartbeat that was kept, and the last answer to one like it. */
interface Beat {
  readonly said: string;
  readonly id: number;
  answered?: string;
}

/** The way from one node to another, over all its connections. */
export interface Way {
  readonly from: NodeId;
  readonly to: NodeId;
  beat?: Beat;
}

interface Asked {
  readonly id: number;
  readonly beat: Beat | undefined;
}

/** Records calls with the answers to them. Heartbeats that say nothing new are only counted. */
export class Exchange {
  readonly #record: MessageRecord;
  readonly #asked = new Map<number, Asked>();

  constructor(record: MessageRecord) {
    this.#record = record;
  }

  /** @param id by which `answers` finds the call */
  asks(way: Way, id: number, call: Call, heard: Heard): void {
    this.#asked.delete(id);
    this.#asked.set(id, this.#idOf(way, call, heard));
    const [oldest] = this.#asked.keys();
    if (this.#asked.size > askedMax && oldest !== undefined) this.#asked.delete(oldest);
  }

  answers(re: number, answer: Answer, heard: Heard): void {
    // Nothing is known of the calls that only these nodes know.
    const request = this.#asked.get(re);
    if (request === undefined) return;
    if (request.beat !== undefined && !isNews(request.beat, answer)) this.#record.beat();
    else this.#record.answer(request.id, answer, heard);
  }

  /** A heartbeat that is like the last one is counted, and that one stands for it. */
  #idOf(way: Way, call: Call, heard: Heard): Asked {
    if (call.type !== 'AppendEntries' || call.entries.length > 0)
      return { id: this.#record.call(way.from, way.to, call, heard), beat: undefined };
    const said = JSON.stringify([heard.lost, shortCall(call)]);
    if (way.beat?.said === said) this.#record.beat();
    else way.beat = { said, id: this.#record.call(way.from, way.to, call, heard) };
    return { id: way.beat.id, beat: way.beat };
  }
}

function isNews(beat: Beat, answer: Answer): boolean {
  const answered = JSON.stringify(shortAnswer(answer));
  if (beat.answered === answered) return false;
  beat.answered = answered;
  return true;
}
