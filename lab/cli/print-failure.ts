/** Prints a failure so that it fits on one screen, together with everything that the command printed before. */
import { join, relative } from 'node:path';
import { Option } from 'commander';
import { describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { renderFailure, screenLines } from '../results/report/render-failure.ts';
import type { TerminalOptions } from '../results/report/terminal-style.ts';
import { labCommand } from '../support/lab-command.ts';
import { labRoot } from '../support/lab-root.ts';
import { logLine, printLine, rowsPrinted } from './log-line.ts';

/** With fewer lines left than this, the earlier output scrolls away, and the failure gets the whole screen. */
const linesMin = 24;
/** The rows below a failure: the next prompt, or the message of `--watch`, which may wrap. */
const rowsBelow = 3;

/** @param isNodeNamed whether the command has printed the node's name already */
export function printFailure({ node, ...screen }: FailureScreen, isNodeNamed = false): void {
  printLine('');
  const { isTTY, rows } = process.stdout;
  // A terminal without a window reports 0 rows, and a very small one must scroll.
  const height = isTTY && rows >= linesMin ? Math.min(screenLines, rows - rowsBelow) : screenLines;
  const left = height - rowsPrinted();
  const fitsBelow = isTTY && left >= linesMin;
  const shown = {
    ...screen,
    ...(node !== undefined && !(fitsBelow && isNodeNamed) && { node }),
    links: screen.links.map(withDocsPath),
  };
  printLine(renderFailure(shown, { ...terminalOptions(), lines: fitsBelow ? left : height - 1 }));
}

/** The labels of the links to the lab's documentation. */
const docsLabels = ['contract', 'read', 'taught in'];

/** Makes a link to the documentation valid in the current folder, which is usually that of the node. */
function withDocsPath([label, text]: Row): Row {
  if (!docsLabels.includes(label)) return [label, text];
  const path = join(labRoot, text);
  const near = relative('.', path);
  return [label, near.length < path.length ? near : path];
}

/** Names the node after a pass. If that is the lab's own, the line also shows how to test another. */
export function testedLine(spec: NodeSpec, command: string): string {
  const advice =
    spec.program.kind === 'reference' ? `. To test yours: ${labCommand} ${command} --cmd './my-node'` : '';
  return `Tested: ${describeNode(spec)}${advice}`;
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
