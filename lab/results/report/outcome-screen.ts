/** Renders a pass or an interrupt within a budget of lines. What does not fit is in the report. */
import type { Row } from './failure-screen.ts';
import { fitRows, linkLines, rowIndent } from './row-layout.ts';
import { terminalStyle, type TerminalOptions, type TerminalStyle } from './terminal-style.ts';
import { rowsOf, wrapped } from './wrapped.ts';

/** A store's pass takes 20 lines, of which the command has printed up to four before its tests. */
export const passLines = 16;
/** An interrupt takes 10 lines, including the notice of the signal, and the error message of make. */
export const interruptLines = 6;

const untestedLabel = 'not tested';

export interface OutcomeScreen {
  readonly verdict: Parameters<TerminalStyle['badge']>[0];
  readonly headline: string;
  /** Each gets one line. The earlier ones then get the further lines that they need. */
  readonly rows: readonly Row[];
  /** Each is shown only if there is room for all of it. */
  readonly details?: readonly Row[];
  /** Commands and paths, which are never wrapped or cut. */
  readonly links: readonly Row[];
}

export function outcomeLines(
  screen: OutcomeScreen,
  linesMax: number,
  options: TerminalOptions = {},
): string[] {
  const style = terminalStyle(options);
  const { text, width } = style.badge(screen.verdict);
  const head = wrapped(`${text} `, screen.headline, style.columns, width + 1);
  const links = linkLines(screen.links, style);
  const room = linesMax - head.length - links.flatMap((link) => rowsOf(link, style.columns)).length;
  const rows = screen.rows.filter(([, text]) => text !== '').flatMap((row) => keptWhole(row, style));
  // However many rows precede it, "not tested" is shown. A further line counts the rows that are left out.
  const roomMin = Math.min(rows.length, rows.findLastIndex(([label]) => label === untestedLabel) + 2);
  const body = rowLines(rows, style, Math.max(roomMin, room));
  for (const detail of screen.details ?? []) {
    const lines = rowLines([detail], style);
    if (body.length + lines.length <= room) body.push(...lines);
  }
  return [...head.map((line) => style.paint('bold', line)), ...body, ...links];
}

/** What a pass does not cover must not be cut, so each of its lines counts as a row. */
function keptWhole([label, text]: Row, { columns }: TerminalStyle): Row[] {
  const lines = label === untestedLabel ? wrapped('', text, columns - rowIndent, 0) : [text];
  return lines.map((line) => [label, line]);
}

export function rowLines(all: readonly Row[], style: TerminalStyle, room = Infinity): string[] {
  const rows = all.filter(([, text]) => text !== '');
  const shown: readonly Row[] =
    rows.length <= room
      ? rows
      : [...rows.slice(0, room - 1), ['', `… ${rows.length - room + 1} more in the report`]];
  const withoutRepeats = shown.map(([label, text], at): Row => [
    label === shown[at - 1]?.[0] ? '' : label,
    text,
  ]);
  return fitRows(withoutRepeats, room, style, 'in-order');
}
