/**
 * Fits text to the width of a terminal. Control characters are replaced, so that a node's output cannot move
 * the cursor.
 */
import wrapAnsi from 'wrap-ansi';

const printable = (text: string): string => text.replaceAll('\t', '    ').replaceAll(/\p{Cc}/gu, ' ');

/**
 * Wraps text at word boundaries, and splits words that are longer than a line. `head` is prepended to the
 * first line and may contain colour codes. Text that needs more than `linesMax` lines ends with "…".
 */
export function wrapped(
  head: string,
  text: string,
  columns: number,
  indent: number,
  linesMax = Infinity,
): string[] {
  if (text === '') return [];
  const width = columns - indent;
  const lines = wrapAnsi(printable(text), width, { hard: true }).split('\n');
  const shown =
    lines.length <= linesMax
      ? lines
      : [
          ...lines.slice(0, linesMax - 1),
          truncated(lines.slice(linesMax - 1, linesMax + 1).join(' '), width),
        ];
  return shown.map((line, at) => `${at === 0 ? head : ' '.repeat(indent)}${line}`);
}

/** Cuts a line at the given width. A line that was cut ends with "…". */
export function truncated(line: string, columns: number): string {
  const text = printable(line);
  return rowsOf(text, columns).length === 1 ? text : `${rowsOf(text, columns - 1)[0]?.trimEnd()}…`;
}

/** Splits text into the rows that a terminal of this width uses for it. */
export function rowsOf(text: string, columns: number): string[] {
  return wrapAnsi(text, columns, { hard: true, wordWrap: false, trim: false }).split('\n');
}
