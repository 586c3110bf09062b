/** The binary format of entries and configurations, used both on disk and between peers. */
import type { Configuration } from '../core/configuration.ts';
import type { Entry, Payload, Position } from '../core/entry.ts';
import type { ByteReader } from './bytes.ts';
import { among, type Format, listOf, record, text, u48 } from './formats.ts';

const names = listOf(text, 4);

export const positionFormat: Format<Position> = record({ index: u48, term: u48 });

export const configurationFormat: Format<Configuration> = record({
  index: u48,
  voters: names,
  outgoing: names,
  learners: names,
  learnersNext: names,
  removed: names,
});

const payloadKind = among<Payload['kind']>('the kind of an entry', ['no-op', 'command', 'configuration']);

/**
 * The format of a log entry. It is handwritten instead of using the combinators for speed, because
 * every entry is encoded and decoded many times.
 */
export const entryFormat: Format<Entry> = {
  write(writer, { index, term, payload }) {
    writer.u48(index);
    writer.u48(term);
    payloadKind.write(writer, payload.kind);
    if (payload.kind === 'command') writer.bytes(payload.command);
    else if (payload.kind === 'configuration') configurationFormat.write(writer, payload.configuration);
  },
  read: (reader) => ({ index: reader.u48(), term: reader.u48(), payload: readPayload(reader) }),
};

function readPayload(reader: ByteReader): Payload {
  const kind = payloadKind.read(reader);
  if (kind === 'command') return { kind, command: reader.bytes() };
  return kind === 'no-op' ? { kind } : { kind, configuration: configurationFormat.read(reader) };
}
