import wrapAnsi from 'wrap-ansi';
import { labCommand } from '../support/lab-command.ts';

/** Lines that are indented further than this go on at the left edge. */
const indentMax = 20;

/**
 * Breaks lines between words at the terminal's width, and indents the rest of a labelled line like its text.
 * Commands stay whole, so that they can be copied. Output that goes to a file or a pipe stays as it is.
 */
export function wrapLines(
  text: string,
  { isTTY, columns }: Pick<NodeJS.WriteStream, 'isTTY' | 'columns'>,
): string {
  if (!isTTY) return text;
  return text
    .split('\n')
    .flatMap((line) => (line.includes(`${labCommand} `) ? [line] : broken(line, columns)))
    .join('\n');
}

function broken(line: string, columns: number): string[] {
  const [head = ''] = /^ *(?:[\w-]+ {2,})?/.exec(line) ?? [];
  const indent = head.length > indentMax ? 0 : head.length;
  const [first = '', ...rest] = wrapAnsi(line.slice(indent), columns - indent, {
    hard: true,
    trim: false,
  }).split('\n');
  return [line.slice(0, indent) + first, ...rest.map((part) => ' '.repeat(indent) + part.trim())];
}
