import { stripVTControlCharacters } from 'node:util';

/** Only the end of a longer line is examined. */
const lineCharactersMax = 16_384;

/** Returns a function that takes a node's output in chunks, and calls `onLine` with each line, without colours. */
export function lineReader(onLine: (line: string) => void): (chunk: Buffer) => void {
  const decoder = new TextDecoder();
  let rest = '';
  return (chunk) => {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r?\n/);
    rest = (lines.pop() ?? '').slice(-lineCharactersMax);
    for (const line of lines) onLine(stripVTControlCharacters(line));
  };
}
