/** Lays out the labelled rows of every screen in the terminal. */
import type { Row } from './failure-screen.ts';
import type { TerminalStyle } from './terminal-style.ts';
import { wrapped } from './wrapped.ts';

const labelWidth = 13;
export const rowIndent = labelWidth + 3;

const labelStyles: Readonly<Partial<Record<string, 'green' | 'yellow' | 'red'>>> = {
  passed: 'green',
  skipped: 'yellow',
  inconclusive: 'yellow',
  exception: 'red',
  failed: 'red',
  'also failed': 'red',
};

export function rowHead(label: string, { paint }: TerminalStyle): string {
  // A Chinese character is two columns wide.
  const width = label.replaceAll(/\p{Script=Han}/gu, '..').length;
  return `  ${paint(labelStyles[label] ?? 'dim', label)}${' '.repeat(Math.max(0, labelWidth - width))} `;
}

/** Gives every row one line, and then shares the rest of `room` among the rows that need more. */
export function fitRows(
  all: readonly Row[],
  room: number,
  style: TerminalStyle,
  share: 'evenly' | 'in-order' = 'evenly',
): string[] {
  const rows = all.filter(([, text]) => text !== '').slice(0, room);
  const render = ([label, text]: Row, linesMax: number): string[] =>
    wrapped(rowHead(label, style), text, style.columns, Math.max(rowIndent, label.length + 3), linesMax);
  const granted = rows
    .flatMap((row) =>
      render(row, room).map((_, at) => ({ row, rank: share === 'evenly' ? at : Math.min(at, 1) })),
    )
    .toSorted((a, b) => a.rank - b.rank)
    .slice(0, room);
  return rows.flatMap((row) => render(row, granted.filter((line) => line.row === row).length));
}

/** Commands and paths are never wrapped or cut, so that they can be copied. */
export function linkLines(links: readonly Row[], style: TerminalStyle): string[] {
  return links.flatMap(([label, text]) => (text === '' ? [] : rowHead(label, style) + text));
}
