/** Selects the few lines of a node's output that are evidence. All other output belongs in the report. */
import type { Evidence } from '../../check/evidence.ts';
import { parseExitOutput } from '../../formats/history/exit-output.ts';
import { findException } from '../../formats/history/find-exception.ts';
import { quotedLine } from '../../formats/history/free-form-lines.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { redact } from '../../support/secrets.ts';
import type { NodeOutput } from './node-output.ts';

const stackLinesMax = 8;
const lastLinesMax = 3;

/** Returns the top of the stack trace of a node that has exited, or else its last lines. */
function crashLines(output: string): readonly string[] {
  const { crash, lines } = parseExitOutput(output);
  if (crash === undefined) return lines.flatMap(quotedLine).slice(-lastLinesMax);
  // Python prints the message and the failing frame last. Other languages print them first.
  return crash.startsWith(lines[0] ?? '') ? lines.slice(0, stackLinesMax) : lines.slice(-stackLinesMax);
}

/** Returns `crashLines`, unless the output has an exception, which a failure screen quotes separately. */
export function linesWithoutException(output: string): readonly string[] {
  return findException(output) === undefined ? crashLines(output).map(redact) : [];
}

/** Returns the node and its last output, if the evidence is that it exited or did not start. */
export function exitIn({ events }: Evidence, history: readonly HistoryEvent[]): NodeOutput['atExit'] {
  const event = history[events[0] ?? -1];
  const isExit = event?.f === 'exit' || event?.f === 'start-failed';
  return isExit ? { node: event.node, output: event.value.output } : undefined;
}
