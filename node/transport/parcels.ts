/**
 * The content of a frame: the greeting that opens a connection, messages, or the ping and pong that show it
 * is alive.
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
 * The two ends of a connection. It carries messages from the dialler to the other end, and only pongs back.
 */
export interface Greeting {
  readonly from: NodeId;
  /** The dialler's incarnation. Of two connections in it, the later one replaces the other. */
  readonly incarnation: number;
  readonly connection: number;
  readonly to: NodeId;
}

export type Parcel =
  | { readonly kind: 'greeting'; readonly greeting: Greeting; readonly proof: Uint8Array }
  | { readonly kind: 'messages'; readonly messages: readonly Message[] }
  | { readonly kind: 'ping' }
  | { readonly kind: 'pong' };

/** A parcel that has grown to this takes no more messages. */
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

/** That the dialler knows the cluster's token, without sending it. */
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

/** Messages in as few parcels as their size allows: usually one. */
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
