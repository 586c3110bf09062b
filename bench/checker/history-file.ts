/**
 * The input format for our checker in the benchmark, also used in `recorded/`: one operation per line, as
 * JSON.
 */
import type { Operation } from 'porcupine-ts';

/**
 * One line of the file, which is a JSON array. If the operation's outcome is unknown, `output` and `end` are
 * omitted.
 */
type Fields = readonly [process: number, input: unknown, call: number, output?: unknown, end?: number];

/** Serializes an operation as one line. The format cannot represent failed operations. */
export function lineOf({ process, input, call, output, return: end, outcome }: Operation): string {
  return JSON.stringify(outcome === 'ok' ? [process, input, call, output, end] : [process, input, call]);
}

export function operationOf(line: string, id: number): Operation {
  const [process, input, call, output, end = Infinity] = JSON.parse(line) as Fields;
  return { id, process, input, output, call, return: end, outcome: output === undefined ? 'info' : 'ok' };
}
