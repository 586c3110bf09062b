import wrapAnsi from 'wrap-ansi';
import { labCommand } from '../support/lab-command.ts';

/** If a line's indentation and label are wider than this, its continuation lines are not indented. */
const indentMax = 20;

/**
 * Wraps text at the terminal's width. If a line starts with a label, its continuation lines are aligned with
 * the text after that label. Lines with a lab command are not wrapped, so that they can be copied. Output to
 * a file or a pipe is not wrapped at all.
 */
export function wrapLines(
  text: string,
  { isTTY, columns }: Pick<NodeJS.WriteStream, 'isTTY' | 'columns'>,
): string {
  if (!isTTY) return text;
  return text
    .split('\n')
    .flatMap((line) => (line.includes(`${labCommand} `) ? [line] : wrapLine(line, columns)))
    .join('\n');
}

function wrapLine(line: string, columns: number): string[] {
  const [head = ''] = /^ *(?:[\w-]+ {2,})?/.exec(line) ?? [];
  const indent = head.length > indentMax ? 0 : head.length;
  const [first = '', ...rest] = wrapAnsi(line.slice(indent), columns - indent, {
    hard: true,
    trim: false,
  }).split('\n');
  return [line.slice(0, indent) + first.trimEnd(), ...rest.map((part) => ' '.repeat(indent) + part.trim())];
}
