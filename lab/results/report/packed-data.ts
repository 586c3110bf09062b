/** The data of the timeline as base64, small also with 100,000 operations: `page/unpack.mjs` reads it. */
import { deflateSync } from 'node:zlib';
import { kinds, type TimelineData } from './timeline-data.ts';

/** Leaves out data that follows from other columns. Growing numbers become differences, which are shorter. */
export function packedData({ operations, ...others }: TimelineData): string {
  const { lane, ...columns } = operations;
  const { process, from, line, endLine, f, key, call } = columns;
  const laneOf: number[] = [];
  process.forEach((one, at) => (laneOf[one] = lane[at] ?? 0));
  const beginning = (at: number): string => `${kinds[f[at] ?? 0]} ${others.keys[key[at] ?? 0]}`;
  const packed = {
    ...columns,
    from: differences(from),
    line: differences(line),
    endLine: endLine.map((end, at) => end - (line[at] ?? 0)),
    call: call.map((text, at) => text.slice(beginning(at).length)),
  };
  return deflateSync(JSON.stringify({ ...others, kinds, laneOf, operations: packed })).toString('base64');
}

function differences(numbers: readonly number[]): number[] {
  return numbers.map((number, at) => number - (numbers[at - 1] ?? 0));
}
