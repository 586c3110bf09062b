/** The headline for a node that an exception or a panic has ended. */
import { NodeStartError } from '../../cluster/cluster.ts';
import { parseExitOutput } from '../../formats/history/exit-output.ts';
import { findException } from '../../formats/history/find-exception.ts';

/** Returns undefined if the node's last output has no exception. */
export function describeCrash(node: string, output: string, when = ''): string | undefined {
  const exception = parseExitOutput(output).crash ?? findException(output, 'last')?.message;
  return exception === undefined ? undefined : `${node} crashed${when}: ${exception}`;
}

export function describeStartCrash(error: unknown): string | undefined {
  if (!(error instanceof NodeStartError) || error.reason !== 'exited') return undefined;
  const code = typeof error.exit?.code === 'number' ? ` with exit code ${error.exit.code}` : '';
  return describeCrash(error.node, error.output, `${code} while it was starting`);
}
