/**
 * Compresses the timeline data so that a report with 100,000 operations stays small. `page/unpack.ts`
 * decodes it.
 */
import { deflateSync } from 'node:zlib';
import { kinds, type TimelineData } from './timeline-data.ts';

export type PackedData = ReturnType<typeof compacted>;

/** Returns the timeline data as deflated JSON in base64. */
export function packedData(data: TimelineData): string {
  return deflateSync(JSON.stringify(compacted(data))).toString('base64');
}

/** Omits the fields that can be computed from others, and delta-encodes increasing sequences. */
function compacted({ operations, ...others }: TimelineData) {
  const { lane, ...columns } = operations;
  const { process, from, line, endLine, f, key, call } = columns;
  const laneOf: number[] = [];
  process.forEach((id, at) => (laneOf[id] = lane[at] ?? 0));
  const prefix = (at: number): string => `${kinds[f[at] ?? 0]} ${others.keys[key[at] ?? 0]}`;
  const packed = {
    ...columns,
    from: differences(from),
    line: differences(line),
    endLine: endLine.map((end, at) => end - (line[at] ?? 0)),
    call: call.map((text, at) => text.slice(prefix(at).length)),
  };
  return { ...others, kinds, laneOf, operations: packed };
}

function differences(numbers: readonly number[]): number[] {
  return numbers.map((number, at) => number - (numbers[at - 1] ?? 0));
}
