/** Decodes the timeline data that `packed-data.ts` embedded in the page. */

export function unpackedData(text) {
  const characters = atob(text);
  const bytes = new Uint8Array(characters.length);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = characters.charCodeAt(at);
  const json = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  return new Response(json).json().then((data) => ({ ...data, operations: unpackedOperations(data) }));
}

/**
 * Reverses the delta encoding of the operations, and recomputes the fields that were omitted to save space.
 */
function unpackedOperations({ operations, kinds, keys, laneOf }) {
  const { from, length, line, endLine, process, f, key, outcome, call } = operations;
  for (let at = 1; at < from.length; at += 1) {
    from[at] += from[at - 1];
    line[at] += line[at - 1];
  }
  return {
    ...operations,
    to: from.map((us, at) => us + length[at]),
    endLine: endLine.map((distance, at) => line[at] + distance),
    lane: process.map((id) => laneOf[id]),
    call: call.map((rest, at) => `${kinds[f[at]]} ${keys[key[at]]}${rest}`),
    // An index into `colours.styles`. A successful operation is coloured by its kind (read, write or
    // compare-and-set), and any other operation by its outcome.
    style: f.map((kind, at) => (outcome[at] === 0 ? kind : 2 + outcome[at])),
  };
}
