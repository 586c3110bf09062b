/** The file from which our side reads a history: one operation a line, as JSON. The files in `recorded/` are such files. */
import type { Operation } from 'porcupine-ts';

/** An operation of unknown outcome has neither output nor end. */
type Fields = readonly [process: number, input: unknown, call: number, output?: unknown, end?: number];

/** @param operation one that was not refused. */
export function lineOf({ process, input, call, output, return: end, outcome }: Operation): string {
  return JSON.stringify(outcome === 'ok' ? [process, input, call, output, end] : [process, input, call]);
}

export function operationOf(line: string, id: number): Operation {
  const [process, input, call, output, end = Infinity] = JSON.parse(line) as Fields;
  return { id, process, input, output, call, return: end, outcome: output === undefined ? 'info' : 'ok' };
}
