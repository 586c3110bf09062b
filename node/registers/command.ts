/** Client commands for the registers, and their encoding in log entries. */
import { among, decode, encode, type Format, optional, text } from '../encoding/formats.ts';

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
const operationKind = among<Operation['kind']>('the kind of an operation', ['write', 'cas']);
const textOrNull = optional(text);
const operationFormat: Format<Operation> = {
  write(writer, operation) {
    operationKind.write(writer, operation.kind);
    writer.text(operation.key);
    if (operation.kind === 'cas') textOrNull.write(writer, operation.from);
    writer.text(operation.kind === 'cas' ? operation.to : operation.value);
  },
  read(reader) {
    const kind = operationKind.read(reader);
    const key = reader.text();
    if (kind === 'write') return { kind, key, value: reader.text() };
    return { kind, key, from: textOrNull.read(reader), to: reader.text() };
  },
};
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
  return encode(format, command, 96);
}

/** @throws MalformedBytes if the bytes are not a valid command. */
export function decodeCommand(bytes: Uint8Array): Command {
  return decode(format, bytes);
}
