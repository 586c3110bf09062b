import type { NodeId } from '../../../formats/history/history.ts';
import { compactResponse, compactRequest } from '../../../formats/history/messages.ts';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import type { MessageRecord } from './message-record.ts';
import type { Chunk } from './spool.ts';

/** How many recent RPCs to remember at least. Responses to forgotten ones are ignored. */
const callsMax = 2 ** 16;

/**
 * The last heartbeat recorded on a link, and the latest response. Repeats of either are counted instead of
 * recorded.
 */
interface Beat {
  /** The heartbeat as JSON, for comparison. */
  readonly call: string;
  readonly id: number;
  response?: string;
}

/** The directed link from one node to another, over all its connections. */
export interface NodeLink {
  readonly from: NodeId;
  readonly to: NodeId;
  beat?: Beat;
}

interface RecordedCall {
  readonly id: number;
  readonly beat: Beat | undefined;
}

/** Writes RPCs and their responses to the message capture. Repeated identical heartbeats are only counted. */
export class CallRecorder {
  readonly #record: MessageRecord;
  readonly #calls = new Map<number, RecordedCall>();

  constructor(record: MessageRecord) {
    this.#record = record;
  }

  /** @param id the ID by which `addResponse` finds the RPC */
  addCall(link: NodeLink, id: number, call: Call, chunk: Chunk): void {
    this.#calls.delete(id);
    this.#calls.set(id, this.#idOf(link, call, chunk));
    // Evict in batches, because finding a Map's first key walks past all its deleted entries.
    if (this.#calls.size > 2 * callsMax)
      for (const old of this.#calls.keys().take(callsMax)) this.#calls.delete(old);
  }

  addResponse(re: number, response: RpcResponse, chunk: Chunk): void {
    // Ignore responses to RPCs that were not recorded, such as an implementation's custom RPCs.
    const request = this.#calls.get(re);
    if (request === undefined) return;
    const isRepeat = request.beat !== undefined && !differsFromLast(request.beat, response, chunk);
    // Repeated rejections are kept, because they explain a stalled replication.
    if (isRepeat && response.success !== false) this.#record.beat();
    else this.#record.response(request.id, response, chunk);
  }

  /**
   * Records an RPC and returns its ID in `messages.jsonl`. A heartbeat that repeats the link's previous
   * heartbeat is counted instead of recorded, and gets the ID of that previous heartbeat.
   */
  #idOf(link: NodeLink, call: Call, chunk: Chunk): RecordedCall {
    if (call.type !== 'AppendEntries' || call.entries.length > 0)
      return { id: this.#record.call(link.from, link.to, call, chunk), beat: undefined };
    const json = JSON.stringify([chunk.lost, compactRequest(call)]);
    if (link.beat?.call === json) this.#record.beat();
    else link.beat = { call: json, id: this.#record.call(link.from, link.to, call, chunk) };
    return { id: link.beat.id, beat: link.beat };
  }
}

/** A response that arrives is no repeat of one that was lost: it may be the one that commits an entry. */
function differsFromLast(beat: Beat, response: RpcResponse, { lost }: Chunk): boolean {
  const json = JSON.stringify([lost, compactResponse(response)]);
  if (beat.response === json) return false;
  beat.response = json;
  return true;
}
