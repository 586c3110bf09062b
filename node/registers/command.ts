/** Client commands for the registers, and their encoding in log entries. */
import { decode, encode, type Format, oneOf, optional, text } from '../encoding/formats.ts';

export type Operation =
  | { readonly kind: 'write'; readonly key: string; readonly value: string }
  | { readonly kind: 'cas'; readonly key: string; readonly from: string | null; readonly to: string };

/** An idempotency key, `<client>/<n>`: the client's name and its request number. */
export interface SessionKey {
  readonly client: string;
  readonly number: number;
}

export interface Command {
  /**
   * The incarnation of the node that received the request. When that node applies the entry, it uses
   * `incarnation` and `request` to find the waiting client.
   */
  readonly incarnation: number;
  readonly request: number;
  readonly session: SessionKey | null;
  readonly operation: Operation;
}

const sessionFormat = optional<SessionKey>({
  write(writer, { client, number }) {
    writer.text(client);
    writer.u53(number);
  },
  read: (reader) => ({ client: reader.text(), number: reader.u53() }),
});
const operationFormat = oneOf<Operation>('an operation', {
  write: { key: text, value: text },
  cas: { key: text, from: optional(text), to: text },
});
const format: Format<Command> = {
  write(writer, { incarnation, request, session, operation }) {
    writer.u48(incarnation);
    writer.u48(request);
    sessionFormat.write(writer, session);
    operationFormat.write(writer, operation);
  },
  read: (reader) => ({
    incarnation: reader.u48(),
    request: reader.u48(),
    session: sessionFormat.read(reader),
    operation: operationFormat.read(reader),
  }),
};

export function encodeCommand(command: Command): Uint8Array {
  return encode(format, command);
}

/** @throws MalformedBytes if the bytes are not a valid command. */
export function decodeCommand(bytes: Uint8Array): Command {
  return decode(format, bytes);
}
