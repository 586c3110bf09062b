/** The headline for a node that an exception or a panic has ended. */
import { NodeStartError } from '../cluster/cluster.ts';
import { parseExitOutput } from '../formats/history/exit-output.ts';
import { findException } from '../formats/history/find-exception.ts';

/** Returns undefined if the node's last output has no exception. */
export function describeCrash(node: string, output: string, when = ''): string | undefined {
  const exception = parseExitOutput(output).crash ?? findException(output, 'last')?.message;
  return exception === undefined ? undefined : `${node} crashed${when}: ${exception}`;
}

export function describeStartCrash(error: unknown): string | undefined {
  return error instanceof NodeStartError && error.reason === 'exited'
    ? describeCrash(error.node, error.output, ' while it was starting')
    : undefined;
}
