/**
 * The input format for our checker in the benchmark, also used in `recorded/`: one operation per line, as
 * JSON.
 */
import type { Operation } from 'porcupine-ts';

/** A pending operation has neither an output nor a return time. */
type Fields = readonly [process: number, input: unknown, call: number, output?: unknown, end?: number];

/** @param operation must not be a failed operation. */
export function lineOf({ process, input, call, output, return: end, outcome }: Operation): string {
  return JSON.stringify(outcome === 'ok' ? [process, input, call, output, end] : [process, input, call]);
}

export function operationOf(line: string, id: number): Operation {
  const [process, input, call, output, end = Infinity] = JSON.parse(line) as Fields;
  return { id, process, input, output, call, return: end, outcome: output === undefined ? 'info' : 'ok' };
}
