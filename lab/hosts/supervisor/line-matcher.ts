import { stripVTControlCharacters } from 'node:util';

/** Only the end of a longer line is examined. */
const lineCharactersMax = 16_384;

/** Returns a function that takes a node's output in chunks, and calls `onMatch` for each matching line. */
export function lineMatcher(pattern: RegExp, onMatch: () => void): (chunk: Buffer) => void {
  const decoder = new TextDecoder();
  let rest = '';
  return (chunk) => {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r?\n/);
    rest = (lines.pop() ?? '').slice(-lineCharactersMax);
    for (const line of lines) if (stripVTControlCharacters(line).search(pattern) >= 0) onMatch();
  };
}
