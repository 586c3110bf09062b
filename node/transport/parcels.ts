/**
 * A parcel is the content of one frame: the greeting (handshake) that opens a connection, a batch of
 * messages, or a keepalive ping or pong.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';
import { ByteWriter } from '../encoding/bytes.ts';
import {
  bytes,
  decode,
  encode,
  type Format,
  oneOf,
  record,
  text,
  u48,
  versioned,
} from '../encoding/formats.ts';
import { messageFormat } from './messages.ts';

/**
 * The handshake that identifies both ends of a connection. After it, messages flow only from the node that
 * dialled, and only keepalive pongs flow back.
 */
export interface Greeting {
  readonly from: NodeId;
  /**
   * Identifies the sender's process, and changes at each restart. If one process opens several connections,
   * the receiver keeps the one with the highest `connection` number.
   */
  readonly incarnation: number;
  readonly connection: number;
  readonly to: NodeId;
}

export type Parcel =
  | { readonly kind: 'greeting'; readonly greeting: Greeting; readonly proof: Uint8Array }
  | { readonly kind: 'messages'; readonly messages: readonly Message[] }
  | { readonly kind: 'ping' }
  | { readonly kind: 'pong' };

/**
 * Once the encoded messages of one frame (a parcel) reach this size, further messages go into a new frame.
 */
const fullParcelBytes = 2 ** 20;

const greetingFormat = versioned(
  'raft-lab-peer/2',
  record<Greeting>({ from: text, incarnation: u48, connection: u48, to: text }),
);
const messagesFormat: Format<readonly Message[]> = {
  write(writer, messages) {
    for (const message of messages) messageFormat.write(writer, message);
  },
  read(reader) {
    const messages: Message[] = [];
    while (reader.remaining > 0) messages.push(messageFormat.read(reader));
    return messages;
  },
};
const parcelFormat = oneOf<Parcel>('a frame', {
  greeting: { greeting: greetingFormat, proof: bytes },
  messages: { messages: messagesFormat },
  ping: {},
  pong: {},
});

/**
 * Returns an HMAC of the greeting, which proves that the dialler has the cluster token without sending it.
 */
export function proofOf(token: string, greeting: Greeting): Uint8Array {
  return createHmac('sha256', token).update(encode(greetingFormat, greeting)).digest();
}

export function isProven(token: string, greeting: Greeting, proof: Uint8Array): boolean {
  const expected = proofOf(token, greeting);
  return proof.length === expected.length && timingSafeEqual(proof, expected);
}

export function encodeParcel(parcel: Exclude<Parcel, { kind: 'messages' }>): Uint8Array {
  return encode(parcelFormat, parcel);
}

/**
 * Encodes messages into frame contents (parcels). There is usually only one, unless the messages are large.
 */
export function encodeMessages(messages: readonly Message[]): Uint8Array[] {
  const parcels: ByteWriter[] = [];
  for (const message of messages) {
    let parcel = parcels.at(-1);
    if (parcel === undefined || parcel.length >= fullParcelBytes) {
      parcel = new ByteWriter();
      parcelFormat.write(parcel, { kind: 'messages', messages: [] });
      parcels.push(parcel);
    }
    messageFormat.write(parcel, message);
  }
  return parcels.map((parcel) => parcel.finish());
}

/** @throws MalformedBytes */
export function decodeParcel(content: Uint8Array): Parcel {
  return decode(parcelFormat, content);
}
