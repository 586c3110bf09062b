/** What the nodes of a simulated cluster send to each other. */
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Call } from '../../formats/history/rpc.ts';
import type { SourceStack } from '../../formats/recording/program-run.ts';
import { parseJson } from '../../support/parse-json.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';

type LineFields = Readonly<Record<string, unknown>>;

/** A line of `docs/reference/rpc.md`. It is parsed or serialized only if someone needs the other form. */
export class PeerLine {
  #bytes: Buffer | undefined;
  #fields: LineFields | undefined;

  static ofBytes(bytes: Buffer): PeerLine {
    const line = new PeerLine();
    line.#bytes = bytes;
    return line;
  }

  static ofFields(fields: object): PeerLine {
    const line = new PeerLine();
    line.#fields = fields as LineFields;
    return line;
  }

  get bytes(): Buffer {
    return (this.#bytes ??= Buffer.from(`${JSON.stringify(this.#fields)}\n`));
  }

  /** If the line cannot be mapped to an RPC, its field `unmapped` says why. */
  get fields(): LineFields {
    return (this.#fields ??= (parseJson(this.bytes.toString()) ?? {
      unmapped: 'a message is not JSON',
    }) as LineFields);
  }
}

/** The content of a message, as its sender describes it. */
export interface Payload {
  /** Its size on a link. */
  readonly bytes: number;
  /** Set for an RPC, or for a response to one. Any other message is one-way. */
  readonly line?: PeerLine | undefined;
  /** Set for a response: the `id` with which the node got the request. */
  readonly re?: number | undefined;
  /** Set by the reference node: the message of its core. A line beside it is its codec's, and needs no validation. */
  readonly core?: Message | undefined;
  /** Whether the network may deliver it twice. */
  readonly mayDuplicate?: boolean | undefined;
  /** Of a sender's messages with one key, the last may be sent again when its receiver restarts. */
  readonly resendKey?: string | undefined;
  /** Where it was sent, if stacks are recorded. */
  readonly stack?: SourceStack | undefined;
}

/** An RPC, from its request until the caller gets the response or gives up. */
export class PeerCall {
  /** Set if the messages are captured. `request` is undefined if the line is no RPC that the lab knows. */
  captured: { readonly id: number; readonly request: Call | undefined } | undefined;
  /** Cancelled when the call ends. */
  timeout: ScheduledEvent | undefined;
  #onEnd: ((response: Payload | undefined) => void) | undefined;

  constructor(onEnd: (response: Payload | undefined) => void) {
    this.#onEnd = onEnd;
  }

  get isOpen(): boolean {
    return this.#onEnd !== undefined;
  }

  /** Ends the call, with a response or without. Only the first time counts. */
  end(response?: Payload): void {
    const onEnd = this.#onEnd;
    this.#onEnd = undefined;
    this.cancelTimeout();
    onEnd?.(response);
  }

  cancelTimeout(): void {
    if (this.timeout !== undefined) this.timeout.run = null;
  }
}

export interface PeerMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly payload: Payload;
  /** The call that the message begins or responds to. A one-way message has none. */
  readonly call: PeerCall | undefined;
  readonly isResponse: boolean;
}

/** Returns the payload of a line that is known only by its bytes. */
export function linePayload(bytes: Buffer): Payload {
  return { bytes: bytes.length, line: PeerLine.ofBytes(bytes) };
}
