/** Prints the screen with which a command ends. */
import { join, relative } from 'node:path';
import { Option } from 'commander';
import { briefScreen, failureLinesMax } from '../results/report/brief-screen.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { outcomeLines, type OutcomeScreen } from '../results/report/outcome-screen.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import type { TerminalOptions } from '../results/report/terminal-style.ts';
import { labRoot } from '../support/lab-root.ts';
import { printLast } from './last-screen.ts';
import { logLine, printLine } from './log-line.ts';

/** @param isNodeNamed whether the command has printed the node's name already */
export function printFailure(screen: FailureScreen, isNodeNamed = false): void {
  const print = (screen.verdict ?? 'fail') === 'fail' ? printLast : printLine;
  print(`\n${failureText(screen, isNodeNamed)}`);
}

/** Prints a failure that is about to be shrunk. Standard output gets only the final screen. */
export function logFailure(screen: FailureScreen): void {
  logLine(`\n${failureText(screen, true)}\n`);
}

export function failureText({ node, ...screen }: FailureScreen, isNodeNamed: boolean): string {
  const named = {
    ...screen,
    ...(node !== undefined && !isNodeNamed && { node }),
    links: screen.links.map(withDocsPath),
  };
  return renderFailure(briefScreen(named), { ...terminalOptions(), lines: failureLinesMax });
}

export function printOutcome(screen: OutcomeScreen, lines: number): void {
  printLine(['', ...outcomeLines(screen, lines, terminalOptions())].join('\n'));
}

/** The labels of the links to the lab's documentation. */
const docsLabels = ['contract', 'read', 'taught in'];

/** Makes a link to the documentation valid in the current folder, which is usually that of the node. */
function withDocsPath(row: Row): Row {
  const [label, text, ...rank] = row;
  if (!docsLabels.includes(label)) return row;
  const path = join(labRoot, text);
  const near = relative('.', path);
  return [label, near.length < path.length ? near : path, ...rank];
}

export function terminalOptions(): TerminalOptions {
  const { columns, isTTY } = process.stdout;
  // `hasColors` respects NO_COLOR.
  return isTTY ? { colour: process.stdout.hasColors(), ...(columns > 0 && { columns }) } : {};
}

interface CaseOptions {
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
