/** Writes lines to the terminal. It erases the progress line before anything else is printed. */
import { createLogUpdate } from 'log-update';
import { wrapLines } from './wrap-lines.ts';
import { redactDocument } from '../support/secrets.ts';

const progress = process.stderr.isTTY ? createLogUpdate(process.stderr, { showCursor: true }) : undefined;

/**
 * Prints a line on standard error, so that standard output has only the results. On a terminal, a `progress`
 * line disappears when the next line is printed.
 */
export function logLine(line: string, kind?: 'progress'): void {
  if (kind === 'progress' && progress !== undefined) progress(redactDocument(line));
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

function write(stream: NodeJS.WriteStream, line: string): void {
  eraseProgress();
  stream.write(`${redactDocument(line)}\n`);
}

process.on('exit', eraseProgress);
