/** Warns about a node that buffers its trace lines. Buffered lines are lost when the process is killed. */
import { lateNode } from '../diagnosis/trace-violations.ts';
import type { Facts } from '../facts/facts.ts';

export function lateLines(facts: Facts): string | undefined {
  const node = lateNode(facts);
  if (node === undefined) return undefined;
  return `${node} prints its trace lines late or omits some, so its trace cannot show which rule was violated. Flush each line immediately (docs/reference/trace.md).`;
}
