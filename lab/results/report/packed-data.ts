/**
 * Compresses the data of a page, so that a report with a recording or with 100,000 operations stays small.
 * `page/unpack.ts` decodes it.
 */
import { strFromU8, strToU8, zlibSync } from 'fflate';
import { kinds, type TimelineData } from './timeline-data.ts';

export type PackedData = ReturnType<typeof compacted>;

/** Returns deflated JSON in base64. It also runs in a browser, which lacks `node:zlib`. */
export function packedJson(data: object): string {
  return btoa(strFromU8(zlibSync(strToU8(JSON.stringify(data))), true));
}

export function packedData(data: TimelineData): string {
  return packedJson(compacted(data));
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
