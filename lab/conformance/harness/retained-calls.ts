/**
 * Bounds the memory of the node's RPCs, which a test case keeps until it ends. A leader may resend a megabyte of
 * entries, or a whole snapshot, with every heartbeat. So equal payloads are kept once.
 */
import { isSameJson } from '../../check/invariants/messages/entries.ts';
import type { Call } from '../../formats/history/rpc.ts';
import type { Skip } from '../../support/check-outcome.ts';

/** Room for about 250,000 RPCs without a payload, and fewer with one. */
const mebibytesMax = 128;
/** About what the harness and the monitor keep for each RPC, and for each reference to a payload. */
const [callBytes, referenceBytes] = [512, 8];

export const tooMuchTraffic: Skip = {
  reason: `the node's RPCs exceed the ${mebibytesMax} MiB that the lab keeps for one test case`,
  remedy: 'This violates no rule of Raft. Check whether the node sends RPCs in a loop without waiting.',
};

export class RetainedCalls {
  /** The latest payload at each position of the log or of a snapshot. */
  readonly #payloads = new Map<string, unknown>();
  #bytesLeft = mebibytesMax * 2 ** 20;

  /** Returns an equal RPC that shares its payloads with earlier ones, or undefined if the limit is exceeded. */
  add(call: Call): Call | undefined {
    if (this.#bytesLeft < 0) return undefined;
    // A node may add fields of its own, of any size.
    this.#bytesLeft -= callBytes + JSON.stringify({ ...call, entries: undefined, data: undefined }).length;
    if (call.type === 'InstallSnapshot')
      return { ...call, data: this.#shared(`snapshot ${call.lastIncludedIndex} ${call.offset}`, call.data) };
    if (call.type !== 'AppendEntries') return call;
    const entries = call.entries.map((entry, at) =>
      this.#shared(`entry ${call.prevLogIndex + 1 + at}`, entry),
    );
    return { ...call, entries };
  }

  #shared<Payload>(position: string, payload: Payload): Payload {
    this.#bytesLeft -= referenceBytes;
    const known = this.#payloads.get(position);
    if (isSameJson(known, payload)) return known as Payload;
    this.#payloads.set(position, payload);
    this.#bytesLeft -= JSON.stringify(payload).length;
    return payload;
  }
}
