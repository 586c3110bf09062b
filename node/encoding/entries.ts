/** The binary format of entries and configurations, used both on disk and between peers. */
import type { Configuration } from '../core/configuration.ts';
import type { Entry, Payload, Position } from '../core/entry.ts';
import { bytes, type Format, listOf, oneOf, record, text, u48 } from './formats.ts';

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

const payloadFormat = oneOf<Payload>('an entry', {
  'no-op': {},
  command: { command: bytes },
  configuration: { configuration: configurationFormat },
});

/**
 * The format of a log entry. It is handwritten instead of using the `record` combinator for speed, because
 * every entry is encoded and decoded many times.
 */
export const entryFormat: Format<Entry> = {
  write(writer, { index, term, payload }) {
    writer.u48(index);
    writer.u48(term);
    payloadFormat.write(writer, payload);
  },
  read: (reader) => ({ index: reader.u48(), term: reader.u48(), payload: payloadFormat.read(reader) }),
};
