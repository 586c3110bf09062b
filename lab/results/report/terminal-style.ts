/** The options and colours that all terminal output shares. */
import { styleText } from 'node:util';
import type { Judgement } from '../../check/verdict.ts';

export interface TerminalOptions {
  readonly colour?: boolean;
  /** The terminal width to wrap text to. */
  readonly columns?: number;
}

type Badge = Judgement['verdict'] | 'unfinished';
type Style = Parameters<typeof styleText>[0];

export interface TerminalStyle {
  readonly columns: number;
  readonly paint: (style: Style, text: string) => string;
  /** Returns the word for a verdict, and the number of columns that it takes. */
  readonly badge: (verdict: Badge) => { readonly text: string; readonly width: number };
}

const columnsDefault = 100;
const columnsMin = 40;

const badgeStyles: Readonly<Record<Badge, Style>> = {
  pass: ['bgGreen', 'black', 'bold'],
  fail: ['bgRed', 'whiteBright', 'bold'],
  undecided: ['bgYellow', 'black', 'bold'],
  unfinished: ['bgYellow', 'black', 'bold'],
  error: ['bgMagenta', 'whiteBright', 'bold'],
};

export function terminalStyle({ colour = false, columns = columnsDefault }: TerminalOptions): TerminalStyle {
  const paint: TerminalStyle['paint'] = (style, text) =>
    colour ? styleText(style, text, { validateStream: false }) : text;
  return {
    columns: Math.max(columnsMin, columns),
    paint,
    badge(verdict) {
      const word = colour ? ` ${verdict.toUpperCase()} ` : verdict.toUpperCase();
      return { text: paint(badgeStyles[verdict], word), width: word.length };
    },
  };
}
