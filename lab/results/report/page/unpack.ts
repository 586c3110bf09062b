/** Decodes the data that `packed-data.ts` embedded in the page. */
import type { PackedData } from '../packed-data.ts';
import type { TimelineData } from '../timeline-data.ts';

export type OperationColumns = TimelineData['operations'] &
  Readonly<Record<'to' | 'style', readonly number[]>>;

export interface RunData extends TimelineData {
  readonly operations: OperationColumns;
}

export async function unpackedJson(text: string): Promise<unknown> {
  const characters = atob(text);
  const bytes = new Uint8Array(characters.length);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = characters.charCodeAt(at);
  const json = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  return (await new Response(json).json()) as unknown;
}

export async function unpackedData(text: string): Promise<RunData> {
  const data = (await unpackedJson(text)) as PackedData;
  return { ...data, operations: unpackedOperations(data) };
}

/**
 * Reverses the delta encoding of the operations, and recomputes the fields that were omitted to save space.
 */
function unpackedOperations({ operations, kinds, keys, laneOf }: PackedData): OperationColumns {
  const { from, length, line, endLine, process, f, key, outcome, call } = operations;
  for (let at = 1; at < from.length; at += 1) {
    from[at] = (from[at] ?? 0) + (from[at - 1] ?? 0);
    line[at] = (line[at] ?? 0) + (line[at - 1] ?? 0);
  }
  return {
    ...operations,
    to: from.map((us, at) => us + (length[at] ?? 0)),
    endLine: endLine.map((distance, at) => (line[at] ?? 0) + distance),
    lane: process.map((id) => laneOf[id] ?? 0),
    call: call.map((rest, at) => `${kinds[f[at] ?? 0]} ${keys[key[at] ?? 0]}${rest}`),
    // An index into `colours.styles`. A successful operation is coloured by its kind (read, write or
    // compare-and-set), and any other operation by its outcome.
    style: f.map((kind, at) => (outcome[at] === 0 ? kind : 2 + (outcome[at] ?? 0))),
  };
}
