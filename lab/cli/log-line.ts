/**
 * Writes lines to the terminal. It erases the progress line before anything else is printed, and counts the
 * rows that stay, so that a failure can be fitted into the rest of the screen.
 */
import { createLogUpdate } from 'log-update';
import { rowsOf } from '../results/report/wrapped.ts';
import { wrapLines } from './wrap-lines.ts';

const progress = process.stderr.isTTY ? createLogUpdate(process.stderr, { showCursor: true }) : undefined;
let rows = 0;

/**
 * Prints a line on standard error, so that standard output has only the results. On a terminal, a `progress`
 * line disappears when the next line is printed.
 */
export function logLine(line: string, kind?: 'progress'): void {
  if (kind === 'progress' && progress !== undefined) progress(line);
  else write(process.stderr, line);
}

/** Prints a line of the results on standard output. */
export function printLine(line: string): void {
  write(process.stdout, line);
}

/** Returns the function that prints text for the user, which must not mix with JSON. */
export function printerFor(json: boolean): (text: string) => void {
  return json ? logLine : (text) => printLine(wrapLines(text, process.stdout));
}

export function eraseProgress(): void {
  progress?.clear();
}

/** Returns how many rows of the terminal this command has filled. */
export function rowsPrinted(): number {
  return rows;
}

function write(stream: NodeJS.WriteStream, line: string): void {
  eraseProgress();
  // A terminal without a window, such as that of `script`, reports a width of 0.
  if (stream.isTTY) rows += rowsOf(line, stream.columns || Infinity).length;
  stream.write(`${line}\n`);
}

process.on('exit', eraseProgress);
