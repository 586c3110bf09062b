import { StringDecoder } from 'node:string_decoder';
import { withoutColours } from '../../support/without-colours.ts';

/** Only the end of a longer line is examined. */
const lineCharactersMax = 16_384;

/**
 * Returns a function that takes a node's output in chunks, and calls `onLine` with each line, without colours.
 * @param isWanted while this is false, finished lines are not even decoded
 */
export function lineReader(
  onLine: (line: string) => void,
  isWanted = (): boolean => true,
): (chunk: Buffer) => void {
  let decoder = new StringDecoder();
  let rest = '';
  return (chunk) => {
    const skipped = isWanted() ? 0 : chunk.lastIndexOf('\n') + 1;
    if (skipped > 0) [rest, decoder] = ['', new StringDecoder()];
    const lines = (rest + decoder.write(chunk.subarray(skipped))).split(/\r?\n/);
    rest = (lines.pop() ?? '').slice(-lineCharactersMax);
    for (const line of lines) onLine(withoutColours(line));
  };
}
