/** Prints a failure so that it fits on one screen, together with everything that the command printed before. */
import { Option } from 'commander';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { renderFailure, screenLines } from '../results/report/render-failure.ts';
import type { TerminalOptions } from '../results/report/terminal-style.ts';
import { logLine, printLine, rowsPrinted } from './log-line.ts';

/** With fewer lines left than this, the earlier output scrolls away, and the failure gets the whole screen. */
const linesMin = 20;

export function printFailure(screen: FailureScreen): void {
  printLine('');
  const left = screenLines - rowsPrinted();
  const lines = process.stdout.isTTY && left >= linesMin ? left : screenLines - 1;
  printLine(renderFailure(screen, { ...terminalOptions(), lines }));
}

export function terminalOptions(): TerminalOptions {
  const { columns, isTTY } = process.stdout;
  // `hasColors` respects NO_COLOR.
  return isTTY ? { colour: process.stdout.hasColors(), ...(columns > 0 && { columns }) } : {};
}

export interface CaseOptions {
  readonly verbose: boolean;
  /** Whether the line goes to standard error, because standard output may hold JSON. */
  readonly json?: boolean;
}

export function verboseOption(): Option {
  return new Option('--verbose', 'keep a line for each case on a terminal too').default(false);
}

/** Prints the result of one case. A terminal shows only its first line, as progress, unless `--verbose` is given. */
export function printCase(text: string, { verbose, json = false }: CaseOptions): void {
  const isTerminal = (json ? process.stderr : process.stdout).isTTY;
  if (isTerminal && !verbose) logLine(text.replace(/\n.*/s, ''), 'progress');
  else (json ? logLine : printLine)(text);
}
